/**
 * Simulates the programs on the machines. They append events and read topics. A reader saves its position atomically
 * with the values that it has read.
 */

import type { MeshError } from "@meshwork/base";
import { type EventName, positionFromText, positionToText } from "@meshwork/log";
import { encodeEvent } from "@meshwork/protocol";
import type { EventLedger } from "./event-ledger.js";
import { readLive } from "./event-reader.js";
import { UNWANTED, WANTED_KEY } from "./event-value.js";
import { REPEATS_NOTHING } from "./excuses.js";
import type { Links } from "./links.js";
import type { Running, TopicMachine } from "./topic-machine.js";
import type { TopicWorld } from "./topic-world.js";
import { nameOf } from "./trace.js";

/** The checks assume that a keeper learns of all other keepers within this time after it has started. */
const INTRODUCED_MS = 2_000;
const BURST_EVENTS = 50;

export class Programs {
  readonly #world: TopicWorld;
  readonly #links: Links;
  readonly #ledger: EventLedger;

  constructor(world: TopicWorld, links: Links, ledger: EventLedger) {
    this.#world = world;
    this.#links = links;
    this.#ledger = ledger;
  }

  /** Appends events with so many keys at once that they become a wide batch. */
  appendKeys(machine: TopicMachine): void {
    const { random, topics } = this.#world;
    const topic = random.pick(topics);
    for (let n = 0; n < BURST_EVENTS; n++)
      void this.append(machine, 0, topic, random.chance(0.05) ? WANTED_KEY : `${n}`);
  }

  /** Appends a new event, and waits until `wantedCopies` keepers have it. */
  async append(
    machine: TopicMachine,
    wantedCopies: number,
    topic = this.#world.random.pick(this.#world.topics),
    key = WANTED_KEY,
  ): Promise<void> {
    const { life, running } = machine;
    if (running === undefined) return;
    const value = (key === WANTED_KEY ? "" : UNWANTED) + this.#world.newValue();
    const body = Buffer.from(`${value} ${"x".repeat(key === WANTED_KEY ? this.#world.random.int(250) : 0)}`);
    const event = this.#world.hasKeys ? encodeEvent({ key, body }) : body;
    let copies = wantedCopies;
    let name: EventName | undefined;
    try {
      name = await machine.append(topic, event, copies).catch((error) => {
        if ((error as MeshError).code !== "MESH_E_TIMEOUT") throw error;
        copies = 0;
        return undefined;
      });
    } catch {
      return;
    }
    if (life?.isAlive !== true) return;
    const broken = name && machine.promises.appended(topic, name.n);
    if (broken !== undefined) this.#world.fail(`${nameOf(machine)}: ${broken}`);
    await this.#ledger.confirm(value, copies);
  }

  async read(machine: TopicMachine, topic: string, running: Running): Promise<void> {
    const { random, clock, cases } = this.#world;
    const { life } = machine;
    const position = positionFromText(machine.saved.get(topic)?.position ?? "");
    for await (const events of readLive(running, position, this.#world.readsByKey(machine) ? WANTED_KEY : undefined)) {
      if (life?.isAlive !== true) return;
      const before = machine.saved.get(topic)?.values ?? [];
      for (const { writer, value } of events) {
        const hasWarned = [machine, ...this.#world.keepers].some(({ warnedOf }) => warnedOf.has(`${topic} ${writer}`));
        const isUnclear = () => this.#isUnclear(machine, topic, writer);
        if (cases.violates(REPEATS_NOTHING, { hasWarned, isUnclear }, before.includes(value)))
          this.#world.fail(`${value} was read twice${hasWarned ? "" : " without a warning"}`);
      }
      this.#world.excerpts += events.filter(({ isOfExcerpt }) => isOfExcerpt).length;
      const values = [...before, ...events.map(({ value }) => value)];
      machine.saved.set(topic, { position: positionToText(position), values });
      if (random.chance(0.2)) await clock.sleep(random.int(300));
    }
  }

  /**
   * Whether the keepers may be unable to interpret the reader's position.
   *
   * A reader's position records only the last three incarnations of a writer. If no reachable keeper knows any of these
   * incarnations, the keeper that serves the reader cannot tell which events were read. It then sends some events
   * again, which is allowed if it warns. A keeper gets into this situation if it has lost its disk and cannot pull the
   * events again, because the other keepers are unreachable, its new disk is full, or all copies are lost.
   */
  #isUnclear(machine: TopicMachine, topic: string, writer: string): boolean {
    const { keepers, clock, healedAtMs } = this.#world;
    const isCut = keepers.some((one) =>
      keepers.some((other) => one !== other && this.#links.between(one, other).isCut),
    );
    const changedAtMs = Math.max(healedAtMs, ...keepers.map(({ startedAtMs }) => startedAtMs));
    const isNew = clock.nowMs() - changedAtMs < INTRODUCED_MS;
    return isCut || isNew || !machine.isClear(topic, writer, keepers);
  }
}
