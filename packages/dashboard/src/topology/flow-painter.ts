/**
 * Draws messages between meshes on the canvas map: one dashed curve per pair of meshes, with the rate at its middle. All coordinates are screen
 * pixels.
 */
import { rateText } from "../format/texts.js";
import type { Camera } from "../layout/camera.js";
import type { Point } from "../layout/geometry.js";
import { flowWidthPx } from "../model/flows.js";
import type { Palette } from "../styles/palette.js";
import type { FieldFlow, FieldLink } from "./field-layout.js";

/**
 * The dash pattern of a message flow. The map for small meshes, which shows nodes as cards, uses the same pattern
 * (topology.css).
 */
const DASH_PX = [7, 6];
const GROUND_PX = 3;
const FADED = 0.25;

/**
 * Draws the message flows on top of the nodes, because densely packed nodes would hide the lines. `faded` dims the
 * flows, and is set while a node has the focus.
 */
export function paintFlows(
  context: CanvasRenderingContext2D,
  flows: readonly FieldFlow[],
  camera: Camera,
  palette: Palette,
  faded: boolean,
): void {
  context.globalAlpha = faded ? FADED : 1;
  for (const { from, pull, to, perMinute } of flows) {
    const [start, aside, end] = [from, pull, to].map((point) => onScreen(point, camera)) as [Point, Point, Point];
    context.beginPath();
    context.moveTo(start.x, start.y);
    context.quadraticCurveTo(aside.x, aside.y, end.x, end.y);
    // A wider stroke in the background colour separates the curve from the many lines that it crosses.
    context.strokeStyle = palette.surface ?? "";
    context.lineWidth = flowWidthPx(perMinute) + GROUND_PX;
    context.setLineDash([]);
    context.stroke();
    context.strokeStyle = palette.accent ?? "";
    context.lineWidth = flowWidthPx(perMinute);
    context.setLineDash(DASH_PX);
    context.stroke();
  }
  context.setLineDash([]);
  context.globalAlpha = 1;
}

/** Draws the rate of each message flow, on top of the nodes' names. */
export function paintRates(
  context: CanvasRenderingContext2D,
  flows: readonly FieldFlow[],
  camera: Camera,
  palette: Palette,
  font: string,
): void {
  context.font = `600 12px ${font}`;
  context.textAlign = "center";
  context.textBaseline = "middle";
  context.lineJoin = "round";
  context.lineWidth = 4;
  context.strokeStyle = palette.surface ?? "";
  context.fillStyle = palette.accent ?? "";
  for (const { middle, perMinute } of flows) {
    const { x, y } = onScreen(middle, camera);
    const text = `${rateText(perMinute)}/min`;
    context.strokeText(text, x, y);
    context.fillText(text, x, y);
  }
}

function onScreen({ x, y }: Point, { scale, dx, dy }: Camera): Point {
  return { x: x * scale + dx, y: y * scale + dy };
}

const RADIUS_PX = 2.5;

/**
 * Draws a dot in the middle of each relayed connection. The map for small meshes, which shows nodes as cards, has the
 * same dots. `place` converts map coordinates to screen pixels. If `focus` is a node's id, only that node's connections
 * are in full colour.
 */
export function paintRelayDots(
  context: CanvasRenderingContext2D,
  links: readonly FieldLink[],
  place: (point: Point) => Point,
  colour: string,
  focus: string | null,
): void {
  context.fillStyle = colour;
  for (const { from, to, relayed } of links) {
    if (!relayed) continue;
    const [start, end] = [place(from), place(to)];
    context.globalAlpha = focus === null || from.id === focus || to.id === focus ? 1 : 0.22;
    context.beginPath();
    context.arc((start.x + end.x) / 2, (start.y + end.y) / 2, RADIUS_PX, 0, 2 * Math.PI);
    context.fill();
  }
}
