/**
 * Events whose programs wait for copies. Those that are written together wait together: one question to the keepers answers for all of them.
 *
 * Owner: a replicator. Bound: what the log lets wait for the disk, and the events whose copies are on their way.
 */
import type { EventName } from "@meshwork/log";
import type { EventNames, Wait } from "./topic-core.js";

/** Events of one write. */
export interface CopyGroup {
  readonly wait: Extract<Wait, { readonly kind: "copies" }>;
  readonly waiting: ((isMet: boolean) => void)[];
  /** They have no names yet. */
  unnamed: number;
  names: EventNames | undefined;
  /** The wait is over, and others can still get their names. */
  isMet: boolean | undefined;
}

/** Adds an event that is on this disk. `first`: if these are several, up to that with this name. */
export function named(group: CopyGroup, name: EventName, first: number, done: (isMet: boolean) => void): void {
  group.names = { incarnation: name.incarnation, n: name.n, first: Math.min(first, group.names?.first ?? first) };
  if (group.isMet === undefined) group.waiting.push(done);
  else done(group.isMet);
}

export function end(group: CopyGroup, isMet: boolean): void {
  group.isMet = isMet;
  for (const done of group.waiting.splice(0)) done(isMet);
}

export class Copies {
  /** What is appended now, by how many copies it wants and how long it waits. */
  readonly #open = new Map<string, CopyGroup>();

  /** The log writes what has come so far. */
  seal(): void {
    this.#open.clear();
  }

  /** The group of an event that is about to be appended. `begin`: it is the first one. */
  of(count: number, timeoutMs: number, nowMs: number, begin: (group: CopyGroup) => void): CopyGroup {
    const name = `${count} ${timeoutMs}`;
    const known = this.#open.get(name);
    if (known !== undefined) {
      known.unnamed++;
      return known;
    }
    const group: CopyGroup = {
      wait: {
        kind: "copies",
        count,
        of: () => (group.unnamed === 0 ? group.names : undefined),
        untilMs: nowMs + timeoutMs,
      },
      waiting: [],
      unnamed: 1,
      names: undefined,
      isMet: undefined,
    };
    this.#open.set(name, group);
    begin(group);
    return group;
  }
}
