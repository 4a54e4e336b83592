/**
 * Tracks which disks have which events. The soak test normally damages a disk only if all events on that disk also
 * exist on other disks.
 *
 * `Soak` owns this object. Scans and changes of disks run one at a time.
 */
import { type Events, has, sizeOf, without } from "./events.js";
import { explain } from "./explanation.js";
import type { Journal } from "./journal.js";
import type { Member } from "./member.js";

export type Contents = ReadonlyMap<Member, Events>;

export class Disks {
  readonly #members: readonly Member[];
  readonly #journal: Journal;
  #turn: Promise<unknown> = Promise.resolve();
  /**
   * The test damages disks on purpose. The most recent damage may have destroyed copies of events that were appended up
   * to this time. The test therefore checks the number of copies only for later events.
   */
  #changesUntilMs = 0;

  constructor(members: readonly Member[], journal: Journal) {
    this.#members = members;
    this.#journal = journal;
  }

  /** Returns the events that each member's disk has now. */
  look(): Promise<Contents> {
    return this.#inTurn(() => this.#look());
  }

  /**
   * Applies `change` to a member's disk, but only if all events on that disk also exist on other disks. `change`
   * returns a description for the test's log. Kill or freeze the member before calling this method.
   */
  change(member: Member, change: () => Promise<string>, noticedInMs: number): Promise<void> {
    return this.#inTurn(async () => {
      const contents = await this.#look();
      const others = [...contents].flatMap(([other, events]) => (other === member ? [] : [events]));
      const only = sizeOf(without(contents.get(member)!, ...others));
      if (only === 0) await this.#change(member, contents, change, noticedInMs);
      else {
        this.#journal.note(`${member.name} keeps its disk, because no other one has ${only} of its events`);
        this.#journal.count("disks left alone");
      }
    });
  }

  /** Applies `change` to the disks of all these members, even if that destroys the last copy of an event. */
  lose(members: readonly Member[], change: (member: Member) => Promise<string>): Promise<void> {
    return this.#inTurn(async () => {
      const contents = await this.#look();
      for (const member of members) await this.#change(member, contents, () => change(member));
    });
  }

  async #change(member: Member, contents: Contents, change: () => Promise<string>, noticedInMs = 0): Promise<void> {
    const what = await change();
    member.files.forget();
    this.#changesUntilMs = Math.max(this.#changesUntilMs, Date.now() + noticedInMs);
    this.#journal.note(`${member.name}: ${what}`, contents.get(member));
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#turn.then(work);
    this.#turn = result.catch(() => {});
    return result;
  }

  async #look(): Promise<Contents> {
    const appended = this.#members.flatMap((writer) => writer.appended.next().map((event) => ({ writer, ...event })));
    const contents = new Map<Member, Events>();
    for (const member of this.#members) if (member.hasLog) contents.set(member, await member.files.events());
    for (const { writer, life, n, copies = 0, askedAtMs } of appended) {
      // Skip events that were appended before the test last damaged a disk, because that damage may have destroyed a
      // keeper's copy.
      if (copies === 0 || askedAtMs <= this.#changesUntilMs) continue;
      const keepers = [...contents].filter(([{ work }, events]) => work.keeps && has(events, life, n));
      const count = keepers.filter(([keeper]) => keeper !== writer).length;
      if (count < copies)
        this.wrong(`confirmed with ${copies} copies, and has ${count}`, new Map([[life, [[n, n]]]]), contents);
    }
    return contents;
  }

  /** Fails the run, and reports all that is known about these events. */
  wrong(what: string, events: Events, contents: Contents): void {
    this.#journal.problem(`${what}\n${explain(events, this.#members, contents, this.#journal)}`);
  }
}
