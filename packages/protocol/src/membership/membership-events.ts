/** The inputs and outputs of the membership state machine, as plain data. The machine itself is in membership.ts. */

import type { GossipInput } from "../gossip/events.js";
import type { SignedRecord } from "../wire/envelope.js";
import type { Accusation, Obituary } from "../wire/obituary.js";
import type { IndirectReply } from "../wire/probe.js";
import type { LoadClass } from "../wire/record.js";
import type { HealingTarget } from "./healing.js";
import type { DirectoryChange } from "./types.js";

export type MembershipEvent =
  /** The node has joined the mesh's gossip swarm. If the node is a member, it now publishes its first record. */
  | { readonly kind: "boot" }
  /** This node is leaving the mesh. It publishes a last record with the status `leaving`, and nothing after that. */
  | { readonly kind: "leaving" }
  /** The node's own addresses, version or status have changed. */
  | { readonly kind: "changed" }
  | { readonly kind: "load-class"; readonly loadClass: LoadClass }
  /** A new charter is in force, so some members may no longer belong to the mesh. */
  | { readonly kind: "charter" }
  /** Sets the seeds through which the node can find the mesh again if it loses all neighbours. */
  | { readonly kind: "seeds"; readonly targets: readonly HealingTarget[] }
  /** `foreign` means that the peer runs another implementation, which has no directory and answers no probes. */
  | { readonly kind: "neighbor-up"; readonly peer: string; readonly foreign?: boolean }
  | { readonly kind: "neighbor-down"; readonly peer: string }
  /** The peer has sent a ping which shows that it treats this node as its neighbour. */
  | { readonly kind: "probed"; readonly peer: string }
  | { readonly kind: "broadcast"; readonly content: Uint8Array; readonly deliveredBy: string }
  /** A peer has sent an obituary directly to this node, instead of broadcasting it. */
  | { readonly kind: "obituary"; readonly obituary: Obituary; readonly from: string }
  /**
   * A peer asks whether this node can reach a suspected member. Within `budgetMs`, the membership state machine outputs
   * a `reply` with the same `ask` number.
   */
  | {
      readonly kind: "asked";
      readonly ask: number;
      readonly from: string;
      readonly accusation: Accusation;
      readonly budgetMs: number;
    }
  /** This node asked the member `helper` whether it can reach a suspected member, and `helper` has now answered. */
  | {
      readonly kind: "answered";
      readonly helper: string;
      readonly accusation: Accusation;
      readonly reply: IndirectReply;
    }
  /**
   * The node has finished pinging a peer, as the membership state machine requested with its output `try`. `heardAgoMs`
   * is the time since the peer's last sign of life, or undefined if there was no sign of life.
   */
  | { readonly kind: "tried"; readonly ask: number; readonly heardAgoMs?: number | undefined }
  /**
   * A `dial` has succeeded. `shared` means that the peer has joined this mesh's gossip swarm. `observer` means that the
   * peer is a member of another mesh.
   */
  | { readonly kind: "contacted"; readonly peer: string; readonly shared: boolean; readonly observer?: boolean }
  | { readonly kind: "dial-failed"; readonly peer: string }
  /** A peer has sent one member's record during a directory sync. */
  | { readonly kind: "synced-record"; readonly signed: SignedRecord; readonly ageMs: number }
  /**
   * A peer has sent an obituary during a directory sync. `ageMs` is the time since the obituary took effect at that
   * peer.
   */
  | { readonly kind: "synced-obituary"; readonly obituary: Obituary; readonly from: string; readonly ageMs: number }
  /**
   * A directory sync with `peer` has ended, whichever side started it. `apart` says how much the two directories
   * differed. It is the number of members that the sync added to this node's directory, plus the number of records that
   * this node sent.
   */
  | { readonly kind: "synced"; readonly peer: string; readonly ok: boolean; readonly apart: number }
  | { readonly kind: "tick" };

export type MembershipOutput =
  | { readonly kind: "broadcast"; readonly content: Uint8Array }
  /**
   * Ping the peer. With `dial`, connect first if necessary. With `asNeighbor`, the ping tells the peer that this node
   * considers it a neighbour.
   */
  | { readonly kind: "ping"; readonly peer: string; readonly dial: boolean; readonly asNeighbor: boolean }
  /** Ask the member `helper` whether it can reach the suspect, and report the answer with the event `answered`. */
  | { readonly kind: "ask"; readonly helper: string; readonly accusation: Accusation; readonly budgetMs: number }
  /** Ping the peer until it answers or `budgetMs` has passed, then report the event `tried`. */
  | { readonly kind: "try"; readonly ask: number; readonly peer: string; readonly budgetMs: number }
  /**
   * Answer a peer that has asked whether this node can reach a suspected member. The peer's question arrived as the
   * event `asked`.
   */
  | { readonly kind: "reply"; readonly ask: number; readonly reply: IndirectReply }
  /** Send an obituary directly to this peer, instead of broadcasting it. */
  | { readonly kind: "tell"; readonly peer: string; readonly obituary: Obituary }
  /** Sync this node's directory with the peer's directory, then report the event `synced`. */
  | { readonly kind: "sync"; readonly peer: string }
  /** Connect to the target, then report the event `contacted` or `dial-failed`. */
  | { readonly kind: "dial"; readonly target: HealingTarget }
  | Extract<GossipInput, { readonly kind: "replenish" | "repair" | "contacts" }>
  /**
   * Join the gossip swarm through this peer. For `protectMs`, the peer must not be evicted from this node's neighbours.
   */
  | { readonly kind: "join"; readonly peer: string; readonly protectMs?: number }
  /**
   * Tell the gossip layer to remove the peer from this node's neighbours. If `cut` is true, also close the peer's
   * connections.
   */
  | { readonly kind: "drop"; readonly peer: string; readonly cut: boolean }
  /** Tell the gossip layer that the peer is gone (`peer-lost`). If `cut` is true, also close the peer's connections. */
  | { readonly kind: "forget"; readonly peer: string; readonly cut: boolean }
  /** A dialled peer turned out to belong to another mesh. */
  | { readonly kind: "mismatch"; readonly peer: string }
  /** Another process that started earlier uses the same identity. This process has to stop. */
  | { readonly kind: "duplicate-identity"; readonly bootNonce: string }
  /** The directory has changed. */
  | { readonly kind: "change"; readonly change: DirectoryChange };

export interface MembershipDecision {
  readonly outputs: readonly MembershipOutput[];
  /**
   * The caller must send the state machine a `tick` event at this time, unless the machine returns another time before
   * then.
   */
  readonly nextAtMs: number;
}
