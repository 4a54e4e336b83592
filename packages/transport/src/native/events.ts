/**
 * Dispatches the native library's events to their receivers. These events report network activity, and are unrelated to
 * the events of topics. Each time that the library wakes this thread, the library writes any number of events into one
 * buffer.
 *
 * `endpoint.ts` owns one instance per JavaScript thread. Each receiver belongs to an endpoint, connection or stream,
 * and is removed when that object ends. Until then, the map of receivers keeps the object from being garbage-collected.
 */

import { performance } from "node:perf_hooks";
import timers from "node:timers";
import { throwLater } from "../streams/stream-handler.js";
import { Kind, type Native, type NativeModule } from "./interface.js";
import { YoungGarbage } from "./young-garbage.js";

const BUFFER_BYTES = 256 * 1024;
/**
 * The native library's `drain` moves events from the library's queue into a buffer. If at least this many bytes of the
 * buffer stay unused, `drain` has emptied the queue.
 */
const SPARE_BYTES = 64 * 1024;
/** After handling this many full buffers of the native library's events in a row, the code yields to the event loop. */
const ROUNDS = 8;
/**
 * The native library wakes this thread when it has events. Node.js delivers up to 1,000 such wake-ups in a row. If the
 * event loop has been busy for this long, the next wake-up is postponed, so that timers and sockets are served first.
 */
const TURN_MS = 10;
/**
 * Keeps the real `setImmediate`, in case a program's test installs fake timers. If a fake timer dropped this file's
 * callback, no node of this thread would ever get events from the native library again.
 */
const { setImmediate } = timers;

/**
 * Handles the native library's events for one endpoint, connection or stream. The payload of an event is valid only
 * until `onEvent` returns.
 */
export interface Receiver {
  onEvent(kind: number, aux: number, payload: Uint8Array): void;
}

export class NativeEvents {
  readonly module: NativeModule;
  readonly native: Native;
  readonly receivers = new Map<number, Receiver>();
  readonly garbage = new YoungGarbage();
  readonly #buffer = new Uint8Array(BUFFER_BYTES);
  readonly #numbers = new Uint32Array(this.#buffer.buffer);

  /**
   * These fields detect when the native library keeps the event loop busy for too long. `#idleMs` is the loop's total
   * idle time, measured when the library last woke this thread. `#turnAtMs` is the last time at which this class saw
   * the idle time grow, or let the loop run other work.
   */
  #idleMs = -1;
  #turnAtMs = 0;
  #isPostponed = false;

  /** If `sharesLoop` is true, the library may do its network I/O on this thread's event loop. */
  constructor(module: NativeModule, sharesLoop = false) {
    const wake = () => this.#onWake();
    this.module = module;
    this.native = new module.Native(wake, this.#buffer);
    if (sharesLoop) this.native.shareEventLoop?.(wake);
    // Close the connections on `process.exit()`. Otherwise peers would notice the exit only by a timeout.
    process.once("exit", () => this.native.sayFarewell());
  }

  /**
   * Resolves with the native library's next event for `handle`, which identifies an object or operation in the library.
   * An event that reports an incoming connection does not count, and that connection is closed.
   */
  next(handle: number): Promise<{ kind: number; payload: Uint8Array }> {
    return new Promise((resolve) => {
      this.receivers.set(handle, {
        onEvent: (kind, aux, payload) => {
          if (kind === Kind.incoming) return this.native.closeConnection(aux, 0, "shutdown");
          this.receivers.delete(handle);
          resolve({ kind, payload: payload.slice() });
        },
      });
    });
  }

  #onWake(): void {
    if (this.#isPostponed) return;
    const nowMs = performance.now();
    const { idleTime } = performance.nodeTiming;
    if (idleTime !== this.#idleMs) this.#turnAtMs = nowMs;
    this.#idleMs = idleTime;
    if (nowMs - this.#turnAtMs < TURN_MS) this.#drain();
    else this.#drainLater();
  }

  #drainLater(): void {
    this.#isPostponed = true;
    setImmediate(() => {
      this.#isPostponed = false;
      this.#turnAtMs = performance.now();
      this.#drain();
    });
  }

  #drain(): void {
    for (let round = 0; round < ROUNDS; round++) {
      // Call `native.drain` before anything that may throw. If an error skipped this call, the native library would
      // never wake this thread again.
      const end = this.native.drain();
      if (round === 0) this.#collectGarbage();
      this.garbage.add(end);
      for (let at = 0; at < end; ) {
        const length = this.#numberAt(at + 12);
        this.#deliver(this.#numberAt(at), this.#numberAt(at + 4), this.#numberAt(at + 8), at + 16, length);
        at = (at + 16 + length + 3) & ~3;
      }
      if (end < BUFFER_BYTES - SPARE_BYTES) return;
    }
    this.#drainLater();
  }

  #collectGarbage(): void {
    try {
      this.garbage.collect();
    } catch (error) {
      throwLater(error);
    }
  }

  #numberAt(offset: number): number {
    return this.#numbers[offset >> 2] as number;
  }

  #deliver(kind: number, handle: number, aux: number, start: number, length: number): void {
    const receiver = this.receivers.get(handle);
    if (receiver !== undefined) {
      try {
        receiver.onEvent(kind, aux, this.#buffer.subarray(start, start + length));
      } catch (error) {
        throwLater(error);
      }
    }
    // Close a new connection if no receiver is registered for the event that announces it. That happens if the dial was
    // cancelled, or the endpoint was closed, just before this event.
    else if (kind === Kind.connected || kind === Kind.incoming) this.native.closeConnection(aux, 0, "shutdown");
    else if (kind === Kind.connectionClosed) this.native.releaseConnection(handle);
  }
}

/** Decodes a string from the library, such as an error or an address. */
export function textOf(payload: Uint8Array): string {
  return Buffer.from(payload.buffer, payload.byteOffset, payload.length).toString("utf8");
}

export function numberOf(payload: Uint8Array): number {
  return new DataView(payload.buffer, payload.byteOffset).getFloat64(0, true);
}
