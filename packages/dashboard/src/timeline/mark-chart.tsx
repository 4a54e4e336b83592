import type { HistoryMark } from "@meshwork/console/api-types";
import { useMemo } from "react";
import { clockText, countText } from "../format/texts.js";
import { useSize } from "../hooks/use-size.js";
import { Button } from "../parts/fields.js";
import { Empty } from "../parts/section.js";
import { LinkedText } from "../parts/texts.js";
import { Table } from "../tables/table.js";
import { LANES, laneOf, laneStyle, markBins, timeTicks } from "./mark-bins.js";

const LANE_HEIGHT = 18;
const COLUMN_PX = 5;
const AXIS_HEIGHT = 18;
const STEP_MS = 250;

export interface MarkChartProps extends MarkTableProps {
  readonly fromMs: number;
  readonly toMs: number;
  /** Called with the slider's time, where null means now. */
  readonly onSlide: (momentMs: number | null) => void;
}

export function MarkChart({ marks, fromMs, toMs, momentMs, onChoose, onSlide }: MarkChartProps) {
  const [frame, { width }] = useSize<HTMLDivElement>();
  const lanes = useMemo(() => {
    const present = new Set(marks.map(laneOf));
    return LANES.filter((lane) => present.has(lane));
  }, [marks]);
  const axis = { fromMs, toMs };
  const bins = width === 0 ? [] : markBins(marks, axis, Math.floor(width / COLUMN_PX));
  const height = Math.max(1, lanes.length) * LANE_HEIGHT + AXIS_HEIGHT;
  // Keep the slider within the time axis, because the selected time comes from the page's URL and may lie before the
  // start of the axis.
  const at = momentMs === null ? 1 : Math.min(1, Math.max(0, (momentMs - fromMs) / Math.max(1, toMs - fromMs)));
  return (
    <div className="box mark-chart">
      <div className="mark-lanes small muted" aria-hidden="true">
        {lanes.map((lane) => (
          <span key={lane} style={{ height: LANE_HEIGHT }}>
            {lane}
          </span>
        ))}
      </div>
      <div ref={frame} className="mark-frame">
        <svg width={width} height={height} aria-hidden="true">
          {lanes.map((lane, row) => (
            <line
              key={lane}
              className="mark-rule"
              x1={0}
              x2={width}
              y1={(row + 0.5) * LANE_HEIGHT}
              y2={(row + 0.5) * LANE_HEIGHT}
            />
          ))}
          {timeTicks(axis, width).map(({ text, x }) => (
            <g key={text}>
              <line className="mark-tick" x1={x * width} x2={x * width} y1={0} y2={height - AXIS_HEIGHT} />
              <text
                className="mark-time"
                x={x * width}
                y={height - 4}
                textAnchor={x > 0.97 ? "end" : x < 0.03 ? "start" : "middle"}
              >
                {text}
              </text>
            </g>
          ))}
          {bins.map((bin) => (
            // biome-ignore lint/a11y/noStaticElementInteractions: the slider and the table below offer the same by keyboard
            <rect
              key={`${bin.lane} ${bin.x}`}
              className="mark"
              style={laneStyle(bin.lane)}
              x={bin.x * width - COLUMN_PX / 2}
              y={lanes.indexOf(bin.lane) * LANE_HEIGHT + (LANE_HEIGHT - heightOf(bin.count)) / 2}
              width={COLUMN_PX - 1}
              height={heightOf(bin.count)}
              rx={1.5}
              onClick={() => onChoose(bin.atMs)}
              data-testid={`mark-${bin.lane}`}
              data-count={bin.count}
            >
              <title>{`${clockText(bin.atMs)} ${bin.message}${bin.count > 1 ? `, and ${bin.count - 1} more` : ""}`}</title>
            </rect>
          ))}
          <line className="mark-moment" x1={at * width} x2={at * width} y1={0} y2={height - AXIS_HEIGHT} />
        </svg>
        <input
          type="range"
          className="scrubber"
          aria-label="Time that the map shows"
          aria-valuetext={momentMs === null ? "now" : clockText(momentMs)}
          min={0}
          max={toMs - fromMs}
          step={STEP_MS}
          value={momentMs === null ? toMs - fromMs : momentMs - fromMs}
          onChange={(event) => {
            const value = Number(event.target.value);
            onSlide(value >= toMs - fromMs - STEP_MS ? null : fromMs + value);
          }}
          data-testid="scrubber"
        />
      </div>
    </div>
  );
}

/** Returns the height of a bar that stands for `count` events. The height grows with the logarithm of the count. */
function heightOf(count: number): number {
  return Math.min(LANE_HEIGHT - 2, 6 + 3 * Math.log2(count));
}

const SHOWN = 200;

interface MarkTableProps {
  readonly marks: readonly HistoryMark[];
  readonly momentMs: number | null;
  readonly onChoose: (momentMs: number) => void;
}

/**
 * Lists the newest timeline events up to the selected time, `momentMs`. Clicking an event's time shows the map of the
 * mesh as it was then.
 */
export function MarkTable({ marks, momentMs, onChoose }: MarkTableProps) {
  const until = momentMs === null ? marks : marks.filter(({ atMs }) => atMs <= momentMs + 1);
  const shown = until.slice(-SHOWN).reverse();
  if (shown.length === 0) return <Empty title="No matching events" />;
  return (
    <>
      <Table
        heads={["Time", "Kind", "Mesh", "Event"]}
        scrolls="Timeline events"
        className="stacked"
        testId="mark-table"
        saved={() => until.map((value) => ({ value, receivedAtMs: 0 }))}
      >
        {shown.map(({ id, atMs, mesh, severity, message, ...mark }) => (
          <tr key={id} className={`severity-${severity}`}>
            <td>
              <Button className="bare muted" onClick={() => onChoose(atMs)} title="Show the map at this time">
                {clockText(atMs)}
              </Button>
            </td>
            <td>
              <span className="dot" style={laneStyle(laneOf(mark))} aria-hidden="true" /> {laneOf(mark)}
            </td>
            <td>{mesh}</td>
            <td className="wrap">
              <LinkedText text={message} />
            </td>
          </tr>
        ))}
      </Table>
      {until.length > SHOWN && <p className="muted">{countText(until.length - SHOWN)} older events are not listed.</p>}
    </>
  );
}
