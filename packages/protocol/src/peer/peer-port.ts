/**
 * The I/O interface of a `MeshPeer`. It has two implementations: `packages/node` uses the real transport, and
 * `packages/simulator` uses a simulated network.
 *
 * A **lane** is a two-way stream of frames between two nodes. Each node numbers the lanes that it opens. A lane carries
 * one of the following:
 * - an indirect probe, which asks the peer to ping a third node, and its answer
 * - an obituary
 * - a sync, in which the two nodes compare their directories
 */

import type { GossipInput } from "../gossip/events.js";
import type { MembershipOptions } from "../membership/membership.js";
import type { MembershipEvent, MembershipOutput } from "../membership/membership-events.js";
import type { SignedRecord } from "../wire/envelope.js";
import type { RulesVersion } from "../wire/hello.js";
import type { ProbeFrame } from "../wire/probe.js";

export type LaneFrame =
  | { readonly kind: "probe"; readonly frame: ProbeFrame }
  /**
   * A frame of a sync, in which two neighbours compare their directories. `opens` is true if the sender starts a new
   * sync with this frame.
   */
  | { readonly kind: "sync"; readonly opens: boolean; readonly frame: Uint8Array }
  /**
   * The sender has finished its part of a sync, with or without an error. In a sync, two neighbours compare their
   * directories and exchange missing records.
   */
  | { readonly kind: "sync-end" };

/**
 * Returns the map key of a lane (a probe or sync stream). The key includes the peer, because lane numbers are unique
 * only per peer.
 */
export const laneKey = (peer: string, lane: number): string => `${peer}/${lane}`;

export interface PeerTimer {
  cancel(): void;
}

export interface PeerPort {
  now(): number;
  timer(afterMs: number, callback: () => void): PeerTimer;
  /** Schedules a call of `MeshPeer.tick` at this time, and cancels the previously scheduled call. */
  wakeAt(ms: number): void;

  isConnected(peer: string): boolean;
  /** Connects to the peer, and then calls `MeshPeer.connected` or `MeshPeer.dialFailed`. */
  dial(peer: string, addresses: readonly string[]): void;
  disconnect(peer: string): void;
  /** Sends a ping if the peer has shown no recent sign of life. If `dial` is true, connects first if necessary. */
  ping(peer: string, dial: boolean, asNeighbor: boolean): void;
  /**
   * Whether the peer has shown a sign of life since the time `ms`. QUIC acknowledgements count too, although the
   * `MeshPeer` is not notified when they arrive.
   */
  wasHeardSince(peer: string, ms: number): boolean;
  /**
   * Returns what the peer announced when it connected. `shared` means that the peer has joined this mesh's gossip
   * swarm. `observer` means that the peer is a member of another mesh.
   */
  contact(peer: string): { readonly shared: boolean; readonly observer: boolean };

  newLane(peer: string): number;
  /** Opens a lane (a probe or sync stream) and sends its first frame. Connects first if necessary. */
  open(peer: string, lane: number, frame: LaneFrame): void;
  /** Sends a further frame on an open stream. Does nothing if the stream has ended. */
  answer(peer: string, lane: number, frame: LaneFrame): void;
  endLane(peer: string, lane: number): void;

  /** Passes an input to the gossip state machine of this mesh. */
  gossip(input: GossipInput): void;
}

/** The reports that a `MeshPeer` passes to its owner. The `MeshPeer` does not act on them itself. */
export type PeerReport =
  | Extract<MembershipOutput, { kind: "mismatch" | "duplicate-identity" | "change" }>
  /**
   * This node has compared its directory with a neighbour's. `entries` is the number of members that were new to this
   * node.
   */
  | { readonly kind: "synced"; readonly entries: number; readonly durationMs: number };

export interface MeshPeerOptions {
  readonly membership: MembershipOptions;
  readonly port: PeerPort;
  readonly report: (report: PeerReport) => void;
  /**
   * Returns the serial (version number) of the charter that this node holds, if the mesh has an authority.
   * `onCharterSerial` is called with the serial that another member reports.
   */
  readonly charterSerial: () => number | undefined;
  readonly onCharterSerial: (serial: number) => void;
  /**
   * Returns the serials (version numbers) of the documents about links that this node holds: its mesh's list of links,
   * and the charter of each linked mesh. See `MeshLinks.serials`. `onLinkSerials` is called with the serials that
   * another member reports.
   */
  readonly linkSerials: () => readonly number[] | undefined;
  readonly onLinkSerials: (serials: readonly number[], peer: string) => void;
  /**
   * Returns the version of the rules and revocations that this node has. `onRulesVersion` is called with the version
   * that another member reports.
   */
  readonly rulesVersion?: () => RulesVersion | undefined;
  readonly onRulesVersion?: (version: RulesVersion, peer: string) => void;
  /**
   * When this node receives missing records from a neighbour's directory, it applies at most this many before it yields
   * to the event loop. Default: all.
   */
  readonly maxAtOnce?: number;
  /**
   * Returns an equal record that is already in memory, if there is one. Simulations use this hook to save memory by
   * sharing records between nodes.
   */
  readonly same?: (signed: SignedRecord) => SignedRecord;
  /**
   * A simulation uses these hooks to inspect each event and output before it is processed. If a hook returns false,
   * that event or output is dropped.
   */
  readonly onEvent?: (event: MembershipEvent) => boolean;
  readonly onOutput?: (output: MembershipOutput) => boolean;
}
