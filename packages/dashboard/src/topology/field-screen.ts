/**
 * Handles the input and drawing of the canvas map. It draws at most once per screen frame, and only after a change.
 * `FieldView` creates this object, and calls `close()` when it unmounts.
 */
import { type Camera, fitted, panned, showing, toField, zoomed } from "../layout/camera.js";
import type { Point, Size } from "../layout/geometry.js";
import type { FieldMap, FieldNode } from "./field-layout.js";
import { type FieldLook, paintField } from "./field-painter.js";

/** A drag shorter than this counts as a click. */
const CLICK_PX = 4;
const WHEEL_FACTOR = 1.0016;

export interface FieldScreenEvents {
  readonly onPoint: (node: FieldNode | null, at: Point) => void;
  readonly onChoose: (node: FieldNode | null) => void;
}

export class FieldScreen {
  readonly #canvas: HTMLCanvasElement;
  readonly #context: CanvasRenderingContext2D;
  readonly #abort = new AbortController();
  readonly #pointers = new Map<number, Point>();
  readonly #events: FieldScreenEvents;
  #field: FieldMap | null = null;
  #look: FieldLook | null = null;
  #frame: Size = { width: 0, height: 0 };
  #camera: Camera | null = null;
  #pulledPx = 0;
  #request = 0;

  constructor(canvas: HTMLCanvasElement, events: FieldScreenEvents) {
    const context = canvas.getContext("2d");
    if (context === null) throw new Error("this browser does not support canvas drawing");
    this.#canvas = canvas;
    this.#context = context;
    this.#events = events;
    const { signal } = this.#abort;
    canvas.addEventListener("pointerdown", (event) => this.#down(event), { signal });
    canvas.addEventListener("pointermove", (event) => this.#drag(event), { signal });
    canvas.addEventListener("pointerup", (event) => this.#up(event), { signal });
    canvas.addEventListener("pointercancel", (event) => this.#pointers.delete(event.pointerId), { signal });
    canvas.addEventListener("pointerleave", () => this.#events.onPoint(null, { x: 0, y: 0 }), { signal });
    canvas.addEventListener("wheel", (event) => this.#wheel(event), { signal, passive: false });
  }

  show(field: FieldMap, look: FieldLook, frame: Size): void {
    const resized = frame.width !== this.#frame.width || frame.height !== this.#frame.height;
    const outgrown = this.#field !== null && this.#field.grid.cell !== field.grid.cell;
    this.#field = field;
    this.#look = look;
    this.#frame = frame;
    if (resized) {
      const ratio = window.devicePixelRatio;
      this.#canvas.width = Math.round(frame.width * ratio);
      this.#canvas.height = Math.round(frame.height * ratio);
    }
    // Fit the whole map into view again after the grid of nodes has changed. With the old zoom and offset, the canvas
    // would show a different part of the map.
    if (this.#camera === null || resized || outgrown) this.#camera = fitted(field.grid, frame);
    this.#paintSoon();
  }

  zoom(factor: number): void {
    this.#zoomAt(factor, { x: this.#frame.width / 2, y: this.#frame.height / 2 });
  }

  fit(): void {
    this.#move((_, grid) => fitted(grid, this.#frame));
  }

  pan(byX: number, byY: number): void {
    this.#move((camera, grid) => panned(camera, byX, byY, grid, this.#frame));
  }

  bringIntoView(point: Point): void {
    this.#move((camera, grid) => showing(camera, point, grid, this.#frame));
  }

  close(): void {
    this.#abort.abort();
    cancelAnimationFrame(this.#request);
  }

  #zoomAt(factor: number, at: Point): void {
    this.#move((camera, grid) => zoomed(camera, factor, at, grid, this.#frame));
  }

  /**
   * Moves the camera and schedules a repaint. Does nothing until `show` has been called, because there is no map yet.
   */
  #move(next: (camera: Camera, grid: Size) => Camera): void {
    if (this.#field === null || this.#camera === null) return;
    this.#camera = next(this.#camera, this.#field.grid);
    this.#paintSoon();
  }

  #paintSoon(): void {
    if (this.#request !== 0) return;
    this.#request = requestAnimationFrame(() => {
      this.#request = 0;
      if (this.#field === null || this.#look === null || this.#camera === null) return;
      paintField(this.#context, this.#field, this.#camera, this.#frame, window.devicePixelRatio, this.#look);
    });
  }

  #down(event: PointerEvent): void {
    this.#canvas.setPointerCapture(event.pointerId);
    this.#pointers.set(event.pointerId, placeOf(event));
    this.#pulledPx = 0;
  }

  #drag(event: PointerEvent): void {
    const at = placeOf(event);
    const before = this.#pointers.get(event.pointerId);
    if (before === undefined) {
      this.#events.onPoint(this.#nodeAt(at), at);
      return;
    }
    this.#pointers.set(event.pointerId, at);
    this.#pulledPx += Math.hypot(at.x - before.x, at.y - before.y);
    const other = [...this.#pointers].find(([id]) => id !== event.pointerId)?.[1];
    if (other === undefined) {
      if (this.#pulledPx >= CLICK_PX) this.pan(at.x - before.x, at.y - before.y);
      return;
    }
    // Two fingers zoom around the point between them.
    const [was, is] = [before, at].map((end) => Math.hypot(end.x - other.x, end.y - other.y)) as [number, number];
    if (was > 0) this.#zoomAt(is / was, { x: (at.x + other.x) / 2, y: (at.y + other.y) / 2 });
  }

  #up(event: PointerEvent): void {
    const wasDown = this.#pointers.delete(event.pointerId);
    if (wasDown && this.#pulledPx < CLICK_PX) this.#events.onChoose(this.#nodeAt(placeOf(event)));
  }

  #wheel(event: WheelEvent): void {
    event.preventDefault();
    this.#zoomAt(WHEEL_FACTOR ** -event.deltaY, placeOf(event));
  }

  #nodeAt(at: Point): FieldNode | null {
    return this.#field === null || this.#camera === null ? null : this.#field.at(toField(this.#camera, at));
  }
}

function placeOf(event: MouseEvent): Point {
  return { x: event.offsetX, y: event.offsetY };
}
