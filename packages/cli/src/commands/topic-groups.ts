/** Shows the progress of a topic's consumers. */

import { defined } from "@meshwork/base";
import type { GroupFigures, MeshNode, TopicReport } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import type { CommandContext } from "../terminal/command.js";
import { duration } from "../terminal/format.js";
import { plainColumn } from "../terminal/plain-text.js";
import { type Column, table } from "../terminal/table.js";

const number = (value: number) => value.toLocaleString("en");

const FILTERS_MS = 3_000;

function nameOf({ name, kind, filter, kafka, sink, derive }: GroupFigures): string {
  if (kafka !== undefined) return `${kafka.group} (Kafka at ${kafka.node})`;
  if (sink !== undefined) return `${sink.target} (sink)`;
  if (derive !== undefined) return `${derive.to} (derive)`;
  return kind === "group" ? (filter ?? name) : name;
}

const isNamedReader = ({ kind, kafka, sink, derive }: GroupFigures) =>
  kind === "reader" && (kafka ?? sink ?? derive) === undefined;
const readerNameOf = ({ name, filter }: GroupFigures) =>
  `${name} (reader${filter === undefined ? "" : ` of ${filter}`})`;

const COLUMNS: readonly Column<GroupFigures>[] = [
  { title: "group", cell: (group) => (isNamedReader(group) ? readerNameOf(group) : nameOf(group)) },
  { title: "done", cell: ({ done }) => number(done), align: "right" },
  { title: "running", cell: ({ running }) => number(running), align: "right" },
  { title: "waiting", cell: ({ waiting }) => number(waiting), align: "right" },
  { title: "delayed", cell: ({ delayed = 0 }) => number(delayed), align: "right" },
  { title: "failed", cell: ({ failed }) => number(failed), align: "right" },
  { title: "oldest", cell: ({ oldestMs }) => (oldestMs === undefined ? "" : duration(oldestMs)), align: "right" },
  { title: "programs", cell: (group) => (isNamedReader(group) ? "" : number(group.members)), align: "right" },
];

type GroupRow = GroupFigures & { readonly topic?: string };

/** Prints a table of consumers and their problems. If the rows name their topics, the table has a column for them. */
export function showGroups({ io }: CommandContext, groups: readonly GroupRow[]): void {
  const columns: Column<GroupRow>[] = COLUMNS.filter(
    ({ title }) => title !== "delayed" || groups.some(({ delayed }) => delayed),
  );
  const namesTopics = groups.some(({ topic }) => topic !== undefined);
  if (namesTopics) columns.unshift({ title: "topic", cell: ({ topic = "" }) => topic });
  if (groups.length > 0) io.out(`${namesTopics ? "" : "\n"}${table(columns, groups, io.columns)}`);
  for (const group of groups) {
    const { lost = 0, maybeLost = 0, isLate, isCounting } = group;
    const name = plainColumn(nameOf(group) + (namesTopics ? ` (${group.topic})` : ""));
    if (lost > 0) io.out(`${number(lost)} events were deleted before ${name} was done with them\n`);
    if (maybeLost > 0)
      io.out(
        `${number(maybeLost)} events were deleted before ${name} had passed them, and may have matched its filter\n`,
      );
    for (const worker of group.broken ?? [])
      io.out(`${plainColumn(worker)} fails jobs of ${name} that other workers finish, so it gets few jobs\n`);
    if (isLate) io.out(`keepers will soon delete events that ${name} has not done\n`);
    if (isCounting) io.out(`the keepers are still counting the backlog of ${name}, which may be smaller\n`);
  }
}

export function showSessions({ io }: CommandContext, sessions: NonNullable<TopicReport["sessions"]>): void {
  const columns: Column<(typeof sessions)[number]>[] = [
    { title: "MQTT session", cell: ({ id, user }) => (user === undefined ? id : `${id} (${user})`) },
    { title: "hub", cell: ({ node }) => node },
    // When a client has gone, its unacknowledged messages count as waiting again.
    {
      title: "running",
      cell: ({ unconfirmed, awayMs }) => number(awayMs === undefined ? unconfirmed : 0),
      align: "right",
    },
    { title: "waiting", cell: ({ behind }) => number(behind), align: "right" },
    { title: "away", cell: ({ awayMs }) => (awayMs === undefined ? "" : duration(awayMs)), align: "right" },
  ];
  if (sessions.length > 0) io.out(`\n${table(columns, sessions, io.columns)}`);
}

/**
 * Hubs and keepers of earlier versions do not report the filter of an MQTT shared subscription. This function adds that
 * filter, if some session at a hub still has the subscription.
 */
export async function withFilters(
  node: MeshNode,
  mesh: string,
  topic: string,
  groups: readonly GroupFigures[],
): Promise<readonly GroupFigures[]> {
  if (!groups.some(({ name, filter }) => name.startsWith("mqtt-") && filter === undefined)) return groups;
  const { sharedFilters } = await import("@meshwork/mqtt");
  const options = { mesh, timeoutMs: FILTERS_MS };
  const filters = await sharedFilters(runtimeOf(node).events, topic, options).catch(() => undefined);
  return groups.map((group) => ({ ...group, ...defined({ filter: filters?.get(group.name)?.filter }) }));
}
