/**
 * Ends shared subscriptions that no client has any more, so that no messages wait for them. The hub that hands out their work does it for all sites.
 *
 * Owner: the broker, which ends it with `close`. Bound: the groups and sessions of the topic, while it looks.
 */
import type { Events } from "@meshwork/events";
import { MeshError } from "@meshwork/protocol";
import { isSharedGroup, sharedFilters } from "./shared-groups.js";

/** Clients without a lasting session have this time to come back after a crash. The alert M025 comes after five minutes. */
const UNUSED_MS = 100_000;
/** By now, all sessions have ended, also those of hubs that never came back. */
const LONGEST_MS = 31 * 86_400_000;
const ANSWER_MS = 5_000;

export interface UnusedGroupsOptions {
  readonly events: Pick<Events, "clock" | "groups" | "topic">;
  readonly topic: string;
}

export class UnusedGroups {
  readonly #options: UnusedGroupsOptions;
  readonly #end = new AbortController();
  readonly #timer: NodeJS.Timeout;

  constructor(options: UnusedGroupsOptions) {
    this.#options = options;
    // If other hubs do not answer, their clients may have the group. The next look may tell.
    this.#timer = setInterval(() => void this.look().catch(() => {}), UNUSED_MS).unref();
  }

  async look(unusedMs = UNUSED_MS): Promise<void> {
    const { events } = this.#options;
    const { groups } = events;
    const topic = events.topic(this.#options.topic);
    const idle = (await groups.idle(topic)).filter(({ name, idleMs }) => isSharedGroup(name) && idleMs >= unusedMs);
    if (idle.length === 0) return;
    const used = await sharedFilters(events, topic.name, { timeoutMs: ANSWER_MS, signal: this.#end.signal });
    for (const { name, idleMs } of idle)
      if (!this.#end.signal.aborted && (!used.has(name) || idleMs > LONGEST_MS)) await groups.forget(topic, name);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#end.abort(new MeshError("MESH_E_CLOSED", "the node is closing"));
  }
}
