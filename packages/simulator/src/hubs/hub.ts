/** Runs the real broker in each process of one machine, and tells the judges when faults have hindered it. */
import type { Duplex } from "node:stream";
import type { VirtualNode } from "@meshwork/events/testing";
import { Broker, hubProblems, Server, USUAL_LIMITS } from "@meshwork/mqtt/hub";
import { type Disturbance, STEP_BACK_MS } from "../events/history.js";
import { stackOf } from "../events/run-events.js";
import { type HubWorld, TOPICS } from "./world.js";

/** A write that has begun is on the disk after this time. */
export const WRITE_MS = 100;
/** Before its first write to a topic, a node waits up to this long for keepers that may have events that it has lost. */
export const FIRST_WRITE_MS = 6_000;
/** A busy hub writes a message with QoS 0 within this time. */
export const BATCH_MS = USUAL_LIMITS.batchMs + WRITE_MS;
/** A hub stores the progress of its sessions, and retries failed writes, at least this often. */
export const CHECKPOINT_MS = 5_000 + WRITE_MS;

const EVERYTHING = { user: "", rights: (): object => EVERYTHING, mayPublish: () => true, maySubscribe: () => true };
const LOGINS = { size: 0, prepare: () => undefined, accessOf: () => EVERYTHING };

/** The open port of a running hub. */
export interface Port {
  readonly node: VirtualNode;
  accept(stream: Duplex): void;
}

export class Hub {
  readonly name: string;
  /** Undefined while the hub is off, starts or has closed its port. */
  port: Port | undefined;
  /** The times at which the broker has ended. A broker that stops begins its last writes at `stopMs`. */
  readonly ends: { readonly atMs: number; readonly stopMs?: number }[] = [];
  /** What the broker has told its operator. */
  readonly told: { readonly atMs: number; readonly text: string }[] = [];
  readonly #world: HubWorld;
  readonly #startsMs: number[] = [];
  /** The times at which the port has opened, each with the start of its process. */
  readonly #openings: { readonly atMs: number; readonly startMs: number }[] = [];

  constructor(world: HubWorld, name: string) {
    this.#world = world;
    this.name = name;
  }

  /** The first start that the hub has certainly stored. A hub that ends before it has stored anything is new again. */
  get firstStartMs(): number {
    const stored = this.#openings.find(({ atMs }) => !this.mayHaveLost(atMs, this.writeMsAt(atMs)));
    return stored?.startMs ?? Number.POSITIVE_INFINITY;
  }

  start(node: VirtualNode, onOpen: () => void): void {
    const world = this.#world;
    const { clock, random } = node.host;
    const { copies, queuedBytes } = world.plan;
    const log = (text: string) => world.log(`${this.name} says: ${text}`);
    node.onLogged(({ kind, text, thrown }) => {
      log(text);
      if (kind.warningName === undefined) return;
      this.told.push({ atMs: world.nowMs, text });
      if (thrown !== undefined && !isOfDisk(thrown)) world.find("ends/uncaught", stackOf(thrown));
    });
    this.#startsMs.push(world.nowMs);
    let hasStopped = false;
    const streams = new Set<Duplex>();
    const starting = Broker.start({
      ...{ events: node.events, clock, random, self: node.id, name: node.name, directory: node.members },
      ...{ topic: TOPICS.mqtt, limits: { ...USUAL_LIMITS, queuedBytes }, copies, expire: [] },
      ...{ mayPublish: () => true, problems: hubProblems(node.host.problems, node.name) },
    }).then(
      (broker) => {
        const server = new Server({ broker, logins: LOGINS });
        const accept = (stream: Duplex) => {
          if (this.port?.node !== node) return void stream.destroy();
          streams.add(stream.once("close", () => streams.delete(stream)));
          server.accept({ stream, address: "127.0.0.1", isLocal: true, isOpenTo: () => true, trust: () => true });
        };
        if (node.life.isAlive) {
          log("the port is open");
          this.#openings.push({ atMs: world.nowMs, startMs: this.#startsMs.at(-1)! });
          this.port = { node, accept };
          onOpen();
        }
        return { broker, server };
      },
      (error) => {
        log(`the start has failed: ${error}`);
        if (!this.had("unreadable", world.nowMs)) world.find("delivery/hub-stays-down", stackOf(error));
        node.crash();
        return new Promise<never>(() => {});
      },
    );
    node.attach({
      drain: async (drainMs) => (await starting).broker.sessions.drain(drainMs),
      close: async () => {
        const { server } = await starting;
        this.port = undefined;
        server.close();
        await node.life.sleep(1);
        for (const stream of streams) stream.destroy();
      },
      flush: async () => {
        const stopMs = world.nowMs;
        await (await starting).broker.end();
        hasStopped = true;
        if (node.life.isAlive) this.ends.push({ atMs: world.nowMs, stopMs });
      },
    });
    void node.ended.then(() => {
      this.port = undefined;
      if (!hasStopped) this.ends.push({ atMs: world.nowMs });
    });
  }

  hasTold(words: string): boolean {
    return this.told.some(({ text }) => text.includes(words));
  }

  /** Whether this kind of fault was active at the hub at any time from `fromMs` to `toMs`. */
  had(kind: Disturbance["kind"], fromMs: number, toMs = fromMs): boolean {
    // The history counts a full disk until the node leads groups again.
    const afterMs = kind === "full" ? STEP_BACK_MS : 0;
    return this.#faults(kind).some((fault) => fault.fromMs <= toMs && fault.toMs - afterMs >= fromMs);
  }

  #faults(kind: Disturbance["kind"]): Disturbance[] {
    return this.#world.history.since(0).filter((fault) => fault.kind === kind && fault.machine === this.name);
  }

  /** Returns how long the write of a session can take that begins at `atMs`. */
  writeMsAt(atMs: number): number {
    return this.#startsMs.some((startMs) => startMs <= atMs && atMs < startMs + FIRST_WRITE_MS)
      ? FIRST_WRITE_MS
      : WRITE_MS;
  }

  /** Returns the time at which the hub has run for `ms` since `fromMs`. The time of a frozen process does not count. */
  after(fromMs: number, ms: number): number {
    let untilMs = fromMs + ms;
    for (const frozen of this.#faults("frozen"))
      if (frozen.fromMs <= untilMs && frozen.toMs > fromMs) untilMs += frozen.toMs - Math.max(fromMs, frozen.fromMs);
    return untilMs;
  }

  /**
   * Whether the hub may have lost a change that it made at `atMs`, and that it normally stores within `withinMs`. The
   * change is lost if the hub crashed in that time, or if its disk was full from then until the process ended.
   */
  mayHaveLost(atMs: number, withinMs: number): boolean {
    const end = this.ends.find((each) => each.atMs >= atMs);
    const dueMs = this.after(atMs, withinMs);
    return end !== undefined && ((end.stopMs === undefined && end.atMs <= dueMs) || this.endedFull(atMs, dueMs));
  }

  /** Whether the disk was full at some time from `fromMs` to `toMs`, and the process ended before it could retry. */
  endedFull(fromMs: number, toMs: number): boolean {
    const end = this.ends.find((each) => each.atMs >= fromMs);
    if (end === undefined || !this.had("full", fromMs, toMs)) return false;
    const retryMs = end.stopMs === undefined ? CHECKPOINT_MS : end.atMs - end.stopMs + WRITE_MS;
    return this.#faults("full").some(
      (full) => full.fromMs <= end.atMs && this.after(full.toMs - STEP_BACK_MS, retryMs) >= end.atMs,
    );
  }
}

const isOfDisk = (error: unknown): boolean => ["ENOSPC", "EIO"].includes((error as NodeJS.ErrnoException).code ?? "");
