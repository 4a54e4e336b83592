/** The callbacks through which the simulated network notifies a host's program, and the traffic counters of a host. */
import type { Gate } from "./hello-exchange.js";

/**
 * Why a connection was lost. With `closed`, the other end closed it. With `reset`, the other end had already lost it.
 * With `timeout`, the peer was silent for the idle timeout.
 */
export type LossReason = "closed" | "reset" | "timeout";

/** The program that runs on a host. Peers are identified by host index. */
export interface Program {
  /** Checks each peer before a connection to it becomes usable. Without a gate, the program admits every peer. */
  readonly gate?: Gate | undefined;
  onFrame(from: number, lane: number, payload: unknown): void;
  onDatagram(from: number, payload: unknown): void;
  /** A connection is ready. `life` changes when the peer's process restarts. */
  onConnected(peer: number, life: number): void;
  /** No connection to the peer is left. */
  onLost(peer: number, why: LossReason): void;
  onDialFailed(peer: number): void;
  /** Whether the program still needs the connection. */
  holds(peer: number): boolean;
}

/** Counts the frames and application bytes that one host has transferred since the start of the run. */
export interface Traffic {
  sentFrames: number;
  sentBytes: number;
  receivedBytes: number;
}
