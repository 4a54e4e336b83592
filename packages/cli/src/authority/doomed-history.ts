/** Finds out for `mesh rules` which history a change of the rules deletes, and describes it. */

import { forEachLimited } from "@meshwork/base";
import type { MeshNode } from "@meshwork/node";
import {
  classify,
  isOperationName,
  keepsTopic,
  type Rule,
  ruleFor,
  SITES_TOPIC,
  type StoredHistory,
  TOPIC_OPERATIONS,
  type TopicFigures,
} from "@meshwork/protocol";
import { bytes } from "../terminal/format.js";
import { ownLines, plainText } from "../terminal/plain-text.js";
import { type Column, table } from "../terminal/table.js";
import type { Fleet } from "./fleet.js";

/** A keeper may have to open a thousand logs before it can answer. */
const ANSWER_MS = 20_000;
const PARALLEL = 16;
const MAX_ROWS = 20;

/** The rules before and after the change of the rule for `pattern`. */
export interface RulesChange {
  readonly pattern: string;
  readonly before: readonly Rule[];
  readonly after: readonly Rule[];
}

/** A place in which the change deletes events of a topic. A size is undefined if it is not known. */
export interface Doomed {
  readonly topic: string;
  readonly keeper: string;
  /** The address of the archive. Undefined if the place is the keeper's disk. */
  readonly archive?: string;
  readonly events?: number | undefined;
  readonly bytes?: number | undefined;
  /** How many of the bytes are already older than the rule allows. */
  readonly oldBytes?: number | undefined;
}

export interface DoomedHistory {
  readonly places: readonly Doomed[];
  /** The names of the keepers that have not answered, including stopped keepers with an archive. */
  readonly silent: readonly string[];
}

/** Returns for how many days the rules keep a topic's events. A deleted topic has 0 days. */
function daysUnder(rules: readonly Rule[], topic: string): number {
  const { owner } = classify(rules, topic);
  const rule = ruleFor(rules, topic);
  const own = rule?.isDeleted ? 0 : (rule?.days ?? Number.POSITIVE_INFINITY);
  return owner === undefined ? own : Math.min(own, daysUnder(rules, owner));
}

/** Whether the change deletes events of the topic sooner than the old rules and a keeper's own `days` do. */
export const shortens = ({ before, after }: RulesChange, topic: string, days = Number.POSITIVE_INFINITY): boolean =>
  daysUnder(after, topic) < Math.min(days, daysUnder(before, topic));

export async function doomedHistory(
  node: MeshNode,
  mesh: string,
  fleet: Fleet,
  change: RulesChange,
): Promise<DoomedHistory> {
  const { pattern, after } = change;
  if (!shortens(change, pattern)) return { places: [], silent: [] };
  const mayKeep = (keeps: readonly string[] = []) =>
    keepsTopic(keeps, pattern) || keeps.some((name) => name !== SITES_TOPIC && shortens(change, name));
  const keepers = node.directory.entries({ mesh }).filter(({ record }) => mayKeep(record.keeps));
  // A stopped keeper applies the rules when it returns, also to its archive. A mesh without a roster knows of none.
  const silent = fleet.nodes
    .filter(({ mayArchive, isRetired }) => !isRetired && mayKeep(mayArchive))
    .filter(({ id }) => !keepers.some((keeper) => keeper.id === id))
    .map(({ name }) => name);
  const places: Doomed[] = [];
  await forEachLimited(PARALLEL, keepers, async ({ id, name: keeper }) => {
    const stored = await storedAt(node, id, `${pattern} ${daysUnder(after, pattern)}`).catch(() => undefined);
    if (stored === undefined) silent.push(keeper);
    for (const { topic, days, archive, events, bytes, oldBytes } of stored ?? []) {
      if (!shortens(change, topic, days)) continue;
      if (events > 0) places.push({ topic, keeper, events, bytes, oldBytes });
      if (archive)
        places.push({ topic, keeper, archive: archive.url, bytes: archive.bytes, oldBytes: archive.oldBytes });
    }
  });
  return { places, silent };
}

async function storedAt(node: MeshNode, id: string, question: string): Promise<StoredHistory[]> {
  const ask = async <T>(operation: string, body: string) =>
    (await node.request(id, operation, body, { timeoutMs: ANSWER_MS })).json<T[]>();
  // A keeper of an earlier version can only list its most important topics, without the age of their events.
  const stored = await ask<StoredHistory>(TOPIC_OPERATIONS.history, question).catch(async () =>
    (await ask<TopicFigures>(TOPIC_OPERATIONS.figures, "")).filter(({ keeps }) => keeps),
  );
  return stored.filter(({ topic }) => isOperationName(topic) || question.startsWith(`${topic} `));
}

const sizeText = (count: number | undefined): string => (count === undefined ? "unknown" : bytes(count));

const COLUMNS: readonly Column<Doomed>[] = [
  { title: "TOPIC", cell: ({ topic }) => topic },
  { title: "KEEPER", cell: ({ keeper }) => keeper },
  { title: "WHERE", cell: ({ archive }) => (archive === undefined ? "disk" : `archive ${archive}`) },
  { title: "EVENTS", cell: ({ events }) => `${events ?? "-"}` },
  { title: "STORED", cell: ({ bytes }) => sizeText(bytes) },
  { title: "TO DELETE NOW", cell: ({ oldBytes }) => sizeText(oldBytes) },
];

/** Lists the archives first, and then the largest deletions. */
export function describeDoomed({ places, silent }: DoomedHistory): string {
  const isArchive = ({ archive }: Doomed) => Number(archive !== undefined);
  const sorted = places.toSorted(
    (one, other) => isArchive(other) - isArchive(one) || (other.oldBytes ?? 0) - (one.oldBytes ?? 0),
  );
  const rest = sorted.slice(MAX_ROWS);
  const restBytes = bytes(rest.reduce((sum, { oldBytes = 0 }) => sum + oldBytes, 0));
  const lines = [
    places.length > 0
      ? table(COLUMNS, sorted.slice(0, MAX_ROWS))
      : "No keeper has reported events that this affects.\n",
    rest.length > 0 ? `${rest.length} more places have ${restBytes} to delete now; --json lists them.\n` : "",
    silent.length > 0 ? `These keepers did not say what they have: ${plainText(silent.join(", "))}\n` : "",
    "Writers and stopped keepers are not counted. A stopped keeper deletes when it returns, also in its archive.\n",
  ];
  return ownLines(lines.join(""));
}
