/**
 * Checks that every keeper and reader gets each event exactly once, and that no process leaks memory or handles. If
 * events are missing, the check keeps waiting as long as their number shrinks.
 *
 * `Soak` owns this object.
 */
import { sleep } from "../../kit/wait.mjs";
import type { Contents, Disks } from "./disks.js";
import { type Events, sizeOf, united, without } from "./events.js";
import type { Journal } from "./journal.js";
import type { Figures, Member } from "./member.js";

/** How far a member's memory and handles may grow beyond their values at the first check. */
const MARGIN: Figures = { memoryBytes: 30e6, handles: 30 };

/**
 * A process counts as leaking if this many measurements show that its memory or handles have grown by more than
 * `MARGIN`. One measurement is not enough, because work in progress also takes memory.
 */
const MEASUREMENTS = 10;
const MEASURE_EVERY_MS = 3_000;

interface Gap {
  readonly who: string;
  readonly events: Events;
}

export class Check {
  readonly #members: readonly Member[];
  readonly #disks: Disks;
  readonly #journal: Journal;
  /** If no missing event arrives for this long, the events that are still missing count as lost. */
  readonly #patienceMs: number;
  readonly #firstFigures = new Map<Member, Figures>();

  constructor(members: readonly Member[], disks: Disks, journal: Journal, patienceMs: number) {
    this.#members = members;
    this.#disks = disks;
    this.#journal = journal;
    this.#patienceMs = patienceMs;
  }

  /**
   * Checks that the keepers and readers have every confirmed event, and resolves with the number of events checked. All
   * members must be running. `isLast` means that appending has stopped. Keepers and readers must then also have the
   * events that are on some disk but were never confirmed.
   */
  async run(isLast: boolean): Promise<number> {
    this.#journal.note("a check begins");
    const contents = await this.#disks.look();
    const promised = this.#members.map(({ appended }) => appended.promised);
    const wanted = united([...promised, ...(isLast ? contents.values() : [])]);
    // Make each keeper read its whole log. A keeper notices damage in older files only when it reads them, and only
    // then fetches the lost events again.
    for (const member of this.#members) if (member.work.keeps) await member.readAll("disk");
    const complete = await this.#untilComplete(wanted);
    for (const member of this.#members) {
      // Only some members read the whole topic, because doing so on all members would take too long.
      if (member.work.keeps) await this.#read(member, wanted, complete, "disk");
      if (member.work.reads === "again and again") await this.#read(member, wanted, complete);
    }
    await this.#compareFigures();
    this.#journal.throwProblems();
    this.#journal.note(`all have ${sizeOf(wanted)} events`);
    return sizeOf(wanted);
  }

  /** A program that reads the whole topic must get each event once. */
  async #read(member: Member, wanted: Events, contents: Contents, from?: "disk"): Promise<void> {
    const { events, doubled } = await member.readAll(from);
    const who = `a program on ${member.name} that reads everything${from === "disk" ? " on its disk" : ""}`;
    const lacking = without(wanted, events);
    if (lacking.size > 0) this.#disks.wrong(`${who} lacks ${sizeOf(lacking)} events`, lacking, contents);
    if (doubled.size > 0) this.#disks.wrong(`${who} gets ${sizeOf(doubled)} events twice`, doubled, contents);
  }

  async #untilComplete(wanted: Events): Promise<Contents> {
    let least = Number.POSITIVE_INFINITY;
    let deadlineMs = 0;
    for (;;) {
      const contents = await this.#disks.look();
      const gaps = this.#gaps(wanted, contents);
      this.#journal.throwProblems();
      const count = gaps.reduce((sum, { events }) => sum + sizeOf(events), 0);
      if (count === 0) return contents;
      if (count < least) deadlineMs = Date.now() + this.#patienceMs;
      least = Math.min(count, least);
      if (Date.now() > deadlineMs) {
        const who = gaps.map((gap) => `${gap.who} lacks ${sizeOf(gap.events)} events`);
        this.#disks.wrong(who.join("\n"), united(gaps.map(({ events }) => events)), contents);
      }
      await sleep(1_000);
    }
  }

  #gaps(wanted: Events, contents: Contents): Gap[] {
    const gaps: Gap[] = [];
    for (const member of this.#members) {
      const { name, work, read } = member;
      const again = read.next();
      if (again.size > 0)
        this.#disks.wrong(`the reader of ${name} has got ${sizeOf(again)} events twice`, again, contents);
      if (work.keeps) gaps.push({ who: name, events: without(wanted, contents.get(member)!) });
      if (work.reads !== undefined) gaps.push({ who: `the reader of ${name}`, events: without(wanted, read.got) });
    }
    return gaps.filter(({ events }) => events.size > 0);
  }

  async #compareFigures(): Promise<void> {
    for (const member of this.#members) {
      let now = await member.figures();
      const first = this.#firstFigures.get(member) ?? now;
      this.#firstFigures.set(member, first);
      const grown = () => (["memoryBytes", "handles"] as const).filter((key) => now[key] > first[key] + MARGIN[key]);
      for (let count = 1; grown().length > 0 && count < MEASUREMENTS; count++) {
        await sleep(MEASURE_EVERY_MS);
        now = await member.figures();
      }
      this.#journal.note(`${member.name} uses ${(now.memoryBytes / 1e6).toFixed(1)} MB and ${now.handles} handles`);
      for (const key of grown())
        this.#journal.problem(
          `${key} of ${member.name}: ${now[key]}, and ${first[key]} at the first check; see ${await member.heapSnapshot()}`,
        );
    }
  }
}
