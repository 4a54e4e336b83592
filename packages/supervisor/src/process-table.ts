/**
 * The table of the supervisor's nodes. It also enforces the limit `maxNodes`. A node counts towards that limit while it
 * waits to be started, boots, runs, stops or restarts. There is no `await` between checking the limit and adding the
 * new nodes, so parallel calls cannot exceed the limit together.
 *
 * The supervisor owns the table. A node's entry is kept after the node has ended, so that a restart can reuse its
 * identity. At most `maxNodes` such entries are kept. The supervisor forgets the oldest entry first, and leaves that
 * node's events on disk.
 */
import { SupervisorError } from "./errors.js";
import type { NodeRun } from "./node-process.js";
import type { ManagedNode, NodeSpec, ReadyNode, StopOutcome } from "./types.js";
import { isSlot } from "./validate.js";

/**
 * The supervisor's internal, mutable record of a node. Callers outside the supervisor receive only copies of `node`.
 */
export interface Entry {
  /**
   * What the supervisor knows about the node. The fields that the node has reported, such as its name and id, are kept
   * during a restart, because its identity stays the same.
   */
  readonly node: { -readonly [Field in keyof ManagedNode]: ManagedNode[Field] };
  /** Whether the node's data directory is kept after the cluster stops, even if the directory holds no events. */
  readonly lasts: boolean;
  /** What the supervisor last asked the node to do. An exit is unexpected only if the intent is `run`. */
  intent: "run" | "restart" | "kill" | "stop";
  run: NodeRun | undefined;
  stopping: Promise<StopOutcome> | undefined;
  restarting: Promise<ReadyNode> | undefined;
}

export class ProcessTable {
  readonly #bySlot = new Map<string, Entry>();
  readonly #maxNodes: number;

  constructor(maxNodes: number) {
    this.#maxNodes = maxNodes;
  }

  /**
   * Throws MESH_E_POOL_FULL if there is no room for `count` more nodes. The caller must add the nodes before its next
   * `await`, or another call could take the room.
   */
  checkRoom(count: number): void {
    const active = this.active;
    if (active + count > this.#maxNodes) {
      throw new SupervisorError(
        "MESH_E_POOL_FULL",
        `${active} of ${this.#maxNodes} node slots are taken, and ${count} more ${count === 1 ? "is" : "are"} needed`,
      );
    }
  }

  add({
    lasts,
    ...start
  }: NodeSpec & {
    readonly slot: string;
    readonly dataDir: string;
    readonly shared: boolean;
    readonly lasts: boolean;
  }): Entry {
    const entry: Entry = {
      node: {
        ...start,
        state: "queued",
        observes: [],
        calls: [],
        restarts: 0,
        id: undefined,
        name: undefined,
        pid: undefined,
      },
      lasts,
      intent: "run",
      run: undefined,
      stopping: undefined,
      restarting: undefined,
    };
    this.#bySlot.set(start.slot, entry);
    return entry;
  }

  /**
   * Finds a node by its name or by its slot id, which the supervisor assigns to it. Two nodes can have the same name,
   * because a name contains only 24 bits of the node's public key. The second node can then be found only by its slot
   * id.
   */
  find(ref: string): Entry | undefined {
    return isSlot(ref) ? this.#bySlot.get(ref) : this.all().find(({ node }) => node.name === ref);
  }

  /** Returns false if the entry was already removed. */
  remove(entry: Entry): boolean {
    const { slot } = entry.node;
    return this.#bySlot.get(slot) === entry && this.#bySlot.delete(slot);
  }

  /**
   * If the table holds more than `maxNodes` entries of nodes that have ended, returns the oldest of these entries for
   * removal.
   */
  surplusEnded(): Entry | undefined {
    const ended = this.all().filter(hasEnded);
    return ended.length > this.#maxNodes ? ended[0] : undefined;
  }

  all(): Entry[] {
    return [...this.#bySlot.values()];
  }

  get active(): number {
    return this.all().filter((entry) => !hasEnded(entry)).length;
  }

  sizes() {
    return { nodes: this.#bySlot.size, exited: this.#bySlot.size - this.active };
  }
}

export const hasEnded = ({ node }: Entry): boolean => node.state === "exited" || node.state === "stopped";
