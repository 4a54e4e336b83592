/**
 * A semaphore whose permits are called turns. Each connection uses such a semaphore to limit how many long frames it
 * reads at once. QUIC's flow control holds the remaining frames back. This node therefore never has to buffer more than
 * `peerBufferBytes` for an honest peer. The constructor's `room` is the buffer space that all peers share.
 *
 * An instance belongs to a peer's connection, or to other code that needs to limit its concurrent work. A permit is
 * released when the frame, stream or work that holds it ends.
 */
import { Semaphore } from "@meshwork/base";
import type { FrameRoom } from "./frame-room.js";

export interface TurnsRoom {
  readonly shared: FrameRoom;
  /** Set if the peer is a node of a linked mesh. */
  readonly linkedMesh: string | undefined;
}

export class Turns {
  readonly #semaphore: Semaphore;
  readonly linkedMesh: string | undefined;
  readonly #room: FrameRoom | undefined;

  constructor(count: number, room?: TurnsRoom) {
    this.#semaphore = new Semaphore(count);
    this.#room = room?.shared;
    this.linkedMesh = room?.linkedMesh;
  }

  /**
   * Waits for a permit of the semaphore, and for the buffer space to read one frame. Resolves with the function that
   * releases both. `giveUp` is called if the frame arrives so slowly that its buffer space is taken away.
   */
  async begin(frameBytes = 0, giveUp: () => void = () => {}): Promise<() => void> {
    const acquired = this.#semaphore.acquire();
    if (acquired !== undefined) await acquired;
    // Once the connection has ended, do not wait for buffer space.
    const leave = this.#semaphore.isLifted ? undefined : await this.#room?.enter(this, frameBytes, giveUp);
    return () => {
      leave?.();
      this.end();
    };
  }

  end(): void {
    this.#semaphore.release();
  }

  /** Call this when the connection has ended. It wakes all waiting streams, so that they notice the end. */
  close(): void {
    this.#semaphore.lift();
    this.#room?.leave(this);
  }
}
