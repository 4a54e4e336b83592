/**
 * Divides a topic's limit `bytes` between the topic and its companions. The companions together may use up to half of
 * the limit, and the main topic may use whatever they leave. A companion that the operator has listed in `keep` has its
 * own limits instead.
 *
 * `Topics` owns this class, which has at most one entry for each open replica.
 */

import type { Log } from "@meshwork/log";
import { groupOfFailed } from "@meshwork/protocol";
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

  /** Returns the topic whose `bytes` this companion shares, or undefined. */
  sharedOwnerOf(key: string): string | undefined {
    const owner = this.#rules.rootOf(key);
    if (owner === key || this.#kept.limitsOf(owner)?.bytes === undefined) return undefined;
    // A compacted companion shares the limit even if `keep` lists it, because MQTT hubs add their companions to `keep`
    // themselves.
    return this.hasShares(key) || !this.#kept.names.includes(key) ? owner : undefined;
  }

  /**
   * Whether a companion holds compacted records, with a quota for each writer. A compacted topic with a name like
   * `jobs.import.failed` is an ordinary topic.
   */
  hasShares(key: string): boolean {
    return groupOfFailed(key) === undefined && this.#kept.limitsOf(key)?.compact === true;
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
   * Returns the part of `bytes` that a topic may fill now. For a companion topic, `bytes` is the limit of its main
   * topic.
   */
  limitOf(key: string, bytes: number): number {
    if (this.#logs.size === 0) return bytes;
    const owner = this.sharedOwnerOf(key);
    if (owner === undefined) return bytes - Math.min(this.#bytesBeside(key), COMPANIONS_PART * bytes);
    // Each companion may keep at least an equal part, so that one large companion cannot push out the history of the
    // others.
    const fair = (COMPANIONS_PART * bytes) / (this.#logs.get(owner)?.size ?? 1);
    return Math.max(fair, COMPANIONS_PART * bytes - this.#bytesBeside(owner, key));
  }

  /**
   * Whether a companion topic may grow by `arrivingBytes`. Deleting old events does not always keep the companions
   * within their limit. A log never deletes its newest file, and there can be many logs. Compacted companions are not
   * counted, because they have a quota for each writer.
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
