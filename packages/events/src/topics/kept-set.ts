/** The topics that this node keeps, with their limits. */
import type { LogOptions } from "@meshwork/log";
import { isGroupsTopic, isSitesTopic, ownerOfTopic, patternOf } from "@meshwork/protocol";
import type { KeepLimits } from "../api/types.js";

const ROSTER_LIMITS: KeepLimits = {
  compact: true,
  days: undefined,
  bytes: undefined,
  whenFull: undefined,
  archive: undefined,
};

/**
 * The option `keep` can list a topic's name, `*` for all topics of this mesh, or `@acme/*` for all topics of a linked
 * mesh.
 */
export class KeptSet {
  readonly #kept: ReadonlyMap<string, KeepLimits>;

  readonly #ownerOf: (key: string) => string | undefined;

  /** `ownerOf` returns the topic that owns a companion, including the companions of MQTT hubs. */
  constructor(mesh: string, kept: ReadonlyMap<string, KeepLimits>, ownerOf: (key: string) => string | undefined) {
    this.#ownerOf = ownerOf;
    this.#kept = new Map([...kept].map(([name, limits]) => [`${mesh}/${name}`, limits]));
  }

  /** Returns undefined if this node does not keep the topic. */
  limitsOf(key: string): KeepLimits | undefined {
    const limits = this.#listedLimitsOf(key);
    // The roster is only compacted. It ignores the retention limits of the pattern `*`, which are meant for application
    // topics.
    if (limits !== undefined && isSitesTopic(key)) return { ...this.#kept.get(key), ...ROSTER_LIMITS };
    // An MQTT hub adds its companion topics to `keep` explicitly, but they still inherit `writers` and `readers` from
    // the main topic.
    const owner = limits !== undefined && ownerOfTopic(key) === undefined ? this.#ownerOf(key) : undefined;
    if (owner === undefined) return limits;
    const { writers, readers } = this.limitsOf(owner) ?? {};
    return { ...limits, writers: limits?.writers ?? writers, readers: limits?.readers ?? readers };
  }

  #listedLimitsOf(key: string): KeepLimits | undefined {
    const own = this.#kept.get(key);
    const owner = own === undefined ? ownerOfTopic(key) : undefined;
    const ofOwner = owner === undefined ? undefined : this.limitsOf(owner);
    if (ofOwner === undefined) return own ?? this.#kept.get(patternOf(key));
    // A dead-letter topic inherits the limits of its main topic, except for compaction.
    if (!isGroupsTopic(key)) return { ...ofOwner, compact: undefined };
    // Group records are compacted, because only the newest record of each group matters. Readers may write here,
    // because named readers store their own cursors.
    return { compact: true, writers: ofOwner.readers, readers: ofOwner.readers };
  }

  has(key: string): boolean {
    return this.limitsOf(key) !== undefined;
  }

  /**
   * Returns the log option `keeps`: whether this node stores all events of a topic, or only those within its limits.
   * Returns undefined if it does not keep the topic.
   */
  wantedOf(key: string): LogOptions["keeps"] {
    const limits = this.limitsOf(key);
    if (limits === undefined) return undefined;
    if (limits.archive) return "within limits";
    const { bytes, days, compact, whenFull } = limits;
    return (bytes ?? days) === undefined && !compact && whenFull !== "delete" ? "everything" : "within limits";
  }

  /** The keys and patterns that the operator has listed. */
  get names(): readonly string[] {
    return [...this.#kept.keys()];
  }

  /** Like `names`, but without patterns. */
  get named(): string[] {
    return this.names.filter((key) => !key.endsWith("/*"));
  }
}

/** Whether a node that keeps `name`, which is a key or a pattern, keeps the topic with this key. */
export function covers(name: string, key: string): boolean {
  const owner = ownerOfTopic(key);
  return key === name || patternOf(key) === name || (owner !== undefined && covers(name, owner));
}
