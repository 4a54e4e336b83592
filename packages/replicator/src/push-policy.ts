/**
 * Decides when a push sends its events, and when it ends. A full member pushes as `MemberPush` says, and a leaf as
 * `LeafPush` says (`leaf-push.ts`). Each `PushLane` owns one policy.
 */
import type { Batch, Clock, Position } from "@meshwork/log";
import type { Channel, Outbox } from "./channel.js";
import { IDLE_MS, whenIdle } from "./push-watch.js";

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

/** A brief push ends when it has been idle for this long, unless it has carried events for longer than this. */
const BRIEF_MS = 1_000;

/**
 * Buffers events for as long as the keeper allows, and ends the stream when it is idle.
 *
 * An open stream costs the keeper more memory than the topic itself. A node that writes to many topics therefore makes
 * the first push after a quiet time brief. If further events follow, the next push stays open as usual, so a busy topic
 * pays for only one more stream.
 */
export class MemberPush implements PushPolicy {
  readonly #clock: Clock;
  #isBrief: boolean;
  #begunAtMs = 0;
  #usedAtMs = 0;

  constructor(clock: Clock, isBrief: boolean) {
    this.#clock = clock;
    this.#isBrief = isBrief;
  }

  bufferMs(allowedMs: number): number {
    return allowedMs;
  }

  begin({ stop }: OpenPush): () => void {
    this.#begunAtMs = this.#usedAtMs = this.#clock.nowMs();
    return whenIdle(this.#clock, () => this.#usedAtMs + (this.#isBrief ? BRIEF_MS : IDLE_MS), stop);
  }

  send({ outbox }: OpenPush, batches: Batch[]): Promise<void> | undefined {
    const isFull = outbox.add(batches);
    this.#usedAtMs = this.#clock.nowMs();
    // A push that waits for a slow connection is not idle.
    if (isFull !== undefined || this.#usedAtMs > this.#begunAtMs + BRIEF_MS) this.#isBrief = false;
    return isFull;
  }
}
