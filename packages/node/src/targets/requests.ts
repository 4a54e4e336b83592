/**
 * Sends a program's requests and one-way messages. `Finder` resolves the target to a node, and `Calls` calls that node.
 * A target can match several nodes, for example by type or tag. If the chosen node fails, the request is then sent to
 * another matching node.
 */
import { isNodeId, isThenable, type MeshError } from "@meshwork/base";
import { type DirectoryEntry, parseName, toName } from "@meshwork/protocol";
import { ATTR } from "@meshwork/telemetry";
import type { Transport } from "@meshwork/transport";
import { SpanKind } from "@opentelemetry/api";
import { introduce } from "../addresses/reachable-at.js";
import type { Reply, RequestOptions, SendOptions, Target } from "../api/types.js";
import type { Directories } from "../directory/directories.js";
import type { MemberFilter } from "../directory/remote-directory.js";
import type { PeerLiveness } from "../mesh/peer-liveness.js";
import type { Call, Callee, Calls } from "../messages/calls.js";
import { deadlineOf, type TimeLimit, within } from "../timers/shared-timer.js";
import { checkTarget } from "../values/arguments.js";
import { withFailover } from "./failover.js";
import type { RemoteNode } from "./remote-answers.js";
import type { RemoteMeshes } from "./remote-meshes.js";

/**
 * Finds the node to which a call's target refers. `Finder` implements this interface for full members, and `LeafFinder`
 * implements it for leaves.
 */
export interface TargetFinder {
  find(target: Target, call: TimeLimit): Callee | Promise<Callee>;
  listed(target: Target): DirectoryEntry;
  another(target: Exclude<Target, string>, except: ReadonlySet<string>): Callee | undefined;
  /**
   * Tells the transport how to connect to `node`. A node that the method `another` has returned needs this step before
   * it can be called.
   */
  reach(node: Callee): Promise<void>;
}

export class Requests {
  readonly #mesh: string;
  readonly #calls: Calls;
  readonly #finder: TargetFinder;
  readonly #liveness: PeerLiveness;

  /** `mesh` is the node's own mesh. */
  constructor(mesh: string, calls: Calls, finder: TargetFinder, liveness: PeerLiveness) {
    this.#mesh = mesh;
    this.#calls = calls;
    this.#finder = finder;
    this.#liveness = liveness;
  }

  request(target: Target, operation: string, body: unknown, options?: RequestOptions): Promise<Reply> {
    return this.#call(SpanKind.CLIENT, target, operation, body, options, (node, call) => {
      const isSelection = typeof target === "object" && target.id === undefined;
      return isSelection ? this.#askAny(target, node, call) : this.#calls.ask(node, call);
    });
  }

  send(target: Target, operation: string, body: unknown, options?: SendOptions): Promise<void> {
    const tell = (node: Callee, call: Call) => this.#calls.tell(node, call);
    return this.#call(SpanKind.PRODUCER, target, operation, body, options, tell);
  }

  #call<T>(
    kind: SpanKind,
    target: Target,
    operation: string,
    body: unknown,
    options: RequestOptions | undefined,
    work: (node: Callee, call: Call) => Promise<T>,
  ): Promise<T> {
    const find = (call: Call) => {
      const found = this.#finder.find(target, call);
      // Avoid an extra promise if the target is already known, because it would slow every request.
      return isThenable(found) ? found.then((node) => work(node, call)) : work(found, call);
    };
    return this.#calls.traced(kind, operation, body, options, find, () => {
      checkTarget(target);
      return typeof target === "string"
        ? {}
        : { [ATTR.selector]: `${target.mesh ?? this.#mesh}.${target.type ?? "*"}` };
    });
  }

  /** Sends the request to `first`, and fails over to other nodes that match the selector. */
  #askAny(target: Exclude<Target, string>, first: Callee, call: Call): Promise<Reply> {
    return withFailover({
      first,
      signal: call.signal,
      isIdempotent: call.retry === "idempotent",
      next: (tried) => this.#finder.another(target, tried),
      liveness: this.#liveness,
      ask: async (node, signal) => {
        if (node !== first) await this.#finder.reach(node);
        return this.#calls.ask(node, { ...call, signal });
      },
    });
  }
}

const NO_ANSWER = "no answer from its mesh";

type Found = DirectoryEntry | RemoteNode;
type ReachLeaf = (name: string) => Promise<Callee | undefined> | undefined;

/**
 * Finds the node to which a call's target refers. A target is a name, an id, or a selector such as `{ type: "broker"
 * }`. A node that is in one of this node's directories is found at once. A node in any other mesh needs a search over
 * the network.
 */
export class Finder implements TargetFinder {
  readonly #directories: Directories;
  readonly #remote: RemoteMeshes;
  readonly #transport: Transport;
  readonly #reachLeaf: ReachLeaf;

  constructor(directories: Directories, remote: RemoteMeshes, transport: Transport, reachLeaf: ReachLeaf) {
    this.#reachLeaf = reachLeaf;
    this.#directories = directories;
    this.#remote = remote;
    this.#transport = transport;
  }

  /** Resolves a target to a node. If that needs a search in another mesh, the timeout and signal of `call` apply. */
  find(target: Target, call: TimeLimit): Callee | Promise<Callee> {
    const id = typeof target === "string" ? target : target?.id;
    // Fast path: look the target up as a full id, which needs no search among the names.
    const known = id === undefined ? undefined : this.#directories.byId(id);
    if (known !== undefined) return introduce(this.#transport, known);
    if (
      typeof id === "string" &&
      isNodeId(id) &&
      !this.#directories.hasDeparted(id) &&
      !this.#transport.peer(id)?.isQuiet
    )
      return within(deadlineOf(call), this.#remote.byId(id), NO_ANSWER).then(
        (found) => found ?? this.#memberOrLeaf(target, call),
      );
    const elsewhere = this.#elsewhere(target);
    if (elsewhere === undefined) return this.#memberOrLeaf(target, call);
    return within(deadlineOf(call), this.#remote.select(elsewhere.mesh, elsewhere), NO_ANSWER);
  }

  /**
   * Resolves a target to a member or a leaf. Directories do not list leaves, so an unknown name is searched for among
   * the leaves.
   */
  #memberOrLeaf(target: Target, call: TimeLimit): Callee | Promise<Callee> {
    try {
      return this.listed(target);
    } catch (error) {
      const name = typeof target === "string" ? target : target?.id;
      const isUnknown = (error as MeshError).code === "MESH_E_UNKNOWN_NAME";
      const reaching = isUnknown && name !== undefined ? this.#reachLeaf(name) : undefined;
      if (reaching === undefined) throw error;
      return within(deadlineOf(call), reaching, "no connection from the leaf").then(
        (leaf) => leaf ?? this.listed(target),
      );
    }
  }

  /** Resolves a target in this node's own directories, and passes its addresses to the transport. */
  listed(target: Target): DirectoryEntry {
    return introduce(this.#transport, this.#directories.select(target));
  }

  /**
   * Returns a node that matches `target` and is not in `except`, if there is one. Before calling that node, pass it to
   * `reach`, so that the transport can connect to it.
   */
  another(target: Exclude<Target, string>, except: ReadonlySet<string>): Found | undefined {
    const elsewhere = this.#elsewhere(target);
    if (elsewhere !== undefined) return this.#remote.another(elsewhere.mesh, elsewhere, except);
    return this.#directories.pick(target, except);
  }

  async reach(node: Found): Promise<void> {
    if ("record" in node) introduce(this.#transport, node);
    else await this.#remote.reach(node);
  }

  /**
   * Returns the filter with which to search another mesh for the target. Returns undefined if no search is needed,
   * because this node is a member or an observer of that mesh and so has its directory.
   */
  #elsewhere(target: Target): (MemberFilter & { readonly mesh: string }) | undefined {
    if (typeof target !== "string") {
      if (target?.id !== undefined || typeof target?.mesh !== "string") return undefined;
      const mesh = toName(target.mesh);
      if (this.#directories.of(mesh) !== undefined) return undefined;
      checkTarget(target);
      return { mesh, type: target.type && toName(target.type), tags: target.tags };
    }
    const name = parseName(toName(target));
    if (name === undefined || this.#directories.of(name.mesh) !== undefined) return undefined;
    return { mesh: name.mesh, type: name.type, id: name.idPrefix };
  }
}
