/**
 * Simulates a till in a browser. It asks any node for the receipts of appended events, changes prices, and watches the
 * events and the prices in one stream, which it reads slowly, breaks, and moves from node to node.
 */
import type { TopicEvent } from "@meshwork/events";
import type { Random } from "@meshwork/protocol/testing";
import { batchesOn } from "../events/damages.js";
import { FIND_HOME_MS } from "../events/leaves.js";
import type { Sale } from "../events/writers.js";
import { RECEIPT_IS_TRUE, WATCH_MISSES_NOTHING } from "./http-excuses.js";
import { Page } from "./http-page.js";
import type { HttpPorts } from "./http-port.js";
import type { HttpWriters } from "./http-writers.js";
import { TOPICS } from "./world.js";

/** No node has written this event, so its receipt has to become `absent`. */
const NEVER_WRITTEN = "0123456789ab/1";
const textOf = (values: Iterable<readonly [string, unknown]>): string => JSON.stringify([...values].sort());

export class HttpTill {
  readonly #ports: HttpPorts;
  readonly #writers: HttpWriters;
  readonly #random: Random;
  readonly #page = new Page({ topic: TOPICS.http }, { table: TOPICS.prices });
  /** Maps the id of each event that was called absent to the machine that has said so. */
  readonly #absent = new Map<string, string>();
  #machine = "";

  constructor(ports: HttpPorts, writers: HttpWriters) {
    const { world } = ports;
    const random = ports.random.fork();
    const contents = new Map<string, string>();
    this.#ports = ports;
    this.#writers = writers;
    this.#random = random;
    this.#page.pause = () =>
      world.phase === "faults" && random.chance(0.1) ? world.mesh.sleep(random.int(6_000)) : undefined;
    this.#page.onUpdate = (position) => {
      const text = textOf(this.#page.values);
      if ((contents.get(position) ?? text) !== text)
        world.find("http/wrong-table", `the position ${position} stands for ${text} and ${contents.get(position)}`);
      contents.set(position, text);
    };
  }

  step(): void {
    const [ports, random] = [this.#ports, this.#random];
    if (random.chance(0.2)) this.#page.connection?.leave();
    if (random.chance(0.7)) this.#connect();
    if (random.chance(0.6)) void this.#ask(ports.anyMachine(), this.#writers.answers.slice(-12));
    if (!random.chance(0.5)) return;
    const change = { url: `/tables/${TOPICS.prices}/item-${random.int(6)}`, body: `${random.int(1_000)}` };
    ports.send(ports.anyMachine(), { method: random.chance(0.3) ? "DELETE" : "PUT", ...change });
  }

  #connect(): void {
    if (this.#page.connection !== undefined) return;
    if (this.#machine === "" || this.#random.chance(0.5)) this.#machine = this.#ports.anyMachine();
    this.#ports.world.log(`the till watches at ${this.#machine}`);
    void this.#page.watch((request) => this.#ports.send(this.#machine, request));
  }

  async #ask(machine: string, events: readonly (readonly [serial: number, id: string])[]): Promise<string[]> {
    const { world } = this.#ports;
    const body = JSON.stringify({ ids: events.map(([, id]) => id) });
    const text = await this.#ports
      .send(machine, { method: "POST", url: `/topics/${TOPICS.http}/receipts`, body })
      .body();
    const receipts: string[] = JSON.parse(text ?? "{}").receipts ?? [];
    world.log(`${machine} says ${receipts} of ${events.map(([serial]) => serial)}`);
    const disks = world.keepers.map(({ drive }) => drive.diskAt(`topics/shop/${TOPICS.http}`));
    const kept = receipts.includes("kept") ? disks.flatMap((disk) => batchesOn(disk)) : [];
    for (const [at, [serial, id]] of events.entries()) {
      if (receipts[at] === "absent") this.#absent.set(id, machine);
      if (receipts[at] !== "kept") continue;
      const isAtKeeper = kept.some(({ batch }) => batch.bytes.includes(JSON.stringify({ serial })));
      if (world.cases.violates(RECEIPT_IS_TRUE, { mayBeLostSince: this.#mayBeLost(serial) }, !isAtKeeper))
        world.find("http/wrong-receipt", `${machine} calls ${serial} kept, but no keeper has it`);
    }
    return receipts;
  }

  #mayBeLost(serial: number): boolean {
    const { world } = this.#ports;
    const faults = world.mainTopic === TOPICS.http ? world.history.since(this.#writers.offered[serial]?.atMs ?? 0) : [];
    return world.casualtiesOf(TOPICS.http).damaged.has(serial) || faults.some(({ kind }) => kind === "lost-file");
  }

  /** `events` are all events that the mesh holds in the end. */
  async judge(events: readonly TopicEvent<Sale>[]): Promise<void> {
    await this.#judgeReceipts(events);
    await this.#judgeStream(events);
    this.#page.connection?.leave();
  }

  async #judgeReceipts(events: readonly TopicEvent<Sale>[]): Promise<void> {
    const { world } = this.#ports;
    const machine = this.#ports.anyMachine();
    const asked = events.slice(-100).map(({ id, json }) => [json().serial, id] as const);
    asked.push([-2, `${world.mesh.machine(machine).id}/${NEVER_WRITTEN}`]);
    let open = asked;
    await world.settle(async () => {
      const receipts = await this.#ask(machine, asked);
      open = asked.filter(([serial], at) => receipts[at] !== (serial < 0 ? "absent" : "kept"));
      return open.length;
    }, FIND_HOME_MS);
    if (open.length > 0) world.find("http/failed", `${machine} never gives the final receipt for ${open[0]}`);
    for (const { id, json } of events)
      if (world.cases.violates(RECEIPT_IS_TRUE, { mayBeLostSince: false }, this.#absent.has(id)))
        world.find(
          "http/wrong-receipt",
          `${this.#absent.get(id)} has called ${json().serial} absent, but it has arrived`,
        );
  }

  async #judgeStream(events: readonly TopicEvent<Sale>[]): Promise<void> {
    const [{ world }, page] = [this.#ports, this.#page];
    const countOf = (id: string) => page.events.filter((event) => event.id === id).length;
    let table = "";
    await world.settle(async () => {
      this.#connect();
      const text = await this.#ports.send(this.#machine, { method: "GET", url: `/tables/${TOPICS.prices}` }).body();
      table = textOf(Object.entries(JSON.parse(text ?? "{}")));
      return events.filter(({ id }) => countOf(id) === 0).length + Number(table !== textOf(page.values));
    }, FIND_HOME_MS);
    if (table !== textOf(page.values))
      world.find("http/wrong-table", `the till has ${textOf(page.values)}, and ${this.#machine} has ${table}`);
    for (const { id, json } of events)
      if (world.cases.violates(WATCH_MISSES_NOTHING, undefined, countOf(id) !== 1))
        world.find("http/skipped", `the till's stream has brought ${json().serial} ${countOf(id)} times`);
  }
}
