/**
 * Shares buffer space among the long frames that all peers are sending. A frame reserves space for its whole length
 * before it is read, so every frame that has begun can also be completed. Frames without space wait, and QUIC's flow
 * control holds them back.
 *
 * 1. Free space goes to the peer that holds the least. A linked mesh counts as one peer.
 * 2. All linked meshes together get at most half of the space, because they may have many slow nodes.
 * 3. If a frame takes longer than `frameMs` while other frames wait, it loses its space, and its stream is ended.
 *
 * `Transport` owns this object. A frame is removed when it is complete, or when its stream or connection ends.
 */

import { LINKED_MESH_SHARES } from "@meshwork/base";
import { type Clock, Deferred, type TimerHandle } from "../clock.js";

/** Identifies the peer's connection. */
export interface FrameOwner {
  /** Set if the peer is a node of a linked mesh. */
  readonly linkedMesh?: string | undefined;
}

interface Frame {
  readonly owner: FrameOwner;
  readonly bytes: number;
  readonly begin: () => void;
  readonly giveUp: () => void;
  sinceMs: number;
}

export class FrameRoom {
  readonly #clock: Clock;
  readonly #totalBytes: number;
  readonly #frameMs: number;
  readonly #begun = new Set<Frame>();
  readonly #waiting = new Set<Frame>();
  #timer: TimerHandle | undefined;

  constructor(clock: Clock, totalBytes: number, frameMs: number) {
    this.#clock = clock;
    this.#totalBytes = totalBytes;
    this.#frameMs = frameMs;
  }

  /** Resolves when the frame may be read. The result is a function that releases the frame's space. */
  async enter(owner: FrameOwner, frameBytes: number, giveUp: () => void): Promise<() => void> {
    const begun = new Deferred();
    const bytes = Math.min(frameBytes, this.#totalBytes);
    const frame: Frame = { owner, bytes, begin: begun.resolve, giveUp, sinceMs: 0 };
    this.#waiting.add(frame);
    this.#admit();
    await begun.promise;
    return () => {
      if (this.#begun.delete(frame)) this.#admit();
    };
  }

  /** Call this when a connection has ended. It wakes the connection's waiting streams, so that they notice the end. */
  leave(owner: FrameOwner): void {
    for (const frame of this.#waiting) {
      if (frame.owner !== owner) continue;
      this.#waiting.delete(frame);
      frame.begin();
    }
  }

  #admit(): void {
    while (this.#waiting.size > 0) {
      const held = new Map<FrameOwner | string, number>();
      const heldFor = ({ owner }: Frame) => held.get(owner.linkedMesh ?? owner) ?? 0;
      let usedBytes = 0;
      let guestBytes = 0;
      for (const frame of this.#begun) {
        held.set(frame.owner.linkedMesh ?? frame.owner, heldFor(frame) + frame.bytes);
        usedBytes += frame.bytes;
        if (frame.owner.linkedMesh !== undefined) guestBytes += frame.bytes;
      }
      let next: Frame | undefined;
      for (const frame of this.#waiting) {
        const isGuest = frame.owner.linkedMesh !== undefined;
        // The frames of all linked meshes together get only a part of the buffer space. But while no linked mesh has a
        // frame in progress, one frame is admitted even if it is larger than that part. Otherwise such a frame could
        // never be read.
        if (isGuest && guestBytes > 0 && guestBytes + frame.bytes > this.#totalBytes * LINKED_MESH_SHARES.all) continue;
        if (next === undefined || heldFor(frame) < heldFor(next)) next = frame;
      }
      if (next === undefined || usedBytes + next.bytes > this.#totalBytes) break;
      this.#waiting.delete(next);
      next.sinceMs = this.#clock.now();
      this.#begun.add(next);
      next.begin();
    }
    this.#watch();
  }

  /**
   * If frames are waiting for buffer space, sets a timer for the deadline of the oldest frame in progress. That frame
   * is the first in `#begun`.
   */
  #watch(): void {
    const [oldest] = this.#begun;
    if (this.#timer !== undefined || this.#waiting.size === 0 || oldest === undefined) return;
    const leftMs = oldest.sinceMs + this.#frameMs - this.#clock.now();
    this.#timer = this.#clock.setTimer(() => this.#endOverdue(), Math.max(1, leftMs));
  }

  #endOverdue(): void {
    this.#timer = undefined;
    const [oldest] = this.#begun;
    const isOverdue = oldest !== undefined && this.#clock.now() - oldest.sinceMs >= this.#frameMs;
    if (isOverdue && this.#waiting.size > 0) {
      this.#begun.delete(oldest);
      oldest.giveUp();
    }
    this.#admit();
  }

  stop(): void {
    if (this.#timer !== undefined) this.#clock.clearTimer(this.#timer);
    this.#timer = undefined;
    for (const frame of this.#waiting) frame.begin();
    this.#waiting.clear();
  }
}
