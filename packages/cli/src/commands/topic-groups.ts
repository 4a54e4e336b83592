/** Shows the progress of a topic's groups and named readers. */

import { defined } from "@meshwork/base";
import type { MeshNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import { type GroupFigures, newestGroups } from "@meshwork/protocol";
import type { CommandContext } from "../terminal/command.js";
import { duration } from "../terminal/format.js";
import { type Column, table } from "../terminal/table.js";

const number = (value: number) => value.toLocaleString("en");

const FILTERS_MS = 3_000;

interface ShownGroup extends GroupFigures {
  readonly filter?: string;
}

const nameOf = ({ name, filter, kafka }: ShownGroup) =>
  kafka === undefined ? (filter ?? name) : `${kafka.group} (Kafka at ${kafka.node})`;
const isNamedReader = ({ kind, kafka }: ShownGroup) => kind === "reader" && kafka === undefined;

const COLUMNS: readonly Column<ShownGroup>[] = [
  { title: "group", cell: (group) => (isNamedReader(group) ? `${group.name} (reader)` : nameOf(group)) },
  { title: "done", cell: ({ done }) => number(done), align: "right" },
  { title: "running", cell: ({ running }) => number(running), align: "right" },
  { title: "waiting", cell: ({ waiting }) => number(waiting), align: "right" },
  { title: "failed", cell: ({ failed }) => number(failed), align: "right" },
  { title: "oldest", cell: ({ oldestMs }) => (oldestMs === undefined ? "" : duration(oldestMs)), align: "right" },
  { title: "programs", cell: (group) => (isNamedReader(group) ? "" : number(group.members)), align: "right" },
];

export function showGroups({ io }: CommandContext, groups: readonly ShownGroup[]): void {
  if (groups.length > 0) io.out(`\n${table(COLUMNS, groups, io.columns)}`);
  for (const group of groups) {
    const { lost = 0, isLate } = group;
    const name = nameOf(group);
    if (lost > 0) io.out(`${number(lost)} events were deleted before ${name} was done with them\n`);
    if (isLate) io.out(`keepers will soon delete events that ${name} has not done\n`);
  }
}

/**
 * Adds the MQTT topic filter, as `filter`, to each group that implements an MQTT shared subscription. This function can
 * find the filter only while some session at a hub still has that subscription.
 */
export async function withFilters(
  node: MeshNode,
  mesh: string,
  topic: string,
  groups: readonly GroupFigures[],
): Promise<readonly ShownGroup[]> {
  if (!groups.some(({ name }) => name.startsWith("mqtt-"))) return groups;
  const { sharedFilters } = await import("@meshwork/mqtt");
  const options = { mesh, timeoutMs: FILTERS_MS };
  const filters = await sharedFilters(runtimeOf(node).events, topic, options).catch(() => undefined);
  return groups.map((group) => ({ ...group, ...defined({ filter: filters?.get(group.name)?.filter }) }));
}

/** Merges the reports of several keepers into the newest figures of each group, sorted by name. */
export const newestOf = (told: readonly (readonly GroupFigures[])[]): GroupFigures[] =>
  newestGroups(told).sort((one, other) => (one.name < other.name ? -1 : 1));
