/**
 * Chooses the keepers for the list that a member sends to a leaf. The list is kept short and stable, because every
 * change has to be sent over the leaf's metered uplink.
 */
import { keepsTopic } from "../topics/companions.js";
import { SITES_TOPIC } from "../topics/sites.js";
import type { NodeRecord } from "../wire/record.js";
import { LEAF_LIMITS } from "./leaf-messages.js";

/**
 * A leaf is told about up to this many keepers of each topic. An `append` on the leaf can therefore wait for up to this
 * many `copies`.
 */
const KEEPERS_OF_TOPIC = 3;

export interface LeafWishes {
  readonly topics: readonly string[];
  readonly homeTags: readonly (readonly [key: string, value: string])[];
}

/**
 * Scores how well a keeper suits a leaf. The criteria are, in order of importance:
 *
 * 1. whether the keeper accepts leaves,
 * 2. how many of the leaf's topics it keeps,
 * 3. whether it has the tags that the leaf wants.
 */
export function fitOf({ takesLeaves, keeps, tags }: NodeRecord, { topics, homeTags }: LeafWishes): number {
  const kept = topics.filter((topic) => keepsTopic(keeps, topic)).length;
  const hasTags = homeTags.every(([key, value]) => tags?.[key] === value);
  return 2 * ((takesLeaves ? LEAF_LIMITS.topics + 1 : 0) + kept) + (hasTags ? 1 : 0);
}

/**
 * Chooses the keepers that a leaf is told about, and prefers those that suit the leaf best. `home` is always chosen if
 * it is a keeper. Among equally suitable keepers, the choice depends on the leaf's id, so that different leaves get
 * different keepers.
 */
export function keepersFor(
  leaf: string,
  home: string,
  keepers: readonly NodeRecord[],
  wishes: LeafWishes,
): readonly NodeRecord[] {
  if (keepers.length <= LEAF_LIMITS.homes) return keepers;
  const ranked = keepers
    .map((record) => ({ record, fit: fitOf(record, wishes), distance: prefixOf(record.id) ^ prefixOf(leaf) }))
    .sort((one, other) => other.fit - one.fit || one.distance - other.distance)
    .map(({ record }) => record);
  const ofTopics = [...wishes.topics, SITES_TOPIC].map((topic) =>
    ranked.filter(({ keeps }) => keepsTopic(keeps, topic)),
  );
  const chosen = new Set(ranked.filter(({ id }) => id === home));
  // Each topic gets its first keeper before any topic gets a second one.
  for (let rank = 0; rank < KEEPERS_OF_TOPIC; rank++)
    for (const record of ofTopics.flatMap((own) => own[rank] ?? []))
      if (chosen.size < LEAF_LIMITS.keepers) chosen.add(record);
  for (const record of ranked) if (chosen.size < LEAF_LIMITS.homes) chosen.add(record);
  return keepers.filter((record) => chosen.has(record));
}

const prefixOf = (id: string): number => Number.parseInt(id.slice(0, 7), 16);

type Stable = Pick<NodeRecord, "id" | "mesh" | "type" | "bootNonce" | "addresses"> & Partial<NodeRecord>;

/**
 * Returns a copy of the record in which the frequently changing fields, such as load, neighbours and counters, are
 * removed or reset.
 */
export function stableRecord({ cpuUsedCores: _, ramUsedBytes: __, topics: ___, ...record }: Stable): NodeRecord {
  return {
    ...{ version: "", generation: 0, startedAtMs: 0, ...record },
    ...{ sequence: 0, neighbors: [], status: "alive", loadClass: "normal", refreshIntervalMs: 0 },
    ...{ cpuBudgetCores: 0, ramBudgetBytes: 0, framesSent: 0, framesReceived: 0 },
  };
}
