/**
 * Runs a node's membership state machine for one mesh. It carries out the actions that the machine requests: syncing
 * directories, pinging a peer, and asking other members to probe a peer. All I/O goes through a `PeerPort`, so real and
 * simulated nodes run the same code.
 *
 * A node's membership driver (membership-driver.ts) owns one `MeshPeer` for each mesh that the node joins or observes,
 * and must call `stop`. Each component of a `MeshPeer` limits its own memory.
 */
import type { Directory } from "../membership/directory.js";
import { Membership } from "../membership/membership.js";
import type { MembershipEvent, MembershipOutput } from "../membership/membership-events.js";
import type { LaneFrame, MeshPeerOptions, PeerPort } from "./peer-port.js";
import { ProbeLanes } from "./probe-lanes.js";
import { Reach } from "./reach.js";
import { SyncLanes } from "./sync-lanes.js";

export class MeshPeer {
  readonly machine: Membership;
  readonly #options: MeshPeerOptions;
  readonly #port: PeerPort;
  readonly #sync: SyncLanes;
  readonly #probes: ProbeLanes;
  readonly #reach: Reach;
  /** The peers that this node is dialling in order to reconnect the mesh after a network partition. */
  readonly #dialling = new Set<string>();
  #isStopped = false;

  constructor(options: MeshPeerOptions) {
    const { port } = options;
    this.#options = options;
    this.#port = port;
    this.machine = new Membership(options.membership);
    this.#sync = new SyncLanes(options, this.machine.directory, (event) => this.tell(event));
    this.#probes = new ProbeLanes(port, (event) => void this.tell(event));
    this.#reach = new Reach(port);
  }

  get directory(): Directory {
    return this.machine.directory;
  }

  sizes(): Record<string, number> {
    return { ...this.machine.sizes(), ...this.#sync.sizes(), ...this.#probes.sizes(), tries: this.#reach.size };
  }

  /**
   * Passes an event to the membership state machine, and carries out the actions that the machine outputs. Returns
   * those outputs.
   */
  tell(event: MembershipEvent): readonly MembershipOutput[] {
    const { onEvent, onOutput } = this.#options;
    if (this.#isStopped || onEvent?.(event) === false) return [];
    const { outputs, nextAtMs } = this.machine.handle(event, this.#port.now());
    this.#port.wakeAt(nextAtMs);
    for (const output of outputs) if (onOutput?.(output) !== false) this.#carryOut(output);
    return outputs;
  }

  tick(): void {
    this.tell({ kind: "tick" });
  }

  stop(): void {
    this.#isStopped = true;
    this.#sync.stop();
    this.#probes.stop();
    this.#reach.stop();
  }

  /** Call this when anything has arrived from the peer. */
  heard(peer: string): void {
    this.#reach.heard(peer);
  }

  onFrame(from: string, lane: number, frame: LaneFrame): void {
    if (frame.kind === "sync") this.#sync.onFrame(from, lane, frame.frame, frame.opens);
    else if (frame.kind === "sync-end") this.#sync.onPeerEnd(from, lane);
    else this.#probes.onFrame(from, lane, frame.frame);
  }

  /**
   * Call this when a probe or sync stream (a lane) has ended before its work was done. The connection may still be
   * open.
   */
  laneLost(peer: string, lane: number): void {
    this.#sync.laneLost(peer, lane);
    this.#probes.laneLost(peer, lane);
  }

  connected(peer: string): void {
    this.#sync.onConnected(peer);
    if (this.#dialling.delete(peer)) this.#contacted(peer);
  }

  dialFailed(peer: string): void {
    this.#sync.onDialFailed(peer);
    this.#probes.peerLost(peer);
    if (this.#dialling.delete(peer)) this.tell({ kind: "dial-failed", peer });
  }

  /**
   * Ends all syncs and indirect probes with a peer. Call this when no connection to the peer is left, or the peer has
   * restarted.
   */
  peerLost(peer: string): void {
    this.#sync.peerLost(peer);
    this.#probes.peerLost(peer);
  }

  #carryOut(output: MembershipOutput): void {
    const port = this.#port;
    switch (output.kind) {
      case "broadcast":
        port.gossip({ kind: "broadcast", content: output.content, scope: "swarm" });
        break;
      case "ping":
        port.ping(output.peer, output.dial, output.asNeighbor);
        break;
      case "ask":
        this.#probes.ask(output.helper, output.accusation, output.budgetMs);
        break;
      case "try": {
        const { ask, peer, budgetMs } = output;
        this.#reach.try(peer, budgetMs, (heardAgoMs) => this.tell({ kind: "tried", ask, heardAgoMs }));
        break;
      }
      case "reply":
        this.#probes.reply(output.ask, output.reply);
        break;
      case "tell":
        this.#probes.tell(output.peer, output.obituary);
        break;
      case "sync":
        this.#sync.initiate(output.peer);
        break;
      case "dial":
        this.#dial(output.target.id, output.target.addresses);
        break;
      case "join":
        port.gossip({ kind: "join", peers: [output.peer], protectMs: output.protectMs });
        break;
      case "contacts":
      case "replenish":
      case "repair":
        port.gossip(output);
        break;
      case "drop":
        port.gossip({ kind: "drop", peer: output.peer });
        if (output.cut) port.disconnect(output.peer);
        break;
      case "forget":
        port.gossip({ kind: "peer-lost", peer: output.peer });
        if (output.cut) port.disconnect(output.peer);
        break;
      case "mismatch":
      case "duplicate-identity":
      case "change":
        this.#options.report(output);
        break;
      default:
        output satisfies never;
    }
  }

  #dial(peer: string, addresses: readonly string[]): void {
    if (this.#port.isConnected(peer)) {
      this.#contacted(peer);
      return;
    }
    this.#dialling.add(peer);
    this.#port.dial(peer, addresses);
  }

  #contacted(peer: string): void {
    this.tell({ kind: "contacted", peer, ...this.#port.contact(peer) });
  }
}
