/**
 * Which group of the mesh belongs to a shared subscription, and which of them clients still have. The sessions of all hubs say it, also of hubs that cannot be
 * reached now.
 */
import { createHash } from "node:crypto";
import { type Events, isExpired, LatestValues, type ReadQuery } from "@meshwork/events";
import type { ChangeStamp } from "@meshwork/protocol";
import { sessionsTopicOf } from "../options.js";
import { parseShared } from "../packets/filters.js";
import { readSession } from "../sessions/session-record.js";

const NAME_DIGITS = 24;

/** `filter`: with `$share/…/`. Names of groups are too short for it. */
export const groupOf = (filter: string): string =>
  `mqtt-${createHash("sha256").update(filter).digest("hex").slice(0, NAME_DIGITS)}`;

export const isSharedGroup = (group: string): boolean => /^mqtt-[0-9a-f]{24}$/.test(group);

interface SessionsQuery extends Pick<ReadQuery, "from" | "timeoutMs" | "signal" | "share"> {
  readonly mesh?: string;
  /** The sessions of the hub with this id do not count. */
  readonly except?: string;
}

/** The shared subscriptions of all sessions, by the names of their groups. Rejects if other hubs do not answer. */
export async function sharedFilters(
  events: Pick<Events, "clock" | "topic">,
  topic: string,
  { mesh, except, ...query }: SessionsQuery,
): Promise<ReadonlyMap<string, string>> {
  const sessions = new LatestValues<ChangeStamp & { readonly filters: readonly string[] }>({
    isDeletion: () => false,
    bytesOf: () => 0,
    maxTombstones: 0,
  });
  for await (const batch of events
    .topic(sessionsTopicOf(topic), mesh)
    .read({ ...query, key: "+/+/+", includeExpired: true })) {
    for (const { key, from, changedAtMs, id, labels } of batch) {
      // Other nodes can append events with any key.
      if (!key?.startsWith(`${from.id}/`) || from.id === except) continue;
      const record = labels === undefined || isExpired(labels, events.clock) ? undefined : readSession(labels.body);
      const filters = (record?.subscriptions ?? []).map(({ filter }) => filter);
      sessions.apply(key, { changedAtMs, id, filters: filters.filter((filter) => parseShared(filter) !== undefined) });
    }
  }
  const filters = [...sessions.values.values()].flatMap((session) => session.filters);
  return new Map(filters.map((filter) => [groupOf(filter), filter]));
}
