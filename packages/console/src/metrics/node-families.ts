/**
 * Writes the metric families that have a `node` label. A scrape queries no node, but serves the last figures in the
 * node's status. The ages of the node's record, report and stats are exported as metrics too.
 */
import type { ProblemList } from "@meshwork/base";
import { METRIC, type Metric } from "@meshwork/node/parts";
import { type Figure, MAX_LABEL_VALUES, NODE_ROWS, TOPIC_ROWS } from "../status/figures.js";
import { ageOf, type NodeStatus } from "../status/node-status.js";
import type { MetricName } from "./catalogue.js";
import type { Exposition, Labels } from "./exposition.js";

export interface KnownNode {
  readonly id: string;
  readonly mesh: string;
  readonly type: string;
  readonly live: boolean;
  readonly status: NodeStatus;
}

/** Writes one node's series. `name` becomes the `node` label, and must be unique within the scrape. */
export function writeNode(out: Exposition, name: string, node: KnownNode, nowMs: number): void {
  const { id, mesh, type, status } = node;
  const { record, report, stats } = status;
  const labels = { node: name, mesh, type };
  out.add("meshwork_node_live", labels, node.live ? 1 : 0);
  out.add("meshwork_node_info", { ...labels, id, version: record?.value.version ?? "" }, 1);
  out.add("meshwork_node_start_time_seconds", labels, seconds(record?.value.startedAtMs));
  out.add("meshwork_node_record_age_seconds", labels, seconds(ageOf(record, nowMs)));
  out.add("meshwork_node_report_age_seconds", labels, seconds(ageOf(report, nowMs)));
  out.add("meshwork_node_stats_age_seconds", labels, seconds(ageOf(stats, nowMs)));
  if (report?.value.peerRtt) out.summary(METRIC.peerRtt.prometheus as MetricName, labels, report.value.peerRtt);
  write(out, labels, NODE_ROWS, (field, row) => status.last(field) ?? (record && row.estimate?.(record.value)));
  for (const [topic, { figures }] of [...status.lastTopics()].slice(0, MAX_LABEL_VALUES))
    write(out, { ...labels, topic }, TOPIC_ROWS, (field) => figures[field]);
}

/** A leaf has series only for its open problems. */
export function writeLeaf(
  out: Exposition,
  leaf: Record<"name" | "mesh" | "type", string> & { list: ProblemList },
): void {
  const { name: node, mesh, type, list } = leaf;
  const rows = [
    ["error", METRIC.errors],
    ["warning", METRIC.warnings],
  ] as const;
  write(out, { node, mesh, type }, rows, (severity) => new Map(Object.entries(list.counts[severity])));
}

function write<Field, Row extends Metric>(
  out: Exposition,
  labels: Labels,
  rows: readonly (readonly [Field, Row])[],
  read: (field: Field, row: Row) => Figure | undefined,
): void {
  const series = rows.flatMap(([field, row]) => {
    const figure = row.prometheus === "" ? undefined : read(field, row);
    if (typeof figure !== "object") return figure === undefined ? [] : { row, at: 0, value: figure, own: {} };
    return [...figure].slice(0, MAX_LABEL_VALUES).map(([label, value], at) => {
      return { row, at, value, own: { [row.label![1]]: label } };
    });
  });
  // The rows of one family take turns, so that the frames sent and received of one kind stand together.
  for (const { row, value, own } of series.sort((one, other) => one.at - other.at))
    if (value > 0 || !row.omitsZero) out.add(row.prometheus as MetricName, { ...labels, ...own, ...row.labels }, value);
}

function seconds(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : ms / 1_000;
}
