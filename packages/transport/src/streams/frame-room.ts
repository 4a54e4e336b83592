/**
 * Room for the long frames that all peers together are sending. A frame gets room for its whole length before it is read, so every frame that has
 * begun can also end. The others wait, and QUIC's flow control holds them back.
 *
 * 1. Room goes to the peer that has the least of it. A linked mesh counts as one peer.
 * 2. Linked meshes together have half of the room, because they may have many slow nodes.
 * 3. A frame that takes longer than `frameMs` while others wait gives up its room, and its stream ends.
 *
 * Owner: the transport. A frame leaves when it is complete, or with its stream or connection.
 */

import { LINKED_MESH_SHARES } from "@meshwork/protocol";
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

  /** Resolves when the frame may be read, with the function that gives its room back. */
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

  /** The connection has ended. Its streams must not wait, so that they notice it. */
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
        // One frame may always begin, however long it is.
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

  /** Frames begin in the order of the set, so the first one is the oldest. */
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
