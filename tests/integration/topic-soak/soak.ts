/** Runs members, injects faults, and regularly checks that no event is lost or duplicated. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Random } from "@meshwork/protocol/testing";
import { sleep } from "../../kit/wait.mjs";
import { Check } from "./check.js";
import { Disks } from "./disks.js";
import { FAULTS, type Ground, loseDisk, type PlannedFault, plannedFaults } from "./faults.js";
import { Journal } from "./journal.js";
import { Member, type Work } from "./member.js";

const RUNS = join(import.meta.dirname, "..", "..", "..", "out", "topic-soak");
const MAX_FAULTS = 3;
const CHECK_EVERY_MS = 150_000;

export interface SoakOptions {
  readonly seed: number;
  readonly members: Readonly<Record<string, Work>>;
  /** The faults to inject. Default: all. */
  readonly faults?: readonly string[] | undefined;
  /**
   * The soak test waits for nodes to receive the events that they still lack. If none of these events arrives for this
   * long, they count as lost. Default 120,000.
   */
  readonly patienceMs?: number;
}

export class Soak implements Ground {
  readonly #options: SoakOptions;
  readonly #directory: string;
  readonly #journal: Journal;
  readonly #members: readonly Member[];
  readonly #disks: Disks;
  readonly #check: Check;

  private constructor(options: SoakOptions) {
    this.#options = options;
    mkdirSync(RUNS, { recursive: true });
    this.#directory = mkdtempSync(join(RUNS, `${options.seed}-`));
    this.#journal = new Journal(this.#directory);
    const onEnded = (name: string, how: string) => this.#journal.problem(`${name} has ended by itself: ${how}`);
    this.#members = Object.entries(options.members).map(
      ([name, work]) => new Member(name, work, join(this.#directory, name), onEnded),
    );
    this.#disks = new Disks(this.#members, this.#journal);
    this.#check = new Check(this.#members, this.#disks, this.#journal, options.patienceMs ?? 120_000);
  }

  /**
   * Sets up a new soak test, runs `work` with it, and cleans up. The file that lists the injected faults is always
   * kept. After a failure, the files of all members are kept too.
   */
  static async use(options: SoakOptions, work: (soak: Soak) => Promise<void>): Promise<void> {
    const soak = new Soak(options);
    let isRight = false;
    try {
      for (const member of soak.#members) {
        if (member.work.diskBytes !== undefined) soak.#mount(member, member.work.diskBytes);
        await soak.start(member);
      }
      await work(soak);
      isRight = true;
    } finally {
      await Promise.all(soak.#members.map((member) => member.end(!isRight)));
      if (isRight) for (const { directory } of soak.#members) rmSync(directory, { recursive: true });
    }
  }

  #mount(member: Member, bytes: number): void {
    try {
      member.mount(bytes);
    } catch (error) {
      const why = (error as Error).message.trim();
      console.log(`The disk of ${member.name} never gets full, because it cannot have a small one of its own: ${why}`);
    }
  }

  note(text: string): void {
    this.#journal.note(text);
  }

  async start(member: Member): Promise<void> {
    const keepers = this.#members.filter(({ work }) => work.keeps).length;
    const seeds = this.#members.flatMap(({ seed }) => (seed === undefined || seed === member.seed ? [] : [seed]));
    for (let tries = 1; ; tries++) {
      // A failed start is retried only if the member's disk was full. Read `isFull` before the start, because the disk
      // may have space again by the time the start has failed.
      const isFull = member.smallDisk?.isFull;
      const copies = new Random(this.#options.seed, `${member.name}.${member.lives}`).int(keepers);
      try {
        await member.start(seeds, copies);
        return this.note(
          `${member.name} runs${member.work.appendEveryMs ? ` and appends with copies: ${copies}` : ""}`,
        );
      } catch (error) {
        if (tries === 1) this.note(`${member.name} does not start: ${(error as Error).message}`);
        if (!isFull) throw error;
        await sleep(1_000);
      }
    }
  }

  async kill(member: Member): Promise<void> {
    await member.kill();
    this.note(`${member.name} is killed`);
  }

  changeDisk(member: Member, change: () => Promise<string>, noticedInMs = 0): Promise<void> {
    return this.#disks.change(member, change, noticedInMs);
  }

  /** Injects faults for `forMs`, and resolves with the final number of events. */
  async run(forMs: number): Promise<number> {
    const endsAtMs = Date.now() + forMs;
    const running = new Map<Member, Promise<void>>();
    const steady = this.#pickSteady();
    let checksAtMs = Date.now() + CHECK_EVERY_MS;
    try {
      for (const fault of plannedFaults(this.#options.seed, this.#members, this.#options.faults)) {
        await sleep(fault.pauseMs);
        while (running.has(fault.member) || running.size >= MAX_FAULTS) await Promise.race(running.values());
        this.#journal.throwProblems();
        if (Date.now() > endsAtMs) break;
        if (Date.now() > checksAtMs) {
          await Promise.all(running.values());
          await this.check();
          checksAtMs = Date.now() + CHECK_EVERY_MS;
        }
        const isSpared = steady.includes(fault.member) && Date.now() > endsAtMs - forMs / 2;
        const striking = this.#strike(isSpared ? { ...fault, name: "freeze" } : fault);
        running.set(
          fault.member,
          striking.finally(() => running.delete(fault.member)),
        );
      }
    } finally {
      await Promise.all(running.values());
    }
    await Promise.all(this.#members.map((member) => member.settle()));
    const events = await this.check(true);
    console.log(`seed ${this.#options.seed}: everybody has ${events} events; ${this.#journal.counts}`);
    return events;
  }

  /**
   * Picks one keeper, one writer and one reader to run without restarts in the second half of the soak. A memory leak
   * then has time to show. Faults may still freeze these members.
   */
  #pickSteady(): Member[] {
    const random = new Random(this.#options.seed, "steady");
    const kinds = ["keeps", "appendEveryMs", "reads"] as const;
    return kinds.map((kind) => random.pick(this.#members.filter(({ work }) => work[kind] !== undefined)));
  }

  async #strike({ name, member, random }: PlannedFault): Promise<void> {
    this.#journal.count(name);
    try {
      await FAULTS[name](this, member, random);
    } catch (error) {
      this.#journal.problem(`${name} of ${member.name}: ${(error as Error).stack}`);
    }
  }

  check(isLast = false): Promise<number> {
    return this.#check.run(isLast);
  }

  /**
   * Destroys every copy of some events, which none of the soak's regular faults does. The soak's next `check` is
   * expected to notice the loss and fail.
   */
  async loseEvents(): Promise<void> {
    const [first, ...others] = this.#members.filter(({ work }) => work.keeps);
    for (const keeper of others) await this.kill(keeper);
    // Let the writers append for five seconds. The other keepers are down, so only the first keeper stores these
    // events.
    await sleep(5_000);
    const writers = this.#members.filter(({ work }) => work.appendEveryMs !== undefined);
    const struck = [...new Set([first!, ...writers])];
    for (const member of struck) await this.kill(member);
    await this.#disks.lose(struck, loseDisk);
    for (const member of new Set([...struck, ...others])) await this.start(member);
  }
}
