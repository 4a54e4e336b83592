/**
 * Says which members may write and read the topics that this node keeps. The lists `writers` and `readers` of the
 * option `keep` name types, and a member's pass proves its type.
 *
 * 1. Without a list, all members may write and read.
 * 2. The keeper's own type may always do both, because other keepers copy the topic from it.
 * 3. In an open mesh, no member proves a type. A list then lets in no other node at all.
 * 4. A node pushes its events only to keepers that may read them, as far as it knows.
 */
import { type DirectoryEntry, MeshError } from "@meshwork/protocol";
import type { EventsHost, Peer } from "../../host.js";
import type { KeptSet } from "../kept-set.js";
import { realmOf } from "../keys.js";
import type { TopicRealms } from "./realms.js";
import { TopicRefusal } from "./refusal.js";

const RIGHTS = ["writers", "readers"] as const;
type Right = (typeof RIGHTS)[number];

export interface TopicRightsOptions {
  readonly host: EventsHost;
  readonly kept: KeptSet;
  readonly realms: TopicRealms;
  /** This node uses only keepers of these types. An empty list allows all types. */
  readonly keeperTypes: readonly string[];
}

export class TopicRights {
  readonly #options: TopicRightsOptions;

  constructor(options: TopicRightsOptions) {
    this.#options = options;
  }

  /** Returns undefined if all types have the right. */
  #typesFor(key: string, right: Right): readonly string[] | undefined {
    const { kept, host } = this.#options;
    const types = kept.limitsOf(key)?.[right];
    return types && [...new Set([...types, host.self.type])];
  }

  /** Throws a `TopicRefusal` if a member lacks the right. The rights of a guest come from its link instead. */
  check(key: string, peer: Peer, right: Right): void {
    const refusal = peer.guest === undefined ? this.refusalOf(key, peer, right) : undefined;
    if (refusal !== undefined) throw new TopicRefusal(refusal);
  }

  /** Explains why a member lacks the right. Returns undefined if the member has it. */
  refusalOf(key: string, { type }: Peer, right: Right): string | undefined {
    const types = this.#typesFor(key, right);
    if (types === undefined) return undefined;
    if (!this.#options.realms.isClosed(realmOf(key)))
      return `${key} has a list of ${right}, but its mesh is open, so no node proves its type; close the mesh or leave out the list`;
    if (type !== undefined && types.includes(type)) return undefined;
    const why = type === undefined ? "the pass of this node names no type" : `this node has the type ${type}`;
    return `only nodes of ${types.length === 1 ? "type" : "the types"} ${types.join(", ")} are ${right} of ${key}, and ${why}`;
  }

  /** Whether a node with a pass for these types may have written events of the topic. */
  mayHaveWritten(key: string, types: readonly string[]): boolean {
    const writers = this.#typesFor(key, "writers");
    return writers === undefined || types.some((type) => writers.includes(type));
  }

  /**
   * Whether this node pushes its events to the keeper, and reads from it. Any member can claim to keep a topic. Only
   * keepers know the list of readers, so other nodes decide by `keeperTypes`.
   */
  mayKeep(key: string, keeper: DirectoryEntry): boolean {
    const { host, keeperTypes, realms } = this.#options;
    const readers = this.#typesFor(key, "readers");
    if (readers === undefined && keeperTypes.length === 0) return true;
    const type = realms.provenTypeOf(keeper);
    const isReader = readers === undefined || (type !== undefined && readers.includes(type));
    if (!isReader) host.report({ kind: "false-keeper", topic: key, keeper: keeper.name });
    return isReader && (keeperTypes.length === 0 || (type !== undefined && keeperTypes.includes(type)));
  }

  limitsWriters(key: string): boolean {
    return this.#typesFor(key, "writers") !== undefined;
  }

  /** In an open mesh, lists of types lock out every node. Returns the error that tells the operator so. */
  mistakeIn(mesh: string): MeshError | undefined {
    const { kept, realms } = this.#options;
    if (realms.isClosed(mesh)) return undefined;
    if (this.#options.keeperTypes.length > 0) {
      const why = `keeperTypes: ${mesh} is open, so no node proves its type, and this one uses no keeper; close the mesh or leave out the option`;
      return new MeshError("MESH_E_BAD_OPTION", why);
    }
    const key = kept.names.find((name) => RIGHTS.some((right) => kept.limitsOf(name)?.[right] !== undefined));
    const why = `keep: ${key} has writers or readers, but its mesh is open, so this node refuses all others; close the mesh or leave out the lists`;
    return key === undefined ? undefined : new MeshError("MESH_E_BAD_OPTION", why);
  }
}
