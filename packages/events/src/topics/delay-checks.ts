/**
 * Refuses a delayed event that the mesh would not hold back: a keeper of an earlier version would run it at once, and a
 * rule may delete it before it is due. If such a keeper appears later, or gets a delayed event from this node, the
 * node warns.
 *
 * `Topics` owns this class. It remembers the last `MAX_TOPICS` topics in which this node has seen delayed events.
 */
import { MeshError, setNewest } from "@meshwork/base";
import { type Batch, labelledEventsOf } from "@meshwork/log";
import { decodeEvent } from "@meshwork/protocol";
import type { EventsHost } from "../host.js";
import { isPlausible } from "../time/mesh-clock.js";
import type { TopicRules } from "./access/topic-rules.js";
import type { Keepers } from "./keepers.js";
import { DAY_MS } from "./storage/retention.js";

const MAX_TOPICS = 1_000;

interface DelayChecksOptions {
  readonly host: EventsHost;
  readonly rules: TopicRules;
  readonly keepers: Keepers;
  /** Whether a group may get a new event of the topic before this node can correct the event's times. */
  readonly isReadAtOnce: (key: string) => boolean;
}

export class DelayChecks {
  readonly #options: DelayChecksOptions;
  /** Maps each topic to the names of its keepers that would run delayed events at once. Normally there are none. */
  readonly #earlierKeepers = new Map<string, string>();

  constructor(options: DelayChecksOptions) {
    this.#options = options;
  }

  /** Throws if an event that is due at `notBeforeMs` must not be appended to the topic. */
  check(key: string, notBeforeMs: number | undefined): void {
    if (notBeforeMs === undefined) return;
    if (!isPlausible(notBeforeMs) && this.#options.isReadAtOnce(key))
      throw new MeshError("MESH_E_BAD_OPTION", "delayMs needs the time of day, and this machine's clock is not set", {
        hint: "set the clock, or pass notBefore",
      });
    const days = this.exceededDays(key, notBeforeMs);
    if (days !== undefined) {
      const why = `the rule for ${key} deletes events after ${days} days, and this event would not be due by then`;
      throw new MeshError("MESH_E_REFUSED", why, { hint: "use a shorter delay, or a topic that is kept longer" });
    }
    this.checkKeepers(key);
  }

  /** Returns the `days` of the topic's rule if they end before `notBeforeMs`. */
  exceededDays(key: string, notBeforeMs: number): number | undefined {
    const { host, rules } = this.#options;
    const days = rules.of(key)?.days;
    return days !== undefined && notBeforeMs - host.clock.wallMs() >= days * DAY_MS ? days : undefined;
  }

  /** Throws if a keeper of the topic would run a delayed event at once. */
  checkKeepers(key: string): void {
    const names = this.#earlierKeepers.get(key) ?? this.#update(key);
    if (names !== "") throw ignoredBy(names, key);
  }

  /** Warns now and later if the topic has a keeper of an earlier version. Call this when a group holds events back. */
  watch(key: string): void {
    const names = this.#update(key);
    const lasts = () => this.#update(key) !== "";
    if (names !== "")
      this.#options.host.report({ kind: "keeper-ignores-delays", topic: key, error: ignoredBy(names, key) }, lasts);
  }

  /**
   * Warns if these batches bring an event that is not due yet to a keeper of an earlier version. The event's writer may
   * not have seen that keeper, and may have restarted since.
   */
  onSend(key: string, keeper: string, batches: readonly Batch[]): void {
    const { members, clock } = this.#options.host;
    // A keeper can copy a topic before this node knows that it leads groups. `watch` then warns later.
    if (members.byId(keeper)?.record.holdsDelays) return;
    const nowMs = clock.wallMs();
    const isDelayed = (event: Uint8Array) => (decodeEvent(event).notBeforeMs ?? 0) > nowMs;
    if (batches.some((batch) => labelledEventsOf(batch).some(isDelayed))) this.watch(key);
  }

  keepersChanged(): void {
    for (const key of [...this.#earlierKeepers.keys()]) this.watch(key);
  }

  #update(key: string): string {
    const earlier = this.#options.keepers.leadersOf(key).filter(({ holdsDelays }) => !holdsDelays);
    const names = earlier.map(({ id, name = id }) => name).join(", ");
    setNewest(this.#earlierKeepers, key, names, MAX_TOPICS);
    return names;
  }
}

const ignoredBy = (keepers: string, key: string): MeshError =>
  new MeshError(
    "MESH_E_REFUSED",
    `an earlier version of meshwork keeps ${key} at ${keepers}, and would run delayed jobs too early`,
    {
      hint: "upgrade all keepers of the topic",
    },
  );
