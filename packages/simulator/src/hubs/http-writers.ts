/**
 * Simulates programs that append with an idempotency key, over HTTP or with the library. They lose answers, repeat
 * requests while the first one still runs, add lines to a repeated request, and repeat requests long after they have succeeded.
 */
import type { TopicEvent } from "@meshwork/events";
import { batchesOn } from "../events/damages.js";
import type { Sale } from "../events/writers.js";
import { STORED_ONCE } from "./http-excuses.js";
import type { HttpPorts } from "./http-port.js";
import { callLibrary } from "./library-call.js";
import { TOPICS } from "./world.js";

interface Order {
  readonly key: string;
  /** A program repeats a request at the same machine, because other nodes do not know the key. */
  readonly machine: string;
  readonly isBatch: boolean;
  readonly usesLibrary: boolean;
  readonly query: string;
  readonly serials: number[];
  /** Whether an answer has told the program that the node may have stored the request twice. */
  wasWarned?: boolean;
}

interface Offered {
  readonly order: Order;
  readonly atMs: number;
  /** When a program first heard that the event is stored. */
  storedAtMs?: number;
  /** Whether a request was repeated while a fault had removed the event, and with it the key, from its node's disk. */
  hadLostKey?: boolean;
}

export class HttpWriters {
  /** Holds all events that programs have tried to append, by their serial numbers. */
  readonly offered: Offered[] = [];
  /** Counts the requests that have not succeeded yet. */
  pending = 0;
  readonly #ports: HttpPorts;
  readonly #orders: Order[] = [];
  /** The ids that the answers have named, each with the serial number of its event. */
  readonly answers: [serial: number, id: string][] = [];

  constructor(ports: HttpPorts) {
    this.#ports = ports;
  }

  step(): void {
    const { random } = this.#ports;
    if (this.#orders.length > 0 && random.chance(0.3)) void this.#deliver(random.pick(this.#orders.slice(-8)));
    if (!random.chance(0.6)) return;
    const order: Order = {
      key: `order-${this.#orders.length}`,
      machine: this.#ports.anyMachine(),
      isBatch: random.chance(0.5),
      usesLibrary: this.#orders.length % 3 === 2,
      query: random.pick(["", "?key=till", "?copies=1&timeout=2s"]),
      serials: [],
    };
    this.#orders.push(order);
    for (let left = order.isBatch ? random.length(6) : 1; left > 0; left--) this.#addLine(order);
    void this.#deliver(order);
  }

  /** Repeats every request once more, which also covers the keys that a node has had to recover after a restart. */
  repeatAll(): void {
    for (const order of this.#orders) void this.#deliver(order);
  }

  #addLine(order: Order): void {
    order.serials.push(this.offered.push({ order, atMs: this.#ports.world.nowMs }) - 1);
  }

  async #deliver(order: Order): Promise<void> {
    const { world, random } = this.#ports;
    this.pending++;
    for (let attempt = 0; world.phase !== "over"; attempt++) {
      const isRough = world.phase === "faults";
      if (isRough && random.chance(0.15)) void this.#send(order, false);
      if (await this.#send(order, isRough && random.chance(0.3))) break;
      await world.mesh.sleep(random.int(attempt === 0 ? random.pick([5, 1_000]) : 2_000 * Math.min(attempt, 5)));
      if (isRough && order.isBatch && random.chance(0.2)) this.#addLine(order);
    }
    this.pending--;
  }

  /** Resolves with true if the program hears that all lines are stored. */
  async #send(order: Order, losesAnswer: boolean): Promise<boolean> {
    const { world, random } = this.#ports;
    const { key, machine, isBatch } = order;
    const serials = [...order.serials];
    const lines = serials.map((serial) => JSON.stringify({ serial }));
    const connection = order.usesLibrary
      ? callLibrary(world, world.mesh.machine(machine).node!, order, lines)
      : this.#ports.send(machine, {
          method: "POST",
          url: `/topics/${TOPICS.http}${order.query}`,
          headers: { "idempotency-key": key, "content-type": isBatch ? "application/x-ndjson" : "application/json" },
          body: lines.join("\n"),
        });
    world.log(`a program sends ${key} with ${serials} to ${machine}`);
    if (losesAnswer) world.mesh.clock.after(random.int(8), () => connection.leave());
    const { damaged } = world.casualtiesOf(TOPICS.http);
    const intact = serials.filter((serial) => !damaged.has(serial));
    this.#noteLostKeys(order);
    const text = await connection.body();
    for (const serial of intact) if (damaged.has(serial)) this.offered[serial]!.hadLostKey = true;
    if (text === undefined) return false;
    const { status, warnings } = connection;
    order.wasWarned ||= warnings.includes("keys-lost");
    const { id, last = id, stored = 0 } = JSON.parse(text);
    const isStored = status === 201 || status === 202;
    world.log(`${machine} answers ${key} with ${status} ${last?.slice(-20) ?? stored} ${warnings}`);
    // A request that a longer one has overtaken counts as another request.
    if (status === 422 && serials.length === order.serials.length)
      world.find("http/repeat-refused", `${machine} takes the repeated ${key} for another request`);
    for (const serial of isStored ? serials : serials.slice(0, stored))
      this.offered[serial]!.storedAtMs ??= world.nowMs;
    if (isStored && last !== undefined) this.answers.push([serials.at(-1)!, last]);
    return isStored;
  }

  #noteLostKeys({ machine, serials }: Order): void {
    const { world } = this.#ports;
    const { damaged } = world.casualtiesOf(TOPICS.http);
    const hasLostFile = (sinceMs: number) =>
      world.mainTopic === TOPICS.http &&
      world.history
        .since(sinceMs)
        .some((each) => each.kind === "lost-file" && each.machine === machine && each.fromMs > sinceMs);
    const atRisk = serials.filter((serial) => damaged.has(serial) || hasLostFile(this.offered[serial]!.atMs));
    if (atRisk.length === 0) return;
    const batches = batchesOn(world.mesh.machine(machine).drive.diskAt(`topics/shop/${TOPICS.http}`));
    for (const serial of atRisk)
      if (!batches.some(({ batch }) => batch.bytes.includes(JSON.stringify({ serial }))))
        this.offered[serial]!.hadLostKey = true;
  }

  /** Returns the serial numbers of the events that were reported as stored, but are not among `events`. */
  lacking(events: readonly TopicEvent<Sale>[]): number[] {
    const found = new Set(events.map(({ json }) => json().serial));
    const { destroyed } = this.#ports.world.casualtiesOf(TOPICS.http);
    return [...this.offered.keys()].filter(
      (serial) => this.offered[serial]!.storedAtMs !== undefined && !found.has(serial) && !destroyed.has(serial),
    );
  }

  /** Compares the answers with `events`, which are all events that the mesh holds in the end. */
  judge(events: readonly TopicEvent<Sale>[]): void {
    const { world } = this.#ports;
    const [lost] = this.lacking(events);
    if (this.pending > 0) world.find("http/failed", `${this.pending} appends never succeed`);
    if (lost !== undefined) world.find("http/lost", `a program was told that ${lost} is stored`);
    const ids = new Map<number, string[]>();
    for (const { id, json } of events) ids.set(json().serial, [...(ids.get(json().serial) ?? []), id]);
    for (const [serial, [stored, again]] of ids) {
      const { order, hadLostKey } = this.offered[serial]!;
      const wrongId = this.answers.find(([each, id]) => each === serial && id !== stored)?.[1];
      const hasWarnedOfLostKey = hadLostKey === true && order.wasWarned === true;
      if (!world.cases.violates(STORED_ONCE, { hasWarnedOfLostKey }, (again ?? wrongId) !== undefined)) continue;
      if (again !== undefined)
        world.find("http/stored-twice", `${order.machine} has stored ${serial} of ${order.key} twice`);
      if (wrongId !== undefined) world.find("http/wrong-id", `${serial} is ${stored}, and not ${wrongId}`);
    }
  }
}
