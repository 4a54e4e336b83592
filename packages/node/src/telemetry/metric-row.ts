/** The types of the rows in metric-table.ts, and the functions that create these rows. */
import type { DirectoryEntry, TopicFigures } from "@meshwork/protocol";
import type { AttributeKey } from "@meshwork/telemetry";
import type { Transport } from "@meshwork/transport";
import type { NodeStats } from "../api/types.js";
import type { LoopFigures } from "../stats/loop-delay.js";

/** What a node can measure when it exports its metrics. */
export interface Measurements {
  readonly stats: NodeStats;
  readonly transport: Transport;
  /** The number of members in each mesh that the node has joined or observes. */
  readonly members: readonly (readonly [mesh: string, members: number])[];
  readonly loopDelay: LoopFigures | undefined;
}

/** A label has different names in OpenTelemetry and in Prometheus. */
type Label = readonly [attribute: AttributeKey, prometheus: string];

/**
 * What a row reads from a source. A metric with a label has one number for each value of the label. The result is
 * undefined if the source does not know the figure.
 */
export type Reading = undefined | number | ByLabel;
type ByLabel = readonly (readonly [label: string, value: number])[];
type ReadingOf<L> = undefined | (L extends Label ? ByLabel : number);

interface Row<L> {
  /** The help text in Prometheus and in the manual. */
  readonly help: string;
  /** The description in OpenTelemetry. Default: `help`. */
  readonly description?: string;
  readonly label?: L;
  /** The attributes that all OpenTelemetry points of the row have. The console ignores points with other values. */
  readonly attributes?: Readonly<Record<string, string>>;
  /** The labels that all Prometheus series of the row have. */
  readonly labels?: Readonly<Record<string, string>>;
  /** If true, Prometheus gets no series whose value is 0. */
  readonly omitsZero?: true;
}

interface NodeRow<L> extends Row<L> {
  /** Reads the figure from a node's statistics. The node does so to export it, and the console when statistics arrive. */
  readonly read?: (stats: NodeStats) => ReadingOf<L>;
  /** Replaces `read` in the node's export, for a figure that the statistics lack or measure differently. */
  readonly measure?: (node: Measurements) => ReadingOf<L>;
  /** Returns the attributes that explain the measured value. They are not labels in Prometheus. */
  readonly explain?: (node: Measurements) => Readonly<Record<string, string>> | undefined;
  /**
   * If true, the node exports 0 for each value of the label that it has exported before and no longer reads. A collector
   * would otherwise keep the last number. The label must have a fixed set of values.
   */
  readonly zeroesEnded?: true;
  /** Names the code that exports the figure, if the loop over the table must not export it. */
  readonly exportedBy?: "telemetry" | "collectionSizes";
  /** Reads the figure from the node's membership record. */
  readonly readRecord?: (record: DirectoryEntry["record"]) => ReadingOf<L>;
  /** Gives Prometheus a rough value from the record, which counts only if no other source knows the figure. */
  readonly estimate?: (record: DirectoryEntry["record"]) => number;
}

interface TopicRow<L> extends Row<L> {
  /** Reads the figure from a topic's figures. The node does so to export it, and the console when the node answers. */
  readonly read: (topic: TopicFigures) => ReadingOf<L>;
}

interface Names {
  readonly kind: "counter" | "gauge" | "histogram";
  /** The name in OpenTelemetry. It is empty if nodes do not export the figure. */
  readonly name: string;
  /** The unit in UCUM's notation. */
  readonly unit: string;
  /** The name in Prometheus. It is empty if `GET /metrics` does not serve the figure for each node. */
  readonly prometheus: string;
}

export interface NodeMetric<L = Label | undefined> extends Names, NodeRow<L> {
  readonly of: "node";
}

/** Each point and each series of such a metric also names its topic. */
export interface TopicMetric<L = Label | undefined> extends Names, TopicRow<L> {
  readonly of: "topic";
}

export type Metric = NodeMetric | TopicMetric;

/** The type in which the console stores the figure of the row `M`. */
export type FigureOf<M> = M extends { readonly label?: undefined } ? number : ReadonlyMap<string, number>;

const nodeMetric =
  (kind: Names["kind"]) =>
  <L extends Label | undefined = undefined>(
    name: string,
    unit: string,
    prometheus: string,
    row: NodeRow<L>,
  ): NodeMetric<NoInfer<L>> => ({ of: "node", kind, name, unit, prometheus, ...row });

export const gauge = nodeMetric("gauge");
export const counter = nodeMetric("counter");
export const histogram = nodeMetric("histogram");

export function topicGauge<L extends Label | undefined = undefined>(
  name: string,
  unit: string,
  prometheus: string,
  row: TopicRow<L>,
): TopicMetric<NoInfer<L>> {
  return { of: "topic", kind: "gauge", name, unit, prometheus, ...row };
}
