/**
 * What a `MeshPeer` needs from its surroundings. `packages/node` implements it on the transport, `packages/simulator` on a simulated
 * network. Nothing else drives a peer.
 *
 * A **lane** is a stream of frames in both directions: one question and its answer, one notice, or one sync. Either end numbers the
 * lanes that it opens.
 */

import type { GossipInput } from "../gossip/events.js";
import type { MembershipOptions } from "../membership/membership.js";
import type { MembershipEvent, MembershipOutput } from "../membership/membership-events.js";
import type { SignedRecord } from "../wire/envelope.js";
import type { RulesVersion } from "../wire/hello.js";
import type { ProbeFrame } from "../wire/probe.js";

export type LaneFrame =
  | { readonly kind: "probe"; readonly frame: ProbeFrame }
  /** `opens`: the first frame of a sync that the sender starts. */
  | { readonly kind: "sync"; readonly opens: boolean; readonly frame: Uint8Array }
  /** The sender has finished its half of the sync, with or without an error. */
  | { readonly kind: "sync-end" };

/** Identifies a lane. Its number is unique only among the lanes with the same peer. */
export const laneKey = (peer: string, lane: number): string => `${peer}/${lane}`;

export interface PeerTimer {
  cancel(): void;
}

export interface PeerPort {
  now(): number;
  timer(afterMs: number, callback: () => void): PeerTimer;
  /** Calls `MeshPeer.tick` at this time. Replaces the last order. */
  wakeAt(ms: number): void;

  isConnected(peer: string): boolean;
  /** Connects to the peer. `connected` or `dialFailed` follows. */
  dial(peer: string, addresses: readonly string[]): void;
  disconnect(peer: string): void;
  /** Sends a ping if the peer gave no sign of life lately. `dial`: connects first if necessary. */
  ping(peer: string, dial: boolean, asNeighbor: boolean): void;
  /** Whether the peer gave a sign of life after this time that `heard` does not report. */
  wasHeardSince(peer: string, ms: number): boolean;
  /** What the peer is to this mesh, according to its hello. */
  contact(peer: string): { readonly shared: boolean; readonly observer: boolean };

  newLane(peer: string): number;
  /** Sends the first frame of a lane. Connects first if necessary. */
  open(peer: string, lane: number, frame: LaneFrame): void;
  /** Sends another frame. Does nothing if the lane has ended. */
  answer(peer: string, lane: number, frame: LaneFrame): void;
  endLane(peer: string, lane: number): void;

  /** Hands an input to the gossip of this mesh's topic. */
  gossip(input: GossipInput): void;
}

/** What the node's owner hears of. The peer itself does nothing about it. */
export type PeerReport =
  | Extract<MembershipOutput, { kind: "mismatch" | "duplicate-identity" | "change" }>
  /** A sync brought `entries` new members. */
  | { readonly kind: "synced"; readonly entries: number; readonly durationMs: number };

export interface MeshPeerOptions {
  readonly membership: MembershipOptions;
  readonly port: PeerPort;
  readonly report: (report: PeerReport) => void;
  /** The serial of the mesh's charter, if it has an authority, and what to do with that of another member. */
  readonly charterSerial: () => number | undefined;
  readonly onCharterSerial: (serial: number) => void;
  /** The same for its links (`MeshLinks.serials`). */
  readonly linkSerials: () => readonly number[] | undefined;
  readonly onLinkSerials: (serials: readonly number[], peer: string) => void;
  /** The same for its rules and revocations. */
  readonly rulesVersion?: () => RulesVersion | undefined;
  readonly onRulesVersion?: (version: RulesVersion, peer: string) => void;
  /** Records of a sync that are applied at once. Default: all. */
  readonly maxAtOnce?: number;
  /** Replaces a record by an equal one that already exists, to save memory in simulations. */
  readonly same?: (signed: SignedRecord) => SignedRecord;
  /** Sees every event and output first, for simulations. Returns false to suppress it. */
  readonly onEvent?: (event: MembershipEvent) => boolean;
  readonly onOutput?: (output: MembershipOutput) => boolean;
}
