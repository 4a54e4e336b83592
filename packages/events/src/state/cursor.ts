/**
 * Remembers how far a reader has read a topic.
 *
 * 1. Each confirmation adds events to the position. The position never moves back, except by `reset`.
 * 2. Only one write of the position runs at a time. Confirmations that arrive meanwhile are stored together by the next
 * write.
 * 3. `confirm` resolves only when its position is stored.
 *
 * Each reader owns its cursor, which holds a single position.
 */

import { DecodeError, Serial } from "@meshwork/base";
import { Incarnations, Position } from "@meshwork/log";

/** `RecordStore` stores a cursor in the mesh, and `CursorFiles` stores it on this node. */
export interface CursorStore {
  /** Resolves when a crash can no longer lose the position. */
  save(position: Position): Promise<void>;
  remove(): Promise<void>;
}

export class Cursor {
  readonly #write: Serial;
  /** The confirmed events. Undefined after a reset, until the next confirmation. */
  #position: Position | undefined;
  /**
   * Counts the resets, so that a write can tell whether there was a reset since the last write. After a reset, the
   * write first removes the stored cursor, because saving can only add events to the stored position.
   */
  #resets = 0;
  #storedResets = 0;

  constructor(store: CursorStore, position = new Position()) {
    this.#position = position;
    this.#write = new Serial(async () => {
      const [resets, position] = [this.#resets, this.#position];
      if (resets > this.#storedResets) await store.remove();
      this.#storedResets = resets;
      if (position !== undefined) await store.save(position);
    });
  }

  /**
   * All confirmed events, including those whose confirmation is not stored yet. The caller must not change this
   * position.
   */
  get position(): Position {
    return this.#position ?? new Position();
  }

  /**
   * Returns the position that the cursor would have after this confirmation. Throws a `DecodeError` if the result would
   * lose already confirmed events. A client can cause that by sending an impossible sequence of incarnations.
   */
  including(confirmed: Position): Position {
    // `Incarnations` records the ancestry of each writer's incarnations. Give the copy its own instance, so that
    // merging a position that is then refused cannot modify the cursor's instance.
    const next = this.position.rebasedOn(new Incarnations());
    next.merge(confirmed);
    if (!next.contains(this.position)) throw new DecodeError("the position contradicts earlier confirmations");
    return next;
  }

  /**
   * Adds the confirmed events to the cursor, and stores the cursor. Rejects, and changes nothing, if `confirmed`
   * contradicts earlier confirmations.
   */
  async confirm(confirmed: Position): Promise<void> {
    this.#position = this.including(confirmed);
    await this.#write.request();
  }

  /** Moves the cursor back to the topic's beginning, and removes it from its store. */
  reset(): Promise<void> {
    this.#position = undefined;
    this.#resets++;
    return this.#write.request();
  }

  /** Resolves when no write runs or waits. */
  idle(): Promise<void> {
    return this.#write.idle();
  }
}
