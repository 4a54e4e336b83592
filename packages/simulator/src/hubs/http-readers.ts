/**
 * Simulates a program that reads a topic over HTTP, breaks its connections, and moves from node to node. An event counts
 * as handled only once the program has confirmed it or has kept its position. The program forgets all other events when
 * its connection ends, so the next stream has to deliver them again.
 */
import type { TopicEvent } from "@meshwork/events";
import type { Sale } from "../events/writers.js";
import { EXPORT_IS_COMPLETE, type OwedEvent, RESUMES } from "./http-excuses.js";
import type { Connection, HttpPorts, HttpRequest } from "./http-port.js";
import type { HttpWriters } from "./http-writers.js";
import { TOPICS } from "./world.js";

/**
 * How a program resumes: as a named reader that confirms positions or only marks, with the position as `after`, or as a
 * browser with the id of a server-sent event.
 */
export const READER_KINDS = ["positions", "marks", "after", "browser"] as const;
type ReaderKind = (typeof READER_KINDS)[number];

const PATH = `/topics/${TOPICS.http}`;

interface Received {
  readonly serial: number;
  readonly writer: string;
}

export class HttpReader {
  readonly #ports: HttpPorts;
  readonly #writers: HttpWriters;
  readonly #kind: ReaderKind;
  readonly #isNamed: boolean;
  /** Whether the program asks for `last=0` in each of its requests. */
  readonly #wantsOnlyNew: boolean;
  readonly #handled = new Set<number>();
  /** The program must get every event that is appended after this time. It is undefined until the read has begun. */
  #beganAtMs: number | undefined;
  /** The first value of `#beganAtMs`, if the reader has begun anew since then. */
  #firstBeganAtMs: number | undefined;
  /** The machines that have told the program that its reader is new. */
  readonly #newAt = new Set<string>();
  /** Whether the last answer has told the program to stay with its node. */
  #mustStay = false;
  /** The Unix time at which a browser has begun, if the node has warned that it begins by the clock. */
  #sinceMs = 0;
  #position: string | undefined;
  #machine: string | undefined;
  #connection: Connection | undefined;

  constructor(ports: HttpPorts, writers: HttpWriters, kind: ReaderKind) {
    this.#ports = ports;
    this.#writers = writers;
    this.#kind = kind;
    this.#isNamed = kind === "positions" || kind === "marks";
    this.#wantsOnlyNew = kind !== "after" && ports.random.chance(0.5);
    if (!this.#wantsOnlyNew) this.#beganAtMs = -1;
  }

  step(): void {
    const { random } = this.#ports;
    if (random.chance(0.2)) this.#connection?.leave();
    if (random.chance(0.7)) this.connect();
  }

  /** Opens a stream, unless the program has one. */
  connect(): void {
    if (this.#connection !== undefined) return;
    const { world, random } = this.#ports;
    if (this.#machine === undefined || (random.chance(0.5) && !this.#mustStay))
      this.#machine = this.#ports.anyMachine();
    const isLive = this.#kind === "browser" || world.phase !== "faults" || random.chance(0.75);
    const request = this.#request(isLive);
    world.log(`the reader with ${this.#kind} asks ${this.#machine} for ${request.url.slice(0, 60)}`);
    this.#connection = this.#ports.send(this.#machine, request);
    void this.#read(this.#connection, this.#machine, isLive).then(() => {
      this.#connection = undefined;
    });
  }

  #request(isLive: boolean): HttpRequest {
    const [kind, position] = [this.#kind, this.#position];
    const url = `${PATH}?live=${Number(isLive)}${this.#wantsOnlyNew ? "&last=0" : ""}`;
    if (this.#isNamed) return { method: "GET", url: `${url}&reader=${kind}&marks=${Number(kind === "marks")}` };
    if (kind === "browser")
      return {
        method: "GET",
        url: `${url}&warnings=1`,
        headers: { accept: "text/event-stream", "last-event-id": position ?? "" },
      };
    if (position === undefined) return { method: "GET", url };
    return this.#ports.random.chance(0.5)
      ? { method: "GET", url: `${url}&after=${position}` }
      : { method: "POST", url: url.replace("?", "/read?"), body: position };
  }

  async #read(connection: Connection, machine: string, isLive: boolean): Promise<void> {
    const { world, random } = this.#ports;
    const askedAtMs = world.nowMs;
    const received: Received[] = [];
    let isFirst = true;
    for (let text = await connection.next(); text !== undefined; text = await connection.next()) {
      if (connection.status !== 200) return connection.leave();
      if (this.#isNamed && isFirst) this.#onNamedAnswer(connection.warnings, machine);
      isFirst = false;
      for (const message of text.split(this.#kind === "browser" ? "\n\n" : "\n")) {
        await this.#take(message, received, machine);
        if (message === "" || world.phase !== "faults") continue;
        if (random.chance(0.03)) return connection.leave();
        if (random.chance(0.05)) await world.mesh.sleep(random.pick([100, 3_000, 8_000]));
      }
    }
    if (!isLive && connection.isComplete) this.#judgeExport(machine, askedAtMs, received);
  }

  #onNamedAnswer(warnings: readonly string[], machine: string): void {
    const { world } = this.#ports;
    if (warnings.length > 0) world.log(`${machine} warns the reader with ${this.#kind}: ${warnings}`);
    this.#mustStay = warnings.includes("cursor-not-copied");
    this.#firstBeganAtMs ??= this.#beganAtMs;
    // A node repeats `new-reader` until the first confirmation. Only another node's warning announces a new beginning.
    if (warnings.includes("new-reader") && !this.#newAt.has(machine)) this.#beganAtMs = undefined;
    if (warnings.includes("new-reader")) this.#newAt.add(machine);
    this.#beganAtMs ??= world.nowMs;
  }

  /** Handles one line or one server-sent event. `received` holds the stream's events that are not handled yet. */
  async #take(message: string, received: Received[], machine: string): Promise<void> {
    const { world, random } = this.#ports;
    const line = /\{.*/.exec(message)?.[0];
    const { text, writer, mark, position: inLine } = JSON.parse(line ?? "{}");
    const position = this.#kind === "browser" ? /^id: (.*)/.exec(message)?.[1] : inLine;
    if (line !== undefined) received.push({ serial: JSON.parse(text).serial, writer });
    if ((position ?? mark) === undefined) return;
    if (this.#kind !== "browser" && world.phase === "faults" && random.chance(0.4)) return;
    const covered = received.filter((each) => position !== undefined || each.writer === writer);
    received.splice(0, received.length, ...received.filter((each) => !covered.includes(each)));
    for (const { serial } of covered) this.#handled.add(serial);
    world.log(`the reader with ${this.#kind} handles [${covered.map(({ serial }) => serial)}] from ${machine}`);
    if (message.includes("event: warning\ndata: start-by-clock"))
      this.#sinceMs = Number(position.slice("since:".length));
    if (!this.#isNamed) return this.#keep(position);
    // After the faults, the program only has to catch up, and further confirmations would prove nothing.
    if (world.phase !== "faults") return;
    const confirmation = this.#ports.send(machine, {
      method: "PUT",
      url: `${PATH}/readers/${this.#kind}`,
      body: line!,
    });
    if (random.chance(0.2)) world.mesh.clock.after(random.int(8), () => confirmation.leave());
    await confirmation.body();
  }

  #keep(position: string): void {
    this.#position = position;
    this.#beganAtMs ??= this.#ports.world.nowMs;
  }

  #isOwed(serial: number): boolean {
    return !this.#handled.has(serial) && this.#writers.offered[serial]!.atMs > (this.#beganAtMs ?? Infinity);
  }

  /** An export that ends without an error includes every event that its node had appended before. */
  #judgeExport(machine: string, askedAtMs: number, received: readonly Received[]): void {
    const { world } = this.#ports;
    const missing = this.#writers.offered.findIndex(
      ({ order, storedAtMs = askedAtMs }, serial) =>
        order.machine === machine &&
        storedAtMs < askedAtMs &&
        this.#isOwed(serial) &&
        !received.some((each) => each.serial === serial),
    );
    if (world.cases.violates(EXPORT_IS_COMPLETE, undefined, missing >= 0))
      world.find("http/short-export", `${machine} has ended an export without its event ${missing}`);
  }

  #owedOf(events: readonly TopicEvent<Sale>[]): (OwedEvent & { readonly serial: number })[] {
    // A log keeps its last write in memory, so `events` can include an event that damage has destroyed on every disk.
    const { destroyed } = this.#ports.world.casualtiesOf(TOPICS.http);
    const beganAtMs = this.#beganAtMs ?? Infinity;
    return events.flatMap(({ json, time }) => {
      const { serial } = json();
      const { atMs } = this.#writers.offered[serial]!;
      if (atMs <= (this.#firstBeganAtMs ?? beganAtMs)) return [];
      return {
        serial,
        isBeforeNewStart: atMs <= beganAtMs,
        isBeforeClock: time < this.#sinceMs,
        isDestroyed: destroyed.has(serial),
      };
    });
  }

  /** Returns those of the `events` for which the program still waits. */
  skipped(events: readonly TopicEvent<Sale>[]): OwedEvent[] {
    const { cases } = this.#ports.world;
    return this.#owedOf(events).filter(
      (each) => !this.#handled.has(each.serial) && cases.excuseOf(RESUMES, each) === undefined,
    );
  }

  judge(events: readonly TopicEvent<Sale>[]): void {
    const { world } = this.#ports;
    for (const each of this.#owedOf(events))
      if (world.cases.violates(RESUMES, each, !this.#handled.has(each.serial)))
        world.find("http/skipped", `the reader with ${this.#kind} never got ${each.serial}`);
  }

  leave(): void {
    this.#connection?.leave();
  }
}
