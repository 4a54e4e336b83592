/**
 * Divides a topic's size limit (`bytes`) between the topic and its companions. The companions together may use up to
 * half of the limit, and the main topic may use whatever they leave. A companion that the operator has listed in the
 * option `keep` has its own limits instead.
 *
 * `Topics` owns this class, which has at most one entry for each topic that is open on this node.
 */

import type { Log } from "@meshwork/log";
import { classifyName } from "@meshwork/protocol";
import type { TopicRules } from "../access/topic-rules.js";
import type { KeptSet } from "../kept-set.js";

const COMPANIONS_PART = 0.5;

export class FamilyBytes {
  readonly #kept: KeptSet;
  readonly #rules: TopicRules;
  /** The logs of the open companion topics, keyed by their main topic and then by the companion topic. */
  readonly #logs = new Map<string, Map<string, Log>>();

  constructor(kept: KeptSet, rules: TopicRules) {
    this.#kept = kept;
    this.#rules = rules;
  }

  /**
   * Returns the main topic whose size limit (`bytes`) this companion topic shares. Returns undefined if the topic
   * shares no other topic's limit.
   */
  sharedOwnerOf(key: string): string | undefined {
    const owner = this.#rules.rootOf(key);
    if (owner === key || this.#kept.limitsOf(owner)?.bytes === undefined) return undefined;
    // A companion topic that is listed in the option `keep` normally has its own limits. A compacted companion shares
    // the main topic's limit even if it is listed. MQTT hubs list their compacted companions automatically, so such an
    // entry does not show that the operator wants separate limits.
    return this.hasShares(key) || !this.#kept.names.includes(key) ? owner : undefined;
  }

  /**
   * Whether a companion topic has a quota for each writer. That is the case if it is compacted. The exception is a
   * compacted topic with a name like `jobs.import.failed`. It only looks like a dead-letter topic, and is really an
   * ordinary topic.
   */
  hasShares(key: string): boolean {
    return classifyName(key).kind !== "dead-letters" && this.#kept.limitsOf(key)?.compact === true;
  }

  /** Counts a companion topic's log against its main topic's size limit, until the returned function is called. */
  add(key: string, log: Log): () => void {
    const owner = this.sharedOwnerOf(key);
    if (owner === undefined) return () => {};
    const logs = this.#logs.get(owner) ?? new Map<string, Log>();
    this.#logs.set(owner, logs.set(key, log));
    return () => {
      if (logs.get(key) === log && logs.delete(key) && logs.size === 0) this.#logs.delete(owner);
    };
  }

  #bytesBeside(owner: string, except?: string): number {
    let sum = 0;
    for (const [key, log] of this.#logs.get(owner) ?? []) if (key !== except) sum += log.bytes;
    return sum;
  }

  /**
   * A main topic and its companion topics share one size limit, `bytes`. Returns how much of that limit the topic `key`
   * may use now.
   */
  limitOf(key: string, bytes: number): number {
    if (this.#logs.size === 0) return bytes;
    const owner = this.sharedOwnerOf(key);
    if (owner === undefined) return bytes - Math.min(this.#bytesBeside(key), COMPANIONS_PART * bytes);
    // Divide the companions' space equally among them, and guarantee each companion at least its part. Otherwise one
    // large companion could force the others to delete their history.
    const fair = (COMPANIONS_PART * bytes) / (this.#logs.get(owner)?.size ?? 1);
    return Math.max(fair, COMPANIONS_PART * bytes - this.#bytesBeside(owner, key));
  }

  /**
   * Whether a companion topic may grow by `arrivingBytes`. Retention alone cannot keep a topic's companions within
   * their shared size limit, because it never deletes a companion's newest file, and there can be many companions. This
   * check does not count compacted companions, because a quota for each writer limits their size.
   */
  hasRoom(key: string, arrivingBytes: number): boolean {
    const owner = this.sharedOwnerOf(key);
    if (owner === undefined) return true;
    let bytes = arrivingBytes;
    for (const [other, log] of this.#logs.get(owner) ?? [])
      if (other !== key && !this.#kept.limitsOf(other)?.compact) bytes += log.bytes;
    return bytes < this.#kept.limitsOf(owner)!.bytes!;
  }
}
