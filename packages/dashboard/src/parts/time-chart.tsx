/** A chart of stacked bars or of lines over time. Pointing at a step, or tapping it, shows its numbers in the legend. */
import { type PointerEvent, useState } from "react";
import { UNKNOWN } from "../format/texts.js";
import { useSize } from "../hooks/use-size.js";
import { runsOf, stepText, ticksOf, timeLabelsOf, valueText } from "./chart-scales.js";
import "../styles/time-chart.css";

export interface TimeSeries {
  readonly name: string;
  /** One value for each step, the oldest first. Null stands for a step without a value. */
  readonly values: readonly (number | null)[];
  /** The legend shows this value while no step is chosen. */
  readonly overall: number | null;
}

export interface TimeChartProps {
  /** Says what the chart shows, for people who cannot see it. */
  readonly label: string;
  readonly series: readonly TimeSeries[];
  /** The Unix time at which each step begins, followed by the end of the last step. */
  readonly edgesMs: readonly number[];
  readonly hasLines?: boolean;
  /** Says what `overall` means. */
  readonly overallText?: string;
  /** The steps from this Unix time on are marked as not read. */
  readonly unreadFromMs?: number | undefined;
}

/** A label of the time axis needs about this much room. */
const LABEL_PX = 80;
const BAR_SHARE = 0.72;
/** Draws a small circle around the current point of a path, for a value without neighbours. */
const DOT = "m-1.5,0a1.5,1.5 0 1 0 3,0a1.5,1.5 0 1 0 -3,0h3";

const colourOf = (at: number) => `var(--type-${at % 12})`;

/** Returns where each bar begins and ends. Negative values are stacked downwards from zero. */
function stacksOf(series: readonly TimeSeries[]) {
  const [above, below]: [number[], number[]] = [[], []];
  return series.map(({ values }) =>
    values.flatMap((value, step) => {
      if (!value) return [];
      const ends = value > 0 ? above : below;
      const from = ends[step] ?? 0;
      ends[step] = from + value;
      return { step, low: Math.min(from, from + value), high: Math.max(from, from + value) };
    }),
  );
}

export function TimeChart(props: TimeChartProps) {
  const { label, series, edgesMs, hasLines = false, overallText = "in all", unreadFromMs } = props;
  const [ref, { width, height }] = useSize<HTMLDivElement>();
  const [pointed, setPointed] = useState<number | null>(null);
  const steps = edgesMs.length - 1;
  const chosen = pointed !== null && pointed < steps ? pointed : null;
  const stacks = hasLines ? [] : stacksOf(series);
  const ticks = ticksOf(
    hasLines
      ? series.flatMap(({ values }) => values.filter((value) => value !== null))
      : [0, ...stacks.flat().flatMap(({ low, high }) => [low, high])],
  );
  const stepPx = width / steps;
  const y = (value: number) => (height * (ticks.at(-1)! - value)) / (ticks.at(-1)! - ticks[0]!);
  const unread = unreadFromMs === undefined ? -1 : edgesMs.findLastIndex((atMs) => atMs <= unreadFromMs);
  const point = ({ clientX, currentTarget }: PointerEvent) => {
    const step = Math.floor((clientX - currentTarget.getBoundingClientRect().left) / stepPx);
    setPointed(Math.max(0, Math.min(steps - 1, step)));
  };
  const linePath = (values: TimeSeries["values"]) =>
    runsOf(values)
      .map((run) => {
        const points = run.map((step) => `${(step + 0.5) * stepPx},${y(values[step]!)}`);
        return `M${points.join("L")}${run.length === 1 ? DOT : ""}`;
      })
      .join("");
  const barPath = (bars: (typeof stacks)[number]) =>
    bars
      .map(({ step, low, high }) => {
        const [left, barPx] = [(step + (1 - BAR_SHARE) / 2) * stepPx, BAR_SHARE * stepPx];
        return `M${left},${y(low)}v${Math.min(-1, y(high) - y(low))}h${barPx}V${y(low)}z`;
      })
      .join("");
  const legendOf = ({ values, overall }: TimeSeries) => {
    const isRead = chosen === null || unread < 0 || chosen < unread;
    const value = (chosen === null ? overall : values[chosen]) ?? (isRead && !hasLines ? 0 : null);
    return value === null ? UNKNOWN : valueText(value);
  };
  return (
    <figure className="time-chart" data-testid="time-chart">
      <div className="time-plot" role="img" aria-label={label}>
        <div className="value-axis">
          {ticks.toReversed().map((value) => (
            <span key={value}>{valueText(value, true)}</span>
          ))}
        </div>
        <div
          ref={ref}
          className="plot-area"
          onPointerDown={point}
          onPointerMove={point}
          onPointerLeave={({ pointerType }) => pointerType === "mouse" && setPointed(null)}
        >
          <svg aria-hidden="true">
            <path className="grid" d={ticks.map((value) => `M0,${y(value)}H${width}`).join("")} />
            {chosen !== null && <rect className="chosen" x={chosen * stepPx} width={stepPx} height={height} />}
            {series.map(({ values }, at) => {
              const d = hasLines ? linePath(values) : barPath(stacks[at]!);
              // biome-ignore lint/suspicious/noArrayIndexKey: two sites can have the same label
              return <path key={at} className={hasLines ? "line" : "bars"} style={{ color: colourOf(at) }} d={d} />;
            })}
          </svg>
          {unread >= 0 && unread < steps && (
            <span className="unread" style={{ left: unread * stepPx }}>
              not read
            </span>
          )}
          {timeLabelsOf(edgesMs, Math.max(2, width / LABEL_PX)).map(({ step, text }) => (
            <time key={step} style={{ left: (step + 0.5) * stepPx }}>
              {text}
            </time>
          ))}
        </div>
      </div>
      <figcaption className="row small">
        {series.map((each, at) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: two sites can have the same label
          <span key={at} className="type-mark">
            <span className="dot" style={{ background: colourOf(at) }} aria-hidden="true" />
            <bdi>{each.name}</bdi> <strong>{legendOf(each)}</strong>
          </span>
        ))}
        <span className="muted end">{chosen === null ? overallText : stepText(edgesMs, chosen)}</span>
      </figcaption>
    </figure>
  );
}
