/**
 * Maps MQTT's shared subscriptions to groups of the mesh, and finds out which of these subscriptions are still in use.
 * It reads the stored sessions of all hubs, including hubs that are unreachable now.
 */
import { createHash } from "node:crypto";
import { type Events, LatestValues, type ReadQuery } from "@meshwork/events";
import type { ChangeStamp } from "@meshwork/protocol";
import { sessionsTopicOf } from "@meshwork/protocol";
import { parseShared } from "../packets/filters.js";
import { readSession } from "../sessions/session-record.js";

const NAME_DIGITS = 24;

/**
 * Returns the group for a full `$share/…/` filter. The filter is hashed, because it can be too long for a group's name.
 */
export const groupOf = (filter: string): string =>
  `mqtt-${createHash("sha256").update(filter).digest("hex").slice(0, NAME_DIGITS)}`;

export const isSharedGroup = (group: string): boolean => /^mqtt-[0-9a-f]{24}$/.test(group);

interface SessionsQuery extends Pick<ReadQuery, "from" | "timeoutMs" | "signal" | "share"> {
  readonly mesh?: string;
  /** The id of a hub whose sessions are ignored. */
  readonly except?: string;
}

interface SharedFilter {
  readonly filter: string;
  /** The longest expiry interval among the sessions that have the filter. */
  readonly expirySeconds: number;
  /** The earliest time at which one of these sessions has subscribed. Earlier versions did not store that time. */
  readonly sinceMs: number | undefined;
}

/** Resolves with the shared subscriptions of all sessions, by group name. Rejects if other hubs do not answer. */
export async function sharedFilters(
  events: Pick<Events, "retentionClock" | "topic">,
  topic: string,
  { mesh, except, ...query }: SessionsQuery,
): Promise<ReadonlyMap<string, SharedFilter>> {
  const sessions = new LatestValues<ChangeStamp & { readonly filters: readonly SharedFilter[] }>({
    isDeletion: () => false,
    bytesOf: () => 0,
    maxTombstones: 0,
  });
  for await (const batch of events
    .topic(sessionsTopicOf(topic), mesh)
    .read({ ...query, key: "+/+/+", includeExpired: true })) {
    for (const { key, from, changedAtMs, id, labels } of batch) {
      // Accept a stored session only if the event's key begins with the id of the node that wrote the event. Any node
      // can append events with any key, and could otherwise overwrite another hub's sessions.
      if (!key?.startsWith(`${from.id}/`) || from.id === except) continue;
      const expiresAtMs = labels?.expiresAtMs;
      const stored = readSession(labels?.body);
      const nowMs = events.retentionClock.timeFor(stored?.endedAtMs ?? changedAtMs);
      const record = expiresAtMs !== undefined && expiresAtMs <= nowMs ? undefined : stored;
      const filters =
        record?.subscriptions.map(({ filter, sinceMs }) => ({
          filter,
          sinceMs,
          expirySeconds: record.expirySeconds,
        })) ?? [];
      sessions.apply(key, {
        changedAtMs,
        id,
        filters: filters.filter(({ filter }) => parseShared(filter) !== undefined),
      });
    }
  }
  const found = new Map<string, SharedFilter>();
  for (const each of [...sessions.values.values()].flatMap((session) => session.filters)) {
    const group = groupOf(each.filter);
    const known = found.get(group) ?? each;
    const expirySeconds = Math.max(known.expirySeconds, each.expirySeconds);
    found.set(group, { ...each, expirySeconds, sinceMs: earliest(known.sinceMs, each.sinceMs) });
  }
  return found;
}

export const earliest = (one: number | undefined, other: number | undefined): number | undefined =>
  one === undefined ? other : Math.min(one, other ?? one);
