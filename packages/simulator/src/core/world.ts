/**
 * A `World` holds one simulation run's virtual clock, event queue, hosts and source of all randomness. It uses one
 * thread, no real time and no promises, so that a run depends only on its seed and its scenario.
 *
 * The scenario creates and owns the world.
 */
import { EventQueue, Random } from "@meshwork/protocol/testing";
import { Host } from "./host.js";
import type { Task } from "./task.js";

export class World {
  readonly seed: number;
  /** The simulation's global virtual time. Each simulated host has its own clock, which may differ from this time. */
  nowMs = 0;
  events = 0;
  readonly trace = new Trace();
  readonly hosts: Host[] = [];
  /**
   * The scenario's own random generator. Hosts and other components each get a separate generator from `random.fork()`.
   */
  readonly random: Random;
  readonly #queue = new EventQueue<Task>();

  constructor(seed: number) {
    this.seed = seed;
    this.random = new Random(seed);
  }

  addHost(): Host {
    const host = new Host(this, this.hosts.length, this.random.fork());
    this.hosts.push(host);
    return host;
  }

  /** Schedules a task. A time in the past means now, and Infinity means never. */
  schedule(atMs: number, task: Task): void {
    if (atMs !== Number.POSITIVE_INFINITY) this.#queue.push(Math.max(atMs, this.nowMs), task);
  }

  after(delayMs: number, work: () => void): void {
    this.schedule(this.nowMs + delayMs, { run: work });
  }

  every(intervalMs: number, work: () => void): void {
    this.after(intervalMs, () => {
      work();
      this.every(intervalMs, work);
    });
  }

  /**
   * Runs the simulation until `endMs`, or until `done` returns true. `done` is called after each event. Returns true if
   * `done` has ended the run.
   */
  runUntil(endMs: number, done?: () => boolean): boolean {
    const queue = this.#queue;
    while (queue.nextMs <= endMs) {
      this.nowMs = queue.nextMs;
      this.events++;
      queue.pop()!.run();
      if (done?.() === true) return true;
    }
    this.nowMs = endMs;
    return false;
  }

  runFor(durationMs: number, done?: () => boolean): boolean {
    return this.runUntil(this.nowMs + durationMs, done);
  }
}

/**
 * A running 64-bit hash of all simulation events in order. Two runs with the same hash are considered identical. The
 * hash is not cryptographic, because it only has to detect accidental differences.
 */
class Trace {
  #high = 0x6a09e667;
  #low = 0xbb67ae85;

  fold(atMs: number, where: number, what: number): void {
    const micros = atMs * 1_000;
    const whole = Math.floor(micros);
    let state = Math.imul(this.#low ^ (whole | 0), 0x85ebca6b) ^ Math.imul((micros - whole) * 0x10_0000, 0x9e3779b1);
    state = Math.imul(state ^ (state >>> 13) ^ (where + 1), 0xc2b2ae35) ^ what;
    this.#low = state ^ (state >>> 16);
    this.#high = Math.imul(this.#high ^ this.#low, 0x01000193);
  }

  /** Returns the hash of all simulation events so far, as 16 hex digits. */
  digest(): string {
    return (this.#high >>> 0).toString(16).padStart(8, "0") + (this.#low >>> 0).toString(16).padStart(8, "0");
  }
}
