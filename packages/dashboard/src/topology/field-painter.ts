/**
 * Draws the map of nodes on a canvas. Shapes of equal style share one canvas path, so a thousand nodes need only a few
 * dozen drawing calls. The nodes' names and traffic rates appear only when the user zooms in.
 *
 * The code relies on two findings, both measured without a GPU. First, a line that is exactly one screen pixel wide is
 * drawn seven times as fast as a line that is 1 % wider. Second, several paths with a few dozen lines each are drawn
 * faster than one path with thousands.
 */
import { groupsOf } from "../format/groups.js";
import { briefRateText, rateText } from "../format/texts.js";
import type { Camera } from "../layout/camera.js";
import type { Point, Size } from "../layout/geometry.js";
import { nodeSymbol } from "../parts/state-ring.js";
import { typeColour } from "../state/type-colours.js";
import type { Palette } from "../styles/palette.js";
import { type FieldLink, type FieldMap, type FieldNode, MAX_RADIUS } from "./field-layout.js";
import { paintFlows, paintRates, paintRelayDots } from "./flow-painter.js";

/**
 * How the canvas map is drawn. `chosen` is the id of the selected node, and `focus` is the id of the hovered or
 * selected node. `near` holds the focused node and the nodes that are connected to it. `matching` holds the nodes that
 * match the user's filter, and is null without a filter.
 */
export interface FieldLook {
  readonly focus: string | null;
  readonly near: ReadonlySet<string>;
  readonly chosen: string | null;
  readonly matching: ReadonlySet<string> | null;
  /** The labels of sites, by the names of their nodes. */
  readonly labels: ReadonlyMap<string, string>;
  readonly palette: Palette;
}

/**
 * A node's name appears when its grid cell is at least `NAMED_PX` wide on the screen. From a width of `DETAILED_PX`,
 * the map also shows how many network frames the node sends and receives per minute.
 */
const NAMED_PX = 42;
const DETAILED_PX = 100;
/** Labels are cut to this length, because a longer label would be squeezed until it is unreadable. */
const MAX_LABEL_CHARS = 16;
const MONO = "ui-monospace, 'DejaVu Sans Mono', Menlo, Consolas, monospace";
const SANS = "system-ui, 'DejaVu Sans', 'Liberation Sans', sans-serif";
const TAU = 2 * Math.PI;
/** Radius of a node's ring, relative to its disc. */
const RING = 1.28;
const PATH_LINES = 64;
const NONE = { all: 0, live: 0 };

export function paintField(
  context: CanvasRenderingContext2D,
  field: FieldMap,
  camera: Camera,
  frame: Size,
  pixelRatio: number,
  look: FieldLook,
): void {
  const { scale, dx, dy } = camera;
  const onScreen = () => context.setTransform(pixelRatio, 0, 0, pixelRatio, 0, 0);
  const onField = () =>
    context.setTransform(pixelRatio * scale, 0, 0, pixelRatio * scale, pixelRatio * dx, pixelRatio * dy);
  onScreen();
  context.clearRect(0, 0, frame.width, frame.height);
  onField();
  const margin = field.grid.cell;
  const shows = ({ x, y }: Point) =>
    x * scale + dx > -margin * scale &&
    x * scale + dx < frame.width + margin * scale &&
    y * scale + dy > -margin * scale &&
    y * scale + dy < frame.height + margin * scale;
  paintLanes(context, field, look, scale);
  onScreen();
  paintLinks(context, field, look, camera, 1 / pixelRatio);
  onField();
  const visible = field.nodes.filter(shows);
  paintNodes(context, visible, look, scale, pixelRatio);
  onScreen();
  paintFlows(context, field.flows, camera, look.palette, look.focus !== null);
  onField();
  if (field.grid.cell * scale >= NAMED_PX) paintNames(context, visible, field, scale, look);
  onScreen();
  paintRates(context, field.flows, camera, look.palette, SANS);
}

function paintLanes(context: CanvasRenderingContext2D, field: FieldMap, { palette }: FieldLook, scale: number): void {
  context.textBaseline = "middle";
  for (const { mesh, x, y, width, height } of field.grid.lanes) {
    context.beginPath();
    context.roundRect(x, y, width, height, 8);
    context.fillStyle = palette.surface ?? "";
    context.fill();
    context.strokeStyle = palette.line ?? "";
    context.lineWidth = 1 / scale;
    context.stroke();
    const { all, live } = field.counts.get(mesh) ?? NONE;
    // Make the heading at least 12 px high on the screen, if that fits.
    const size = Math.min(20, Math.max(14, 12 / scale));
    context.textAlign = "left";
    context.fillStyle = palette.text ?? "";
    context.font = `650 ${size}px ${SANS}`;
    context.fillText(mesh, x + 12, y + 18);
    const after = context.measureText(mesh).width;
    context.fillStyle = palette.muted ?? "";
    context.font = `${size * 0.82}px ${SANS}`;
    context.fillText(`${live} live${all > live ? ` of ${all}` : ""}`, x + 12 + after + 10, y + 18);
    context.textAlign = "right";
    context.fillStyle = palette.accent ?? "";
    const out = field.sent.filter(({ fromMesh }) => fromMesh === mesh);
    const text = out.map(({ toMesh, perMinute }) => `→ ${toMesh} ${rateText(perMinute)}/min`).join("   ");
    context.fillText(text, x + width - 12, y + 18, width * 0.6);
  }
}

/** Draws the connections between nodes, in screen coordinates. `thin` is the width of one physical pixel. */
function paintLinks(
  context: CanvasRenderingContext2D,
  field: FieldMap,
  look: FieldLook,
  { scale, dx, dy }: Camera,
  thin: number,
): void {
  const place = ({ x, y }: Point): Point => ({ x: x * scale + dx, y: y * scale + dy });
  const { palette, focus } = look;
  const isLit = ({ from, to }: FieldLink) => focus !== null && (from.id === focus || to.id === focus);
  const others = field.links.filter((link) => !isLit(link));
  const kinds = groupsOf(others, (link) => `${colourOf(link)} ${link.report === "both" ? "both" : "one"}`);
  // The more connections the map has, the fainter each one is drawn.
  const alpha = (focus === null ? 1 : 0.22) * Math.min(0.6, 26 / Math.sqrt(Math.max(1, field.links.length)));
  for (const [kind, links] of kinds) {
    const [colour = "", ends] = kind.split(" ");
    context.strokeStyle = palette[colour] ?? "";
    context.globalAlpha = colour === "link" ? alpha : alpha * 0.6;
    strokeAll(context, links, place, thin, ends === "one" ? [2, 4] : []);
  }
  paintRelayDots(context, field.links, place, palette.link ?? "", focus);
  context.globalAlpha = 1;
  for (const link of field.links.filter(isLit)) {
    const colour = colourOf(link);
    context.strokeStyle = palette[colour === "link" ? "text" : colour] ?? "";
    const [from, to] = [place(link.from), place(link.to)];
    if (link.oneEnd === null) {
      strokeLine(context, from, to, 1.8, []);
      continue;
    }
    // Only one end reports this connection. The line is solid from that end to the middle, and dotted from there on.
    const [says, silent] = link.oneEnd === "a" ? [from, to] : [to, from];
    const middle = { x: (says.x + silent.x) / 2, y: (says.y + silent.y) / 2 };
    strokeLine(context, says, middle, 1.8, []);
    strokeLine(context, middle, silent, 1.8, [2, 5]);
  }
  context.setLineDash([]);
}

function colourOf({ kind, old }: FieldLink): "muted" | "observer" | "link" {
  if (old) return "muted";
  return kind === "observer" ? "observer" : "link";
}

function strokeAll(
  context: CanvasRenderingContext2D,
  links: readonly FieldLink[],
  place: (point: Point) => Point,
  width: number,
  dash: number[],
): void {
  context.setLineDash(dash);
  context.lineWidth = width;
  for (const some of inPaths(links)) {
    context.beginPath();
    for (const link of some) {
      const [from, to] = [place(link.from), place(link.to)];
      context.moveTo(from.x, from.y);
      context.lineTo(to.x, to.y);
    }
    context.stroke();
  }
}

function* inPaths<T>(items: readonly T[]): Generator<readonly T[]> {
  for (let at = 0; at < items.length; at += PATH_LINES) yield items.slice(at, at + PATH_LINES);
}

function strokeLine(context: CanvasRenderingContext2D, from: Point, to: Point, width: number, dash: number[]): void {
  context.setLineDash(dash);
  context.lineWidth = width;
  context.beginPath();
  context.moveTo(from.x, from.y);
  context.lineTo(to.x, to.y);
  context.stroke();
}

function paintNodes(
  context: CanvasRenderingContext2D,
  nodes: readonly FieldNode[],
  look: FieldLook,
  scale: number,
  pixelRatio: number,
): void {
  const { palette, focus, near, matching, chosen } = look;
  const inkOf = ({ id }: FieldNode) =>
    (matching !== null && !matching.has(id)) || (focus !== null && !near.has(id)) ? "faded" : "clear";
  const bodies = groupsOf(nodes, (node) => `${inkOf(node)} ${node.gone ? "line" : typeColour(node.type)}`);
  const rings = groupsOf(nodes, (node) => `${inkOf(node)} ${ringColour(node.ring)}`);
  for (const [key, group] of bodies) {
    const [faded, colour = ""] = key.split(" ");
    context.globalAlpha = faded === "faded" ? 0.26 : 1;
    context.fillStyle = palette[colour] ?? "";
    drawAround(context, group, 1, "fill");
  }
  for (const [key, group] of rings) {
    const [faded, colour = ""] = key.split(" ");
    const loud = colour === "warn" || colour === "bad";
    context.globalAlpha = faded === "faded" ? 0.2 : loud ? 1 : 0.6;
    context.strokeStyle = palette[colour] ?? "";
    context.lineWidth = loud ? 3 / Math.min(1.6, scale) : 1 / (scale * pixelRatio);
    drawAround(context, group, RING, "stroke");
  }
  context.globalAlpha = 1;
  const marked = nodes.find(({ id }) => id === chosen);
  if (marked === undefined) return;
  context.strokeStyle = palette.accent ?? "";
  context.lineWidth = 3 / scale;
  context.beginPath();
  context.arc(marked.x, marked.y, marked.radius * RING + 4 / scale, 0, TAU);
  context.stroke();
}

/** Draws a circle around each node. The circle's radius is the node's radius multiplied by `radii`. */
function drawAround(
  context: CanvasRenderingContext2D,
  nodes: readonly FieldNode[],
  radii: number,
  draw: "fill" | "stroke",
): void {
  for (const some of inPaths(nodes)) {
    context.beginPath();
    for (const { x, y, radius } of some) {
      context.moveTo(x + radius * radii, y);
      context.arc(x, y, radius * radii, 0, TAU);
    }
    context[draw]();
  }
}

function ringColour(ring: FieldNode["ring"]): string {
  if (ring === "alive") return "good";
  if (ring === "suspected" || ring === "doubted") return "warn";
  return ring === "dead" || ring === "expired" ? "bad" : "muted";
}

function paintNames(
  context: CanvasRenderingContext2D,
  nodes: readonly FieldNode[],
  { grid: { cell, cellWidth } }: FieldMap,
  scale: number,
  { palette, matching, labels }: FieldLook,
): void {
  const room = cellWidth * 0.98;
  // An outline keeps the text readable on top of the connection lines.
  const write = (text: string, x: number, y: number) => {
    context.strokeText(text, x, y, room);
    context.fillText(text, x, y, room);
  };
  const showsRates = cell * scale >= DETAILED_PX;
  const size = Math.min(cell * 0.21, 11.5 / scale);
  context.textAlign = "center";
  context.textBaseline = "middle";
  context.lineJoin = "round";
  for (const node of nodes) {
    const { id, x, y, radius, ring, type, label } = node;
    context.globalAlpha = matching !== null && !matching.has(id) ? 0.25 : 1;
    context.fillStyle = node.gone ? (palette.muted ?? "") : (palette.surface ?? "");
    context.font = `700 ${radius * 0.95}px ${SANS}`;
    context.fillText(nodeSymbol(ring, type), x, y + radius * 0.06);
    context.fillStyle = (node.gone ? palette.muted : palette.text) ?? "";
    context.font = `${size}px ${MONO}`;
    const under = y + cell * MAX_RADIUS * RING + size * 0.75;
    context.strokeStyle = palette.surface ?? "";
    context.lineWidth = size * 0.3;
    const site = [...(labels.get(node.name) ?? "")];
    const cut = site.length > MAX_LABEL_CHARS ? [...site.slice(0, MAX_LABEL_CHARS - 1), "…"] : site;
    write(cut.join("") || (showsRates ? label : (label.split(" ").at(-1) ?? label)), x, under);
    if (!showsRates || node.node === null) continue;
    context.fillStyle = palette.muted ?? "";
    const { framesSentPerMinute, framesReceivedPerMinute } = node.node;
    const second =
      ring === "alive" ? `↑${briefRateText(framesSentPerMinute)} ↓${briefRateText(framesReceivedPerMinute)}` : ring;
    write(second, x, under + size * 1.15);
  }
  context.globalAlpha = 1;
}
