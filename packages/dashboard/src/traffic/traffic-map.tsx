/** Renders the traffic map as SVG. Every line is a hyperlink, so that it can be reached by keyboard. */
import { type CSSProperties, memo, useMemo, useState } from "react";
import { durationText, partText, rateText, shortName } from "../format/texts.js";
import { useSize } from "../hooks/use-size.js";
import type { Point } from "../layout/geometry.js";
import { ARROW, ArrowMarker } from "../parts/arrow-marker.js";
import { useLabels } from "../parts/site-labels.js";
import { routeHash } from "../state/route.js";
import { typeStyle } from "../state/type-colours.js";
import { failedShare, type Level, type Traffic, type TrafficLine } from "./traffic.js";
import { type DrawnEnd, type DrawnLine, LABEL, NODE_BOX, SERVICE_BOX, trafficDrawing } from "./traffic-drawing.js";

export interface TrafficMapProps {
  readonly traffic: Traffic;
  readonly level: Level;
  /** The key of the line that the user has selected on the map, or null if no line is selected. */
  readonly chosen: string | null;
}

/** Above this number of lines, the lines are drawn thinner and fainter, so that the map does not turn grey. */
const FULL_INK_LINES = 60;
/** A line is drawn at its maximum width if it represents at least this many calls per minute. */
const FULL_PER_MINUTE = 10_000;
const CHAR_PX = 8;
/**
 * If at least this fraction of a line's calls fail, the line is coloured as an error instead of as a warning. The alert
 * about failing calls uses the same threshold.
 */
const MANY_FAILED = 0.1;

export function TrafficMap({ traffic, level, chosen }: TrafficMapProps) {
  const [ref, { width }] = useSize<HTMLDivElement>();
  const [pointed, setPointed] = useState<string | null>(null);
  const box = level === "nodes" ? NODE_BOX : SERVICE_BOX;
  const drawing = useMemo(() => (width === 0 ? null : trafficDrawing(traffic, box, width)), [traffic, box, width]);
  const touches = ({ from, to }: TrafficLine) => pointed === null || from === pointed || to === pointed;
  const ink = Math.min(1, Math.sqrt(FULL_INK_LINES / Math.max(1, traffic.lines.length)));
  // Lines with failures are drawn last, so that they lie on top.
  const calm = drawing?.lines.filter((line) => failedShare(line) === 0) ?? [];
  const failing = drawing?.lines.filter((line) => failedShare(line) > 0) ?? [];
  return (
    <div className="box traffic-frame">
      <div ref={ref} />
      {drawing !== null && (
        <svg width={drawing.width} height={drawing.height} style={{ "--ink": ink } as CSSProperties} data-level={level}>
          <title>Who calls whom. The table below has the same figures.</title>
          <ArrowMarker />
          {drawing.meshes.map(({ mesh, x, y, anchor }) => (
            <text key={mesh} className="lane-name" x={x} y={y} textAnchor={anchor} dy="0.35em">
              {mesh}
            </text>
          ))}
          {[...calm, ...failing].map((line) => (
            <CallLine key={line.key} line={line} isChosen={line.key === chosen} isFaded={!touches(line)} />
          ))}
          {drawing.ends.map((end) => (
            <EndBox key={end.key} end={end} level={level} onPoint={setPointed} />
          ))}
          {drawing.lines.map((line) => (
            <CallLabel key={line.key} line={line} isFaded={!touches(line)} />
          ))}
        </svg>
      )}
    </div>
  );
}

interface CallLineProps {
  readonly line: DrawnLine;
  readonly isChosen: boolean;
  readonly isFaded: boolean;
}

/** The component is memoized, because a large map has hundreds of lines, and few of them change within a second. */
const CallLine = memo(function CallLine({ line, isChosen, isFaded }: CallLineProps) {
  const { key, path, label, isAcross } = line;
  const look = `call ${toneOf(line)}${isAcross ? " crossing" : ""}${isFaded ? " faded" : ""}`;
  return (
    <a
      href={routeHash("traffic", key)}
      aria-label={textOf(line)}
      aria-current={isChosen ? "true" : undefined}
      data-testid="traffic-line"
      data-key={key}
    >
      <title>{textOf(line)}</title>
      <path className="call-reach" d={path} />
      {label !== null && <rect className="label-reach" {...LABEL} {...cornerOf(label)} rx="4" />}
      <path
        className={look}
        d={path}
        style={{ strokeWidth: `calc(var(--ink) * ${widthPx(line.perMinute)}px)` }}
        markerEnd={ARROW}
      />
    </a>
  );
}, isSame);

function isSame(a: CallLineProps, b: CallLineProps): boolean {
  return (
    a.isChosen === b.isChosen &&
    a.isFaded === b.isFaded &&
    a.line.path === b.line.path &&
    a.line.label?.x === b.line.label?.x &&
    a.line.label?.y === b.line.label?.y &&
    a.line.perMinute === b.line.perMinute &&
    a.line.failedPerMinute === b.line.failedPerMinute &&
    a.line.p95Ms === b.line.p95Ms &&
    a.line.slowest === b.line.slowest
  );
}

function cornerOf({ x, y }: Point): Point {
  return { x: x - LABEL.width / 2, y: y - LABEL.height / 2 };
}

/** The label of a line, drawn on top of all lines. Pointer events pass through the label to the line below. */
function CallLabel({ line, isFaded }: { readonly line: DrawnLine; readonly isFaded: boolean }) {
  const { label, p95Ms } = line;
  if (label === null) return null;
  return (
    <g
      className={`call-label ${toneOf(line)}${isFaded ? " faded" : ""}`}
      transform={`translate(${label.x} ${label.y})`}
    >
      <rect {...LABEL} {...cornerOf({ x: 0, y: 0 })} rx="4" />
      <text textAnchor="middle" dy="0.35em">
        {durationText(p95Ms)}
      </text>
    </g>
  );
}

interface EndBoxProps {
  readonly end: DrawnEnd;
  readonly level: Level;
  readonly onPoint: (key: string | null) => void;
}

function EndBox({ end: { key, type, x, y, width, height }, level, onPoint }: EndBoxProps) {
  const label = useLabels().get(key);
  const text = level === "nodes" ? (label ?? shortName(key).split(" ")[1] ?? key) : type;
  const most = Math.floor(width / CHAR_PX);
  return (
    <g
      className={level === "nodes" ? "service-box is-node mono" : "service-box"}
      style={typeStyle(type)}
      transform={`translate(${x} ${y})`}
      onPointerEnter={() => onPoint(key)}
      onPointerLeave={() => onPoint(null)}
    >
      <title>{key}</title>
      <rect x={-width / 2} y={-height / 2} width={width} height={height} rx={level === "nodes" ? 4 : 7} />
      <text textAnchor="middle" dy="0.35em">
        {text.length > most ? `${text.slice(0, most - 1)}…` : text}
      </text>
    </g>
  );
}

function toneOf(line: TrafficLine): string {
  if (line.perMinute === 0) return "idle";
  const share = failedShare(line);
  return share === 0 ? "" : share < MANY_FAILED ? "tone-warn" : "tone-bad";
}

/** Returns the width of a line, which grows with the logarithm of the rate. */
function widthPx(perMinute: number | null): number {
  return 1.3 + 5.7 * Math.min(1, Math.log10(1 + (perMinute ?? 0)) / Math.log10(1 + FULL_PER_MINUTE));
}

function textOf(line: TrafficLine): string {
  const { from, to, perMinute, failedPerMinute, p95Ms, slowest } = line;
  const speed = p95Ms === null ? "" : `, p95 ${durationText(p95Ms)}${slowest === null ? "" : ` (${slowest})`}`;
  return `${from} calls ${to}: ${rateText(perMinute)} per minute, ${partText(failedPerMinute ?? 0, perMinute || 1)} failed${speed}`;
}
