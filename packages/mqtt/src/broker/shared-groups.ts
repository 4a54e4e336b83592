/**
 * Which group of the mesh belongs to a shared subscription, and which of them clients still have. The sessions of all hubs say it, also of hubs that cannot be
 * reached now.
 */
import { createHash } from "node:crypto";
import { isExpired } from "@meshwork/node/parts";
import { sessionsTopicOf } from "../options.js";
import { parseShared } from "../packets/filters.js";
import { readSession } from "../sessions/session-record.js";
import type { Topics } from "../topics/newest-values.js";

const NAME_DIGITS = 24;

/** `filter`: with `$share/…/`. Names of groups are too short for it. */
export const groupOf = (filter: string): string =>
  `mqtt-${createHash("sha256").update(filter).digest("hex").slice(0, NAME_DIGITS)}`;

export const isSharedGroup = (group: string): boolean => /^mqtt-[0-9a-f]{24}$/.test(group);

/** The shared subscriptions of all sessions, by the names of their groups. Rejects if other hubs do not answer. */
export async function sharedFilters(
  topics: Pick<Topics, "read">,
  topic: string,
  options: { readonly mesh?: string; readonly timeoutMs: number; readonly signal?: AbortSignal },
): Promise<ReadonlyMap<string, string>> {
  const sessions = new Map<string, { readonly changedAtMs: number; readonly filters: readonly string[] }>();
  const reading = { ...options, live: false, looks: true };
  for await (const event of topics.read(sessionsTopicOf(topic), reading, { includeExpired: true })) {
    const { key, from, changedAtMs, labels } = event;
    // Others can append events with any key.
    if (!key?.startsWith(`${from.id}/`) || changedAtMs < (sessions.get(key)?.changedAtMs ?? 0)) continue;
    const record = labels === undefined || isExpired(labels) ? undefined : readSession(labels.body);
    const filters = (record?.subscriptions ?? []).map(({ filter }) => filter);
    sessions.set(key, { changedAtMs, filters: filters.filter((filter) => parseShared(filter) !== undefined) });
  }
  return new Map([...sessions.values()].flatMap(({ filters }) => filters.map((filter) => [groupOf(filter), filter])));
}
