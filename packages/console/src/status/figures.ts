/** The figures that the console stores of a node. Their fields and types follow from the node's table of metrics. */
import {
  type FigureOf,
  METRIC,
  type Metric,
  type NodeMetric,
  type Reading,
  type TopicMetric,
} from "@meshwork/node/parts";
import type { TopicFigures } from "@meshwork/protocol";

type Table = typeof METRIC;
type FieldsOf<Of> = { [Field in keyof Table]: Table[Field]["of"] extends Of ? Field : never }[keyof Table];

/** Histograms are not figures. Of a node's collections, the console stores only those that have their own row. */
export type NodeField = Exclude<FieldsOf<"node">, "peerRtt" | "requestDuration" | "collectionSizes">;
export type TopicField = FieldsOf<"topic">;

/** A figure is one number, or one number for each value of its metric's label. */
export type Figure = number | ReadonlyMap<string, number>;
export type NodeFigures = { [Field in NodeField]?: FigureOf<Table[Field]> };
/** The figures of one topic at one node. Only a keeper has `events`. */
export type TopicReport = { [Field in TopicField]?: FigureOf<Table[Field]> };

const ROWS = Object.entries<Metric>(METRIC);

export const NODE_ROWS = ROWS.filter(
  ([, row]) => row.of === "node" && row.kind !== "histogram" && row !== METRIC.collectionSizes,
) as readonly (readonly [NodeField, NodeMetric])[];

export const TOPIC_ROWS = ROWS.filter(([, row]) => row.of === "topic") as readonly (readonly [
  TopicField,
  TopicMetric,
])[];

/**
 * The console takes at most this many values of one label from a node: topics, readers, kinds of frames, and so on.
 * Each value adds time series.
 */
export const MAX_LABEL_VALUES = 32;

export const isAmount = (value: unknown): value is number =>
  typeof value === "number" && value >= 0 && value < Number.POSITIVE_INFINITY;

/** Drops the values that are not amounts, because a row may read a field of a node's answer that no schema checks. */
export function figureOf(reading: Reading): Figure | undefined {
  if (Array.isArray(reading)) return new Map(reading.filter(([, value]) => isAmount(value)));
  return isAmount(reading) ? reading : undefined;
}

export function topicReportOf(figures: TopicFigures): TopicReport {
  const report: Record<string, Figure> = {};
  for (const [field, row] of TOPIC_ROWS) {
    const figure = figureOf(row.read(figures));
    if (figure !== undefined) report[field] = figure;
  }
  return report;
}

/** Returns the newer value of each figure. What the newer report lacks is taken from the older report. */
export function updated(older: TopicReport, newer: TopicReport): TopicReport {
  const report: Record<string, Figure> = { ...older };
  for (const [field, figure] of Object.entries<Figure>(newer)) {
    const before = report[field];
    report[field] = typeof figure === "object" && typeof before === "object" ? new Map([...before, ...figure]) : figure;
  }
  return report;
}

export function sumOf(values: Iterable<number> = []): number {
  let sum = 0;
  for (const value of values) sum += value;
  return sum;
}
