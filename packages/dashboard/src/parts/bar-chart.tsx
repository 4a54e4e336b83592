/** A chart of stacked bars over time. Pointing at a bar, or tapping it, shows its numbers in the legend. */
import { useState } from "react";
import { briefRateText, countText } from "../format/texts.js";
import "../styles/bar-chart.css";

export interface BarSeries {
  readonly name: string;
  /** One value for each bar, the oldest first. */
  readonly values: readonly number[];
}

export interface BarChartProps {
  /** Says what the chart shows, for people who cannot see it. */
  readonly label: string;
  readonly series: readonly BarSeries[];
  /** The Unix time at which the first bar begins, and the width of each bar. */
  readonly fromMs: number;
  readonly stepMs: number;
  readonly timeText: (atMs: number) => string;
  readonly valueText?: (value: number) => string;
}

/** The time axis has about this many labels. */
const TIME_LABELS = 6;

/** Returns the first even round number that is not below `value`, so that the middle line has a round number too. */
function topOf(value: number): number {
  const unit = 10 ** Math.floor(Math.log10(Math.max(2, value)));
  return [2, 4, 6, 8, 10].map((factor) => factor * unit).find((top) => top >= value)!;
}

const colourOf = (at: number) => ({ background: `var(--type-${at % 12})` });
const sumOf = (values: readonly number[]) => values.reduce((sum, value) => sum + value, 0);

export function BarChart({ label, series, fromMs, stepMs, timeText, valueText = countText }: BarChartProps) {
  const [chosen, setChosen] = useState<number | null>(null);
  const bars = Array.from({ length: series[0]?.values.length ?? 0 }, (_, at) => ({
    atMs: fromMs + at * stepMs,
    values: series.map(({ values }) => values[at] ?? 0),
  }));
  const top = topOf(Math.max(0, ...bars.map(({ values }) => sumOf(values))));
  const labelEvery = Math.ceil(bars.length / TIME_LABELS);
  const bar = chosen === null ? undefined : bars[chosen];
  return (
    <figure className="bar-chart" data-testid="bar-chart">
      <div className="bar-plot" role="img" aria-label={label}>
        <div className="bar-scale">
          {[top, top / 2, 0].map((value) => (
            <span key={value}>{value < 10 ? value : briefRateText(value)}</span>
          ))}
        </div>
        <div className="bars" onPointerLeave={({ pointerType }) => pointerType === "mouse" && setChosen(null)}>
          {bars.map(({ atMs, values }, at) => (
            <div key={atMs} className={at === chosen ? "is-chosen" : undefined} onPointerEnter={() => setChosen(at)}>
              {values.map(
                (value, index) =>
                  value > 0 && (
                    <i key={series[index]!.name} style={{ ...colourOf(index), height: `${(100 * value) / top}%` }} />
                  ),
              )}
              {Math.floor(atMs / stepMs) % labelEvery === 0 && <time>{timeText(atMs)}</time>}
            </div>
          ))}
        </div>
      </div>
      <figcaption className="row small">
        {series.map(({ name, values }, at) => (
          <span key={name} className="type-mark">
            <span className="dot" style={colourOf(at)} aria-hidden="true" />
            <bdi>{name}</bdi> <strong>{valueText(bar?.values[at] ?? sumOf(values))}</strong>
          </span>
        ))}
        <span className="muted end">{bar ? `${timeText(bar.atMs)} to ${timeText(bar.atMs + stepMs)}` : "in all"}</span>
      </figcaption>
    </figure>
  );
}
