/**
 * Each MQTT shared subscription is implemented as a group. This class deletes the group once no client has the
 * subscription, so that no messages pile up for it. Only the hub that leads the groups does this, on behalf of all
 * hubs.
 *
 * `Broker` owns this object and calls `close`. The object holds the topic's groups and sessions in memory only while it
 * looks for unused groups.
 */

import { every, MeshError } from "@meshwork/base";
import type { Events, HostClock } from "@meshwork/events";
import type { SharedBacklog } from "./shared-backlog.js";
import { isSharedGroup, sharedFilters } from "./shared-groups.js";

/**
 * How long a group must be idle before it is deleted. The time is long enough for clients without a persistent session
 * to reconnect after a crash. It is under five minutes, so that the group is deleted before it raises the alert M025
 * ("Group stands still").
 */
const UNUSED_MS = 100_000;
/**
 * Normally, the group of a shared subscription is kept while any session has that subscription. But if a hub never
 * comes back, its sessions are never marked as ended, and would keep the group forever. So a group is deleted despite
 * its sessions once it has been idle for longer than this time, and longer than each session's expiry interval. While a
 * hub is unreachable, every group is kept for this time, because that hub may have a session that is not known here.
 */
const ABANDONED_MS = 31 * 86_400_000;
const ANSWER_MS = 5_000;

export interface UnusedGroupsOptions {
  readonly events: Pick<Events, "groups" | "retentionClock" | "topic">;
  readonly clock: HostClock;
  readonly topic: string;
  /** Whether this hub reaches all hubs that it knows. */
  readonly reachesAllHubs: () => boolean;
  readonly backlog: Pick<SharedBacklog, "warnOfSkipping">;
}

export class UnusedGroups {
  readonly #options: UnusedGroupsOptions;
  readonly #end = new AbortController();
  readonly #stopLooking: () => void;

  constructor(options: UnusedGroupsOptions) {
    this.#options = options;
    // Look for unused groups regularly. This check fails if other hubs do not answer. Their clients may still use a
    // group, so nothing is deleted until a later check succeeds.
    this.#stopLooking = every(options.clock, UNUSED_MS, () => void this.look().catch(() => {}));
  }

  async look(unusedMs = UNUSED_MS): Promise<void> {
    const { events, reachesAllHubs, backlog } = this.#options;
    const { groups } = events;
    const topic = events.topic(this.#options.topic);
    const idle = (await groups.idle(topic)).filter(({ name, idleMs }) => isSharedGroup(name) && idleMs >= unusedMs);
    if (idle.length === 0) return;
    const reachedAll = reachesAllHubs();
    const used = await sharedFilters(events, topic.name, { timeoutMs: ANSWER_MS, signal: this.#end.signal });
    for (const { name, idleMs } of idle) {
      const [use, hasAskedAll] = [used.get(name), reachedAll && reachesAllHubs()];
      const isAbandoned = idleMs > Math.max(ABANDONED_MS, (use?.expirySeconds ?? 0) * 1_000);
      const isUnused = isAbandoned || (use === undefined && hasAskedAll);
      if (!isUnused || this.#end.signal.aborted) continue;
      const what = `the unused shared subscription of the group ${name} ends, and skips its waiting messages`;
      backlog.warnOfSkipping(what, hasAskedAll);
      await groups.forget(topic, name);
    }
  }

  close(): void {
    this.#stopLooking();
    this.#end.abort(new MeshError("MESH_E_CLOSED", "the node is closing"));
  }
}
