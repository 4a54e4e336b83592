/**
 * Charts of a node's metrics over time, one below the other. Pointing at a time in one chart marks the same time in the
 * other charts. This module is loaded on demand, together with the chart library.
 */
import type { FigurePoint, HistoryMark, NodeFigures } from "@meshwork/console/api-types";
import { useEffect } from "react";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { bytesText, clockText, coresText, durationText, rateText } from "../format/texts.js";
import { useSize } from "../hooks/use-size.js";
import { type Palette, usePalette } from "../styles/palette.js";

interface Chart {
  readonly label: string;
  readonly text: (value: number | null) => string;
  readonly of: (point: FigurePoint) => number | null;
}

const CHARTS: readonly Chart[] = [
  { label: "CPU, cores", text: coresText, of: (point) => point.cpuUsedCores },
  { label: "memory", text: bytesText, of: (point) => point.ramUsedBytes },
  { label: "frames sent per minute", text: rateText, of: (point) => point.framesSentPerMinute },
  { label: "mean request", text: durationText, of: (point) => point.requestMs },
];
const HEIGHT = 74;
/** The top of the y-axis is the highest value times this factor. */
const HEADROOM = 1.1;
/**
 * The possible steps of the time axis, in seconds. The labels show no seconds, so a step below a minute would repeat a
 * label.
 */
const TIME_STEPS = [60, 300, 900, 1_800, 3_600, 7_200, 10_800, 14_400, 21_600, 43_200, 86_400];
const CURSORS = uPlot.sync("figures");

export function FigureCharts({ figures }: { readonly figures: NodeFigures }) {
  const [ref, { width }] = useSize<HTMLDivElement>();
  const palette = usePalette(ref);
  useEffect(() => {
    const element = ref.current;
    if (element === null || palette === null || width === 0) return undefined;
    const { points, marks } = figures;
    const times = points.map(({ atMs }) => atMs / 1_000);
    const known = CHARTS.filter((chart) => points.some((point) => chart.of(point) !== null));
    const plots = known.map((chart, index) => {
      const options = optionsOf(chart, { width, palette, marks, withTimes: index === known.length - 1 });
      return new uPlot(options, [times, points.map(chart.of)], element);
    });
    return () => {
      for (const plot of plots) plot.destroy();
    };
  }, [ref, width, palette, figures]);
  return <div ref={ref} className="figure-charts" data-testid="figure-charts" />;
}

interface Look {
  readonly width: number;
  readonly palette: Palette;
  readonly marks: readonly HistoryMark[];
  readonly withTimes: boolean;
}

function optionsOf({ label, text }: Chart, { width, palette, marks, withTimes }: Look): uPlot.Options {
  const axis = { stroke: palette.muted!, font: "11px system-ui", grid: { show: false }, ticks: { show: false } };
  return {
    width,
    height: withTimes ? HEIGHT + 20 : HEIGHT,
    legend: { markers: { show: false } },
    cursor: { sync: { key: CURSORS.key }, y: false },
    scales: { y: { range: (_plot, _least, most) => [0, most > 0 ? most * HEADROOM : 1] } },
    series: [
      {
        label: "at",
        value: (plot, _at, at, index) => clockText((valueAt(plot, at, index) ?? 0) * 1_000).slice(0, 8),
      },
      {
        label,
        stroke: palette.accent!,
        width: 1.5,
        value: (plot, _value, at, index) => text(valueAt(plot, at, index)),
      },
    ],
    axes: [
      {
        ...axis,
        show: withTimes,
        size: 20,
        incrs: TIME_STEPS,
        values: (_plot, values) => values.map((seconds) => clockText(seconds * 1_000).slice(0, 5)),
      },
      {
        ...axis,
        size: 62,
        splits: (_plot, _axis, _least, top) => [0, top / HEADROOM],
        values: (_plot, values) => values.map(text),
      },
    ],
    hooks: { draw: [(plot) => drawMarks(plot, marks, palette)] },
  };
}

/** The value under the pointer, or the newest one. */
function valueAt(plot: uPlot, series: number, index: number | null): number | null {
  return plot.data[series]?.at(index ?? -1) ?? null;
}

/** Draws a red line for each death, and a yellow line for every other timeline event. */
function drawMarks(plot: uPlot, marks: readonly HistoryMark[], palette: Palette): void {
  const { ctx, bbox } = plot;
  ctx.save();
  for (const { atMs, kind, siteState } of marks) {
    const x = plot.valToPos(atMs / 1_000, "x", true);
    if (x < bbox.left || x > bbox.left + bbox.width) continue;
    ctx.fillStyle = (kind === "node.dead" && siteState === undefined ? palette.bad : palette.warn)!;
    ctx.fillRect(x, bbox.top, 2, bbox.height);
  }
  ctx.restore();
}
