/**
 * Decides which fault strikes when. Each run injects a fixed list of faults, which includes every kind, and fills the
 * remaining time with random faults. A run of less than an hour shortens the faults and the pauses between them, but
 * still injects every fault on the list.
 */
import { Random } from "@meshwork/protocol/testing";
import { sleep } from "../../kit/wait.mjs";
import type { Chain } from "./chain.js";
import { type Fault, Faults } from "./faults.js";
import type { Journal } from "./journal.js";
import type { Outage } from "./judges.js";
import type { Traffic } from "./traffic.js";
import type { Watch } from "./watch.js";

const FAULT_MS = 45_000;
const SHORTEST_FAULT_MS = 4_000;
/**
 * A fault's `noticeMs` is the time within which the console must notice it. The faults that every run injects last this
 * much longer than their `noticeMs`. During that extra time, the console must not show the mesh as healthy.
 */
const JUDGED_MS = 15_000;
const PAUSE_MS = 15_000;
const GREEN_WAIT_MS = 90_000;
const RESTART_EVERY_MS = 25_000;

export interface Running {
  readonly chain: Chain;
  readonly traffic: Traffic;
  readonly watch: Watch;
  readonly journal: Journal;
}

export class Schedule {
  /** For each kind of fault, the names of the targets that it has struck so far. */
  readonly struck: Record<string, string[]> = {};
  readonly outages: Outage[] = [];
  readonly #running: Running;
  readonly #faults: Faults;
  readonly #random: Random;
  readonly #scale: number;
  readonly #endMs: number;
  #isOver = false;

  constructor(running: Running, minutes: number, seed: number) {
    this.#running = running;
    this.#faults = new Faults(running.chain, running.traffic);
    this.#random = new Random(seed);
    this.#scale = Math.min(1, minutes / 60);
    this.#endMs = Date.now() + minutes * 60_000;
  }

  async run(): Promise<void> {
    void this.#restartNowAndThen(this.#random.fork());
    await sleep(PAUSE_MS);
    await this.#everyKind();
    const { chain } = this.#running;
    const random = this.#random;
    while (Date.now() < this.#endMs) {
      const site = random.pick(random.pick([chain.keepers, chain.hubs, chain.tills]));
      const kind = random.pick(["kill", "freeze", "cut", "fillDisk"] as const);
      await this.#inflict(this.#faults[kind](site), random.intBetween(1_000, FAULT_MS));
    }
    this.#isOver = true;
  }

  async #everyKind(): Promise<void> {
    const { chain, journal } = this.#running;
    const { office, hubs, tills, trucks } = chain;
    const faults = this.#faults;
    const random = this.#random;
    const [restored, stolen] = random.sample(tills, 2);
    await this.#inflict(faults.kill(random.pick(hubs)));
    await this.#inflict(faults.freeze(random.pick(tills)));
    for (const site of [chain.depot, ...random.sample([...hubs, ...tills], hubs.length + tills.length)]) {
      await journal.step(this.#count("upgrade", site.name), () => chain.upgrade(site));
      await sleep(PAUSE_MS * this.#scale);
    }
    for (const site of [office, restored!]) await journal.step(`backup: ${site.name}`, () => faults.backUp(site));
    // Even a short run keeps this fault at its full length, so that every run checks whether the console notices a
    // fault.
    await this.#inflict(faults.cut(random.pick(hubs)), FAULT_MS);
    const list: (() => Fault)[] = [
      () => faults.kill(office),
      () => faults.freeze(random.pick(chain.keepers)),
      () => faults.cut(random.pick(chain.keepers)),
      () => faults.cut(trucks[0]!),
      () => faults.fillDisk(random.pick(chain.keepers)),
      () => faults.fillDisk(random.pick(hubs)),
      () => faults.fillDisk(random.pick(chain.tills)),
      () => faults.fillDisk(trucks[0]!),
      () => faults.crashDatabase(),
      () => faults.crashBucket(),
      () => faults.restore(office),
      () => faults.restore(restored!),
      () => faults.replaceKeeper(),
      () => faults.revoke(stolen!),
    ];
    for (const next of random.sample(list, list.length)) await this.#inflict(next());
  }

  async #inflict(fault: Fault, lastsMs = this.#lengthOf(fault)): Promise<void> {
    const { journal, watch } = this.#running;
    const what = this.#count(fault.kind, fault.target);
    const { noticeMs = Infinity } = fault;
    const isJudged = lastsMs > noticeMs;
    // First wait until the console shows the mesh as healthy. Otherwise an alert from the previous fault could look as
    // if the console had noticed this fault.
    const limitMs = Date.now() + GREEN_WAIT_MS * (isJudged ? 1 : this.#scale);
    while (!watch.isGreen && Date.now() < limitMs) await sleep(500);
    if (isJudged) watch.beforeFaults.push({ isGreen: watch.isGreen });
    await journal.step(`${what}, for ${Math.round(lastsMs / 1_000)} s`, async () => {
      await fault.strike();
      const fromMs = Date.now() + noticeMs;
      await sleep(lastsMs);
      this.outages.push({ what, fromMs, untilMs: Date.now() });
    });
    await journal.step(`  repair ${fault.target}`, async () => fault.repair());
    await sleep(PAUSE_MS * this.#scale);
  }

  #lengthOf({ noticeMs }: Fault): number {
    return Math.max(SHORTEST_FAULT_MS, this.#scale * (noticeMs === undefined ? FAULT_MS : noticeMs + JUDGED_MS));
  }

  /**
   * While the other faults run, this method kills and restarts workers, and the leaves that simulate trucks. The first
   * truck is spared, because other faults cut its uplink and fill its disk.
   */
  async #restartNowAndThen(random: Random): Promise<void> {
    const { chain, traffic, journal } = this.#running;
    for (let round = 0; !this.#isOver; round++) {
      await sleep(random.int(2 * RESTART_EVERY_MS));
      if (this.#isOver) return;
      const [target, service] =
        round % 2 ? ["worker", random.pick(traffic.workers)] : ["truck", random.pick(chain.trucks.slice(1)).node];
      await journal.step(`  ${this.#count("kill and immediate restart", target)}`, async () => {
        await service.stop();
        service.start();
      });
    }
  }

  #count(kind: string, target: string): string {
    this.struck[kind] = [...(this.struck[kind] ?? []), target];
    return `${kind}: ${target}`;
  }
}
