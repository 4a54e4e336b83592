/**
 * The oldest event that each group and named reader of a topic has not done.
 *
 * It stays the oldest until the group has done it, or the log has deleted it. Then the search goes on from there. One search serves all groups that need it.
 *
 * Owner: KnownGroups, one for each topic. Bound: the groups that it is asked for.
 */
import { Incarnations, type Log, Position, type ReadOffset } from "@meshwork/log";

export interface Unfinished {
  /** Differs from that of other groups, and of an earlier group with the same name. */
  readonly id: string;
  readonly done: Position;
  /** Whether the log has events that the group has not done. */
  readonly isOpen: boolean;
}

export interface OldestEvent {
  readonly timeMs: number;
  /** Name of its file. */
  readonly file: string;
}

interface Found extends OldestEvent {
  readonly at: number;
  readonly writer: string;
  readonly incarnation: string;
  readonly first: number;
  readonly last: number;
}

export class OldestEvents {
  #found = new Map<string, Found>();

  /** Those that were found, by the id of the group. */
  async of(log: Log, groups: readonly Unfinished[]): Promise<ReadonlyMap<string, OldestEvent>> {
    const ids = new Set(groups.map(({ id }) => id));
    for (const id of this.#found.keys()) if (!ids.has(id)) this.#found.delete(id);
    const incarnations = new Incarnations(log.seen.incarnations);
    const open = groups
      .filter(({ isOpen }) => isOpen)
      .map(({ id, done }) => ({ id, done: done.rebasedOn(incarnations) }));
    let left: readonly Pick<Unfinished, "id" | "done">[] = open.filter(({ id, done }) => !this.#isOpen(log, id, done));
    while (left.length > 0) {
      const before = left.length;
      left = await this.#search(log, left);
      if (left.length === before) break;
    }
    const missed = new Set(left.map(({ id }) => id));
    return new Map(open.flatMap(({ id }) => (missed.has(id) ? [] : [[id, this.#found.get(id)!]])));
  }

  #isOpen(log: Log, id: string, done: Position): boolean {
    const found = this.#found.get(id);
    if (found === undefined) return false;
    const { writer, incarnation, first, last } = found;
    const isHeld = log.heldOf(writer).missing(writer, incarnation, first, last).length === 0;
    return isHeld && done.missing(writer, incarnation, first, last).length > 0;
  }

  /** Reads until it has found some, and the others can begin later. Returns those that are left. */
  async #search(log: Log, groups: readonly Pick<Unfinished, "id" | "done">[]) {
    let left = groups;
    const place: ReadOffset = { ...this.#beginningOf(left) };
    let firstFile: string | undefined;
    for await (const batches of log.read(commonOf(left.map(({ done }) => done)), { offset: place })) {
      const { file = "", at = 0 } = place;
      firstFile ??= file;
      const next = this.#beginningOf(left);
      // Without a place, they have perhaps done all events of the next files.
      const canSkip = next === undefined ? file !== firstFile : isLater(next, { file, at });
      if (left.length < groups.length && canSkip) return left;
      for (const { writer, incarnation, first, last, timeMs } of batches) {
        left = left.filter(({ id, done }) => {
          if (done.missing(writer, incarnation, first, last).length === 0) return true;
          this.#found.set(id, { writer, incarnation, first, last, timeMs, file, at });
          return false;
        });
        if (left.length === 0) return left;
      }
    }
    return left;
  }

  /** Where the first of them goes on. Undefined if one has no place yet. */
  #beginningOf(groups: readonly Pick<Unfinished, "id">[]): Found | undefined {
    const places = groups.flatMap(({ id }) => this.#found.get(id) ?? []);
    if (places.length < groups.length) return undefined;
    return places.reduce((first, each) => (isLater(first, each) ? each : first));
  }
}

const isLater = (one: { file: string; at: number }, other: { file: string; at: number }): boolean =>
  one.file === other.file ? one.at > other.at : one.file > other.file;

/** The events that are in all positions. */
function commonOf([first = new Position(), ...others]: readonly Position[]): Position {
  return others.reduce((common, each) => common.without(common.without(each)), first.copy());
}
