/** The topics that this node keeps, with their limits. */
import type { LogOptions } from "@meshwork/log";
import { classifyName, isLocalTopic, keptWith, patternOf } from "@meshwork/protocol";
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
  readonly #localLimitsOf: (key: string) => KeepLimits | undefined;

  /**
   * `ownerOf` takes a companion topic, and returns the main topic to which it belongs. It also works for the companion
   * topics of MQTT hubs.
   */
  constructor(
    mesh: string,
    kept: ReadonlyMap<string, KeepLimits>,
    ownerOf: (key: string) => string | undefined,
    localLimitsOf: (key: string) => KeepLimits | undefined,
  ) {
    this.#localLimitsOf = localLimitsOf;
    this.#ownerOf = ownerOf;
    this.#kept = new Map([...kept].map(([name, limits]) => [`${mesh}/${name}`, limits]));
  }

  /** Returns undefined if this node does not keep the topic. */
  limitsOf(key: string): KeepLimits | undefined {
    const limits = this.#listedLimitsOf(key);
    // The topic that stores the roster is compacted. It does not inherit the retention limits of the pattern `*`, which
    // are meant for application topics.
    if (limits !== undefined && classifyName(key).kind === "roster")
      return { ...this.#kept.get(key), ...ROSTER_LIMITS };
    // An MQTT hub adds its companion topics to `keep` explicitly, but they still inherit `writers` and `readers` from
    // the main topic.
    const owner = limits !== undefined && keptWith(key) === undefined ? this.#ownerOf(key) : undefined;
    if (owner === undefined) return limits;
    const { writers, readers } = this.limitsOf(owner) ?? {};
    return { ...limits, writers: limits?.writers ?? writers, readers: limits?.readers ?? readers };
  }

  #listedLimitsOf(key: string): KeepLimits | undefined {
    const isLocal = isLocalTopic(key);
    const own = isLocal ? this.#localLimitsOf(key) : this.#kept.get(key);
    const owner = own === undefined ? keptWith(key) : undefined;
    const ofOwner = owner === undefined ? undefined : this.limitsOf(owner);
    if (ofOwner === undefined) return own ?? (isLocal ? undefined : this.#kept.get(patternOf(key)));
    // A dead-letter topic inherits the limits of its main topic, except for compaction.
    if (classifyName(key).kind !== "progress") return { ...ofOwner, compact: undefined };
    // This companion topic stores the progress of groups. It is compacted, because only the newest record of each group
    // matters. The main topic's readers may write to it, because named readers store their own cursors there.
    return { compact: true, writers: ofOwner.readers, readers: ofOwner.readers };
  }

  has(key: string): boolean {
    return this.limitsOf(key) !== undefined;
  }

  /**
   * Returns the value for the log's option `keeps`. The value says whether this node stores all events of the topic, or
   * only the events within the topic's limits. Returns undefined if this node does not keep the topic.
   */
  wantedOf(key: string): LogOptions["keeps"] {
    const limits = this.limitsOf(key);
    if (limits === undefined) return undefined;
    if (limits.archive) return "within limits";
    const { bytes, days, compact, whenFull } = limits;
    return (bytes ?? days) === undefined && !compact && whenFull !== "delete" ? "everything" : "within limits";
  }

  /** The topics and patterns that the option `keep` lists, each with the prefix `<mesh>/`. */
  get names(): readonly string[] {
    return [...this.#kept.keys()];
  }

  /** The topics that the option `keep` lists by name, each as `<mesh>/<topic>`. Patterns such as `*` are left out. */
  get named(): string[] {
    return this.names.filter((key) => !key.endsWith("/*"));
  }
}

/**
 * Whether `name`, an entry of a node's option `keep`, makes the node keep the topic `key`. The entry is one topic, such
 * as `shop/sales`, or a pattern, such as `shop/*`.
 */
export function covers(name: string, key: string): boolean {
  const owner = keptWith(key);
  return key === name || patternOf(key) === name || (owner !== undefined && covers(name, owner));
}
