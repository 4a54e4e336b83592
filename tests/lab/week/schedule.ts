/**
 * Decides which fault strikes when. Each run injects a fixed list of faults, which includes every kind, and fills the
 * remaining time with random faults. A run of less than an hour shortens the pauses, and the faults that need no person,
 * but still injects every fault on the list. A run can also be limited to some kinds of faults.
 */
import { Random } from "@meshwork/protocol/testing";
import { sleep } from "../../kit/wait.mjs";
import type { Chain } from "./chain.js";
import { DAMAGES, type Damage, damage } from "./damage.js";
import { type Backup, type Fault, Faults, overlapping } from "./faults.js";
import type { Journal } from "./journal.js";
import type { Emergency, OrdinaryOutage, Outage } from "./judges.js";
import type { Site } from "./site.js";
import { TARGETS } from "./stores.js";
import type { Traffic } from "./traffic.js";
import type { Watch } from "./watch.js";

const FAULT_MS = 45_000;
const SHORTEST_FAULT_MS = 4_000;
/**
 * A fault's `noticeMs` is the time within which the console must notice it. The faults that every run injects last this
 * much longer than their message may take. During that extra time, the console must not show the mesh as healthy.
 */
const JUDGED_MS = 15_000;
/** A shop's night without an uplink. It outlasts the ten minutes after which waiting events raise an alert. */
const NIGHT_MS = 660_000;
/** After an ordinary outage, no fault strikes for this long, so that the sites' return is judged too. */
const RETURN_MS = 60_000;
/** A node that has just started lacks its usual connections and readers, so its usage is measured after this time. */
const SETTLE_MS = 60_000;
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
  readonly ordinaryOutages: OrdinaryOutage[] = [];
  readonly emergencies: Emergency[] = [];
  readonly #running: Running;
  readonly #faults: Faults;
  readonly #random: Random;
  readonly #kinds: readonly string[] | undefined;
  readonly #scale: number;
  readonly #endMs: number;
  #isOver = false;

  /** If `kinds` is given, only these kinds of faults strike. */
  constructor(running: Running, minutes: number, seed: number, kinds?: readonly string[]) {
    this.#kinds = kinds;
    this.#running = running;
    this.#faults = new Faults(running.chain, running.traffic);
    this.#random = new Random(seed);
    this.#scale = Math.min(1, minutes / 60);
    this.#endMs = Date.now() + minutes * 60_000;
  }

  includes(kind: string): boolean {
    return this.#kinds?.includes(kind) ?? true;
  }

  async run(): Promise<void> {
    if (this.includes("kill and immediate restart")) void this.#restartNowAndThen(this.#random.fork());
    await sleep(PAUSE_MS);
    await this.#everyKind();
    const { chain, journal } = this.#running;
    const random = this.#random;
    const groups = [chain.keepers, chain.hubs, chain.tills];
    // One node of each group is no longer restarted, so that a leak has time to show.
    const steady = groups.map((sites) => random.pick(sites.filter((site) => this.#running.watch.firstUsage.has(site))));
    while (Date.now() < this.#endMs) {
      const site = random.pick(random.pick(groups));
      const faults = (["freeze", "cut", "fillDisk"] as const).map((kind) => this.#faults[kind](site));
      if (!steady.includes(site)) faults.push(this.#faults.kill(site), this.#faults.stop(site));
      if (!chain.hubs.includes(site))
        faults.push(this.#damage(random.pick(DAMAGES), site, !steady.includes(site) && random.chance(0.5)));
      const chosen = faults.filter(({ kind }) => this.includes(kind));
      await (chosen.length > 0
        ? this.#inflict(random.pick(chosen), random.intBetween(1_000, FAULT_MS))
        : sleep(PAUSE_MS));
    }
    this.#isOver = true;
    for (const kind of this.#kinds ?? [])
      if (!(kind in this.struck)) journal.failures.push(`no fault is called ${kind}`);
  }

  #damage(kind: Damage, site: Site, isKilled: boolean): Fault {
    return damage(this.#running, kind, site, isKilled, this.#random.fork());
  }

  /** Upgrades the nodes one by one. In a run without upgrades, they only restart with their final settings. */
  async #upgrade(): Promise<void> {
    const { chain, journal, traffic, watch } = this.#running;
    const { office, depot, hubs, tills } = chain;
    const sites = [depot, ...this.#random.sample([...hubs, ...tills], hubs.length + tills.length)];
    if (this.includes("upgrade"))
      for (const site of sites) {
        await journal.step(this.#count("upgrade", site.name), () => chain.upgrade(site));
        await sleep(PAUSE_MS * this.#scale);
      }
    else await journal.step("restarting", () => Promise.all([depot, ...hubs].map((site) => chain.upgrade(site))));
    await journal.step("restarting the office", () => chain.upgrade(office));
    traffic.afterUpgrade();
    await sleep(SETTLE_MS);
    await journal.step("measuring the nodes", () =>
      Promise.all([office, ...sites].map(async (site) => watch.firstUsage.set(site, await site.usage()))),
    );
  }

  async #everyKind(): Promise<void> {
    const { chain, journal } = this.#running;
    const { office, hubs, tills, trucks } = chain;
    const faults = this.#faults;
    const random = this.#random;
    const [restored, copied, stolen, lost] = random.sample(tills, 4);
    await this.#inflict(faults.kill(random.pick(hubs)));
    await this.#inflict(faults.freeze(random.pick(tills)));
    await this.#upgrade();
    const copies = random.sample<Backup>(["copy while running", "copy while dead"], 2);
    const backups: (readonly [Site, Backup])[] = [
      [office, "command"],
      [restored!, "command"],
      [office, copies[0]!],
      [copied!, copies[1]!],
    ];
    for (const [site, how] of backups)
      if (this.includes(faults.restore(site, how).kind))
        await journal.step(`backup: ${site.name}, ${how}`, () => faults.backUp(site, how));
    // Even a short run keeps this outage long enough for the console to notice it.
    await this.#inflict(faults.cut(random.pick(hubs)), Math.max(FAULT_MS, this.#scale * NIGHT_MS));
    await this.#inflict(faults.cut(chain.depot));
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
      ...TARGETS.map((name) => () => faults.crashTarget(name)),
      () => faults.jumpClock(chain.depot),
      () => faults.jumpClock(random.pick(hubs)),
      () => faults.jumpClock(random.pick(chain.tills)),
      () => faults.stop(random.pick(chain.keepers)),
      () => faults.stop(random.pick([...hubs, ...chain.tills])),
      () => faults.cut(trucks[1]!),
      () => faults.restartOnFullDisk(random.pick([...chain.keepers, ...chain.tills])),
      // Each of the four kinds of damage strikes once. They are spread over keepers and tills that run or are dead.
      ...random
        .sample(DAMAGES, DAMAGES.length)
        .map(
          (kind, index) => () =>
            this.#damage(kind, random.pick(index < 2 ? chain.keepers : chain.tills), index % 2 === 0),
        ),
      () => {
        const [damaged, killed] = random.sample(chain.keepers, 2);
        const first = this.#damage(random.pick(DAMAGES), damaged!, random.chance(0.5));
        return overlapping(first, faults.kill(killed!), faults.freeze(random.pick(chain.tills)));
      },
      ...backups.map(
        ([site, how]) =>
          () =>
            faults.restore(site, how),
      ),
      () => faults.replaceKeeper(),
      () => faults.replaceTill(lost!),
      () => faults.revoke(stolen!),
    ];
    for (const next of random.sample(list, list.length)) await this.#inflict(next());
  }

  async #inflict(fault: Fault, lastsMs = this.#lengthOf(fault)): Promise<void> {
    if (!this.includes(fault.kind)) return;
    const { journal, traffic, watch } = this.#running;
    const what = this.#count(fault.kind, fault.target);
    const { noticeMs = Infinity, message, offline } = fault;
    const isJudged = lastsMs > noticeMs;
    // First wait until the console shows the mesh as healthy. Otherwise an alert from the previous fault could look as
    // if the console had noticed this fault.
    const limitMs = Date.now() + GREEN_WAIT_MS * (isJudged ? 1 : this.#scale);
    while (!watch.isGreen && Date.now() < limitMs) await sleep(500);
    if (isJudged) watch.beforeFaults.push({ isGreen: watch.isGreen });
    if (fault.changesDisk) traffic.disksChangedAtMs = Infinity;
    const beganMs = Date.now();
    await journal.step(`${what}, for ${Math.round(lastsMs / 1_000)} s`, async () => {
      await fault.strike();
      const fromMs = Date.now() + noticeMs;
      await sleep(lastsMs);
      this.outages.push({ what, fromMs, untilMs: Date.now() });
      if (message !== undefined && lastsMs > message.withinMs)
        this.emergencies.push({ what, code: message.code, fromMs: beganMs, untilMs: Date.now() });
    });
    await journal.step(`  repair ${fault.target}`, async () => fault.repair());
    traffic.prices.repaired(fault.target);
    if (fault.changesDisk) traffic.disksChangedAtMs = Date.now();
    await sleep(Math.max(offline && lastsMs >= FAULT_MS ? RETURN_MS : 0, PAUSE_MS * this.#scale));
    const labels = offline?.map(({ name }) => name);
    if (labels !== undefined) this.ordinaryOutages.push({ what, labels, fromMs: beganMs, untilMs: Date.now() });
  }

  #lengthOf({ message }: Fault): number {
    return message === undefined ? Math.max(SHORTEST_FAULT_MS, this.#scale * FAULT_MS) : message.withinMs + JUDGED_MS;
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
