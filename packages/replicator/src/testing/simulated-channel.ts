/**
 * Simulates streams between machines. A stream keeps its chunks in order and has a flow-control window. It fails if the
 * network between the machines fails, or if one of the two processes dies.
 */

import { MeshError } from "@meshwork/base";
import { forever, type Life, type VirtualClock } from "@meshwork/log/testing";
import type { Channel } from "../channel.js";

/** QUIC gives up on a connection after this time without an answer. */
export const SILENCE_MS = 27_000;
const WINDOW_BYTES = 4_096;
const RETRY_MS = 200;
/** A link with a limited speed delivers a long message in pieces of this size. */
const PIECE_BYTES = 4_096;

export interface Link {
  readonly latencyMs: number;
  isCut: boolean;
  /** Returns the extra delay that retransmitting lost packets adds to a message of this size. */
  readonly lossDelayMs?: (bytes: number) => number;
  /** The speed that all streams of the link share. By default, it is unlimited. */
  bytesPerMs?: number;
  /** A link with a limited speed counts its bytes, and is busy with them until `busyUntilMs`. */
  carriedBytes?: number;
  busyUntilMs?: number;
  ends: ChannelEnd[];
}

export class ChannelEnd implements Channel {
  readonly life: Life;
  onFail: ((error: Error) => void) | undefined;
  /**
   * When this end resets the stream with an error, this function converts it into the error that the other end gets.
   */
  onWire = (error: Error): Error => error;
  readonly #clock: VirtualClock;
  readonly #link: Link;
  readonly #onMessage: () => void;
  #other!: ChannelEnd;
  readonly #outbox: { readonly message: Buffer | undefined; readonly atMs: number }[] = [];
  #bytesOnTheWay = 0;
  /** Holds one callback for each write that waits for the other end to read. */
  readonly #blocked = new Set<() => void>();
  readonly #inbox: (Buffer | undefined)[] = [];
  #wake = () => {};
  #onFinished: (() => void) | undefined;
  #error: Error | undefined;
  #hasSentEnd = false;
  #hasReadEnd = false;

  private constructor(clock: VirtualClock, link: Link, life: Life, onMessage: () => void) {
    this.#clock = clock;
    this.#link = link;
    this.life = life;
    this.#onMessage = onMessage;
  }

  static pair(
    clock: VirtualClock,
    link: Link,
    lives: readonly [Life, Life],
    onMessage: () => void,
  ): [ChannelEnd, ChannelEnd] {
    const [near, far] = lives.map((life) => new ChannelEnd(clock, link, life, onMessage)) as [ChannelEnd, ChannelEnd];
    near.#other = far;
    far.#other = near;
    link.ends = [...link.ends.filter((end) => end.isOpen && end.#other.isOpen), near, far];
    return [near, far];
  }

  get isOpen(): boolean {
    return this.#error === undefined;
  }

  /** Whether the stream has failed, or has ended in both directions. */
  get isFinished(): boolean {
    return !this.isOpen || (this.#hasSentEnd && this.#hasReadEnd);
  }

  write(bytes: Uint8Array): Promise<void> | undefined {
    if (!this.life.isAlive) return forever();
    if (this.#error !== undefined) return Promise.reject(this.#error);
    this.#bytesOnTheWay += bytes.length;
    if (this.#link.bytesPerMs === undefined) this.#send(Buffer.from(bytes));
    else
      for (let at = 0; at < bytes.length; at += PIECE_BYTES)
        this.#send(Buffer.from(bytes.subarray(at, at + PIECE_BYTES)));
    if (this.#bytesOnTheWay <= WINDOW_BYTES) return undefined;
    return new Promise((resolve, reject) => {
      const recheck = () => {
        if (this.#error === undefined && this.#bytesOnTheWay > WINDOW_BYTES) return;
        this.#blocked.delete(recheck);
        if (this.#error === undefined) resolve();
        else reject(this.#error);
      };
      this.#blocked.add(recheck);
    });
  }

  end(): void {
    if (this.life.isAlive && this.isOpen && !this.#hasSentEnd) this.#send(undefined);
    this.#hasSentEnd = true;
  }

  finish(): Promise<void> {
    this.end();
    return new Promise((resolve) => {
      this.#onFinished = resolve;
      if (!this.isOpen || this.#other.#hasReadEnd) resolve();
    });
  }

  /** Tells the other end that this end has read everything. The message is lost if the network is cut. */
  #acknowledgeEnd(): void {
    const other = this.#other;
    if (other.#onFinished === undefined) return;
    this.#clock.after(this.#link.latencyMs, () => {
      if (!this.#link.isCut && other.life.isAlive) other.#onFinished?.();
    });
  }

  #send(message: Buffer | undefined): void {
    this.#onMessage();
    const delayMs = this.#link.latencyMs + (this.#link.lossDelayMs?.(message?.length ?? 0) ?? 0);
    this.#outbox.push({ message, atMs: this.#clock.nowMs() + delayMs });
    if (this.#outbox.length === 1) this.#deliver(delayMs);
  }

  /** Reserves the link for the next message, and returns the time until the link has carried it. */
  #occupyLink(): number {
    const link = this.#link;
    if (link.bytesPerMs === undefined || link.isCut || !this.isOpen || !this.#other.isOpen) return 0;
    const [nowMs, bytes] = [this.#clock.nowMs(), this.#outbox[0]!.message?.length ?? 0];
    link.carriedBytes = (link.carriedBytes ?? 0) + bytes;
    link.busyUntilMs = Math.max(link.busyUntilMs ?? 0, nowMs) + bytes / link.bytesPerMs;
    return link.busyUntilMs - nowMs;
  }

  #deliver(afterMs: number): void {
    const busyMs = this.#occupyLink();
    this.#clock.after(busyMs > 0 ? Math.max(afterMs, busyMs) : afterMs, () => {
      // A slow link drops the backlog of a failed stream.
      if (this.#link.bytesPerMs !== undefined && !this.isOpen) return;
      // While the network is cut, a live sender retries. The messages of a dead sender are lost.
      if (this.#link.isCut) return this.life.isAlive ? this.#deliver(RETRY_MS) : undefined;
      this.#other.#take(this.#outbox.shift()!.message);
      const [next] = this.#outbox;
      if (next !== undefined) this.#deliver(next.atMs - this.#clock.nowMs());
    });
  }

  #take(message: Buffer | undefined): void {
    if (!this.isOpen || !this.life.isAlive) return;
    this.#inbox.push(message);
    this.#wake();
  }

  async read(take: (chunk: Buffer) => Promise<void> | undefined): Promise<void> {
    for (;;) {
      const frozen = this.life.whileFrozen?.();
      if (frozen !== undefined) await frozen;
      if (!this.life.isAlive) return forever();
      if (this.#error !== undefined) throw this.#error;
      if (this.#inbox.length === 0) {
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
        continue;
      }
      const chunk = this.#inbox.shift();
      this.#hasReadEnd = chunk === undefined;
      if (chunk === undefined) return this.#acknowledgeEnd();
      const taken = take(chunk);
      if (taken !== undefined) await taken;
      this.#other.#bytesOnTheWay -= chunk.length;
      for (const recheck of [...this.#other.#blocked]) recheck();
    }
  }

  destroy(): void {
    this.reset("reset");
  }

  reset(reason: Error | string): void {
    if (!this.isOpen || !this.life.isAlive) return;
    this.fail("destroyed");
    const sent = typeof reason === "string" ? reason : this.onWire(reason);
    this.#clock.after(this.#link.latencyMs, () => this.#other.fail(sent));
  }

  /**
   * Fails the other end after `afterMs`, because the process at this end has crashed. The delay models how QUIC notices
   * a crash: by a reset from the restarted machine, or by an idle timeout.
   */
  otherCrashed(afterMs: number): void {
    if (this.#other.isOpen) this.#clock.after(afterMs, () => this.#other.fail("no answer"));
  }

  fail(reason: Error | string): void {
    if (!this.isOpen) return;
    this.#error = typeof reason === "string" ? new MeshError("MESH_E_PEER_LOST", reason) : reason;
    this.onFail?.(this.#error);
    if (this.life.isAlive) this.#onFinished?.();
    this.#wake();
    for (const recheck of [...this.#blocked]) recheck();
  }
}
