/**
 * Decides when a push sends its events, and when it ends. A full member pushes as `MemberPush` says, and a leaf as
 * `LeafPush` says (`leaf-push.ts`). Each `PushLane` owns one policy.
 */
import type { Batch, Clock, Position } from "@meshwork/log";
import type { Channel, Outbox } from "./channel.js";
import { whenIdle } from "./push-watch.js";

/** A push whose keeper has answered. */
export interface OpenPush {
  readonly outbox: Outbox;
  /** The events that the keeper had, and those that the push has read from the log since then. */
  readonly position: Position;
  /** Aborts when the push stops reading the log. */
  readonly signal: AbortSignal;
  /** Returns the events of this node that the keeper has confirmed. */
  readonly confirmed: () => Position;
  readonly stop: () => void;
}

/** The members that only a leaf needs are optional. */
export interface PushPolicy {
  /** The value of the field `isLeaf` in the request. */
  readonly isLeaf?: true;
  /** True while events have to be sent without delay, because they have waited in the log. */
  readonly hasBacklog?: boolean;
  /** True while `send` sends the last events of a backlog. */
  readonly endsBacklog?: boolean;
  /** Resolves when the writes of `delayWrites` have reached the stream. */
  readonly written?: Promise<void> | undefined;
  /** Returns how long events are buffered, if the keeper allows `allowedMs`. */
  bufferMs(allowedMs: number): number;
  /** Starts the timer that ends the push. Returns a function that cancels the timer. */
  begin(push: OpenPush): () => void;
  /** Passes the batches to the outbox. Returns a promise if the lane has to wait before it reads further batches. */
  send(push: OpenPush, batches: Batch[]): Promise<void> | undefined;
  delayWrites?(write: Channel["write"]): Channel["write"];
  /** Settles with `ended`. The lane calls this instead of `begin` if it holds its events back. */
  whileHeld?(ended: Promise<void>): Promise<void>;
  onAnswer?(): void;
  sendNow?(): void;
}

/** Buffers events for as long as the keeper allows, and ends the stream when it is idle. */
export class MemberPush implements PushPolicy {
  readonly #clock: Clock;
  #usedAtMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  bufferMs(allowedMs: number): number {
    return allowedMs;
  }

  begin({ stop }: OpenPush): () => void {
    this.#usedAtMs = this.#clock.nowMs();
    return whenIdle(this.#clock, () => this.#usedAtMs, stop);
  }

  send({ outbox }: OpenPush, batches: Batch[]): Promise<void> | undefined {
    const isFull = outbox.add(batches);
    this.#usedAtMs = this.#clock.nowMs();
    return isFull;
  }
}
