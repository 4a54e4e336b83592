/**
 * Defines the patterns in which a greedy peer or client floods a node with one kind of request or packet (an `Input`).
 * Each pattern leaves its connections open, and returns them.
 */
import { setImmediate } from "node:timers/promises";
import type { Open, Wire } from "./wires.js";

export interface Input {
  readonly name: string;
  readonly open: Open;
  /** Returns the first bytes to send on a new connection, such as a login. Connections are numbered from 0. */
  readonly opening?: (connection: number) => Uint8Array;
  /** Returns the bytes of the n-th request or packet. `n` counts from 0, across all connections. */
  readonly unit: (n: number) => Uint8Array;
  /** Whether only one request or packet can be sent on each connection. */
  readonly isSingle?: boolean;
}

/** A flood ends with the first of these limits that it reaches. */
export interface Effort {
  readonly bytes: number;
  readonly connections: number;
  /** The number of requests or packets, over all connections. */
  readonly units: number;
  /** Ends the flood when it resolves. A flood needs this limit, because a node may stop reading from the sender. */
  readonly until: (flood: Progress) => Promise<unknown>;
}

export interface Progress {
  /** Counts the connections that have opened and the writes that have completed. */
  readonly steps: number;
  readonly isOver: boolean;
}

/**
 * Small requests or packets are combined into writes of about this size, so that the node and not the test is the
 * bottleneck.
 */
const WRITE_BYTES = 64 * 1024;
/** Large requests or packets are split into writes of this size, so that their progress is visible. */
const MAX_WRITE_BYTES = 512 * 1024;

class Flood implements Progress {
  steps = 0;
  isOver = false;
  readonly wires: Wire[] = [];
  readonly #input: Input;
  readonly #effort: Effort;
  readonly #end: Promise<undefined>;
  readonly #counts: { connections: number; units: number };
  #bytes = 0;
  #units = 0;

  constructor(input: Input, effort: Effort) {
    this.#input = input;
    this.#effort = effort;
    this.#counts = counts.get(input) ?? { connections: 0, units: 0 };
    counts.set(input, this.#counts);
    this.#end = effort.until(this).then(() => {
      this.isOver = true;
      return undefined;
    });
  }

  get #goesOn(): boolean {
    return !this.isOver && this.#bytes < this.#effort.bytes && this.#units < this.#effort.units;
  }

  /** Opens up to `most` connections, `parallel` at a time, and calls `use` to send on each connection. */
  async run(parallel: number, most: number, isRead: boolean, use: (wire: Wire) => Promise<void>): Promise<Wire[]> {
    const { open, opening } = this.#input;
    let left = most;
    const work = async () => {
      while (this.#goesOn && left-- > 0) {
        const opened = open(isRead);
        const wire = await Promise.race([opened, this.#end]);
        if (wire === undefined) return void opened.then((late) => late?.close());
        this.wires.push(wire);
        this.steps++;
        if (opening !== undefined) await this.write(wire, opening(this.#counts.connections++));
        if (this.#goesOn) await use(wire);
      }
    };
    await Promise.all(Array.from({ length: parallel }, work));
    this.isOver = true;
    return this.wires;
  }

  async write(wire: Wire, bytes: Uint8Array): Promise<void> {
    this.#bytes += bytes.length;
    for (let at = 0; at < bytes.length && !this.isOver && !wire.isClosed; at += MAX_WRITE_BYTES) {
      await Promise.race([wire.write(bytes.subarray(at, at + MAX_WRITE_BYTES)), this.#end]);
      this.steps++;
    }
  }

  next(): Uint8Array {
    this.#units++;
    return this.#input.unit(this.#counts.units++);
  }

  /**
   * Sends up to `most` requests or packets on the connection. It stops early if the connection closes or the flood
   * ends.
   */
  async repeat(wire: Wire, most: number): Promise<void> {
    for (let left = this.#input.isSingle ? 1 : most; left > 0 && this.#goesOn && !wire.isClosed; ) {
      const units: Uint8Array[] = [];
      for (let bytes = 0; bytes < WRITE_BYTES && left > 0 && this.#goesOn; left--)
        bytes += units[units.push(this.next()) - 1]!.length;
      await this.write(wire, units.length === 1 ? units[0]! : Buffer.concat(units));
      await setImmediate();
    }
  }
}

/**
 * For each kind of flood input, counts the connections opened and the requests or packets sent. Generated names contain
 * these counts. The counts continue from one flood to the next, so that the names do not repeat.
 */
const counts = new WeakMap<Input, { connections: number; units: number }>();

export const FLOODS: Readonly<Record<string, (input: Input, effort: Effort) => Promise<Wire[]>>> = {
  once(input, effort) {
    const flood = new Flood(input, effort);
    return flood.run(1, 1, true, (wire) => flood.repeat(wire, 1));
  },
  repeatedly(input, effort) {
    const flood = new Flood(input, effort);
    return flood.run(8, effort.connections, true, (wire) => flood.repeat(wire, Number.POSITIVE_INFINITY));
  },
  unfinished(input, effort) {
    const flood = new Flood(input, effort);
    return flood.run(32, effort.connections, true, (wire) => flood.write(wire, flood.next().subarray(0, -1)));
  },
  "without reading"(input, effort) {
    const flood = new Flood(input, effort);
    const each = Math.min(20, Math.ceil(effort.units / effort.connections));
    return flood.run(32, effort.connections, false, (wire) => flood.repeat(wire, each));
  },
};
