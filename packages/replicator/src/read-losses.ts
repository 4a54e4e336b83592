/**
 * Collects what one read learns about lost events, from the keepers' answers and from this node's own log. A loss
 * concerns the read as long as the reader's position lacks the events. It therefore ends by itself when another keeper
 * or the writer supplies them.
 *
 * Each read owns one instance, which holds the last answer of each keeper that the read has asked.
 */

import { MESH_ERRORS, MeshError } from "@meshwork/base";
import { type Beginning, type End, joinLosses, type Loss, lossesWithout, mayConcern, Position } from "@meshwork/log";

/** A range of one writer's events. */
export type LostRange = readonly [writer: string, incarnation: string, first: number, last: number];

export interface ReadLossesOptions extends Pick<Beginning, "sinceMs" | "key"> {
  /** The read leaves out the events after this Unix time, so their loss does not concern it. */
  readonly untilMs?: number | undefined;
  /** The topic's name as it appears in error messages. */
  readonly name: string;
  /** The reader's position, which grows during the read. */
  readonly position: Position;
  readonly live: boolean;
  /**
   * Called at the end of a read that is not live, and whenever the loss changes during a live read. `error` describes
   * the events that the reader lacks, and is undefined if it lacks none. The read fails if this function throws.
   */
  readonly onLoss: (error: MeshError | undefined) => void;
}

export interface LossAnswer {
  readonly missing: readonly Loss[];
  readonly accepted: readonly Loss[];
  /** The events that the answering node has seen. */
  readonly seen: Position;
}

export class ReadLosses {
  readonly #options: ReadLossesOptions;
  /** Holds the missing events that each keeper has reported. */
  readonly #missing = new Map<string, readonly Loss[]>();
  /** The lost events after which the read may deliver no further event of their writer. */
  #lastEvents: readonly (Loss & { readonly range: LostRange })[] = [];
  /** The number of lost events that `onLoss` was last told of. */
  #told: number | undefined;

  constructor(options: ReadLossesOptions) {
    this.#options = options;
  }

  /** Records the answer of a keeper. A live read follows one keeper at a time, so it forgets all earlier answers. */
  heard(keeper: string, { missing, accepted, seen }: LossAnswer): void {
    const { live, key, untilMs } = this.#options;
    if (live) this.#missing.clear();
    if (missing.length > 0) this.#missing.set(keeper, missing);
    else this.#missing.delete(keeper);
    // A read that is not live reports missing events with an error, and so counts only the accepted ones in `missed`.
    const counted = key !== undefined ? [] : live ? [...missing, ...accepted] : accepted;
    // A read with an end may skip the event that follows a loss, so it cannot rely on that event.
    const mayBeLast = (writer: string, n: number) =>
      untilMs !== undefined || seen.endsOf(writer).every((end) => !hasAfter(end, n));
    this.#lastEvents = counted.flatMap((loss) =>
      [...new Position().lacks(loss.events.trimmed())]
        .filter(([writer, , [, last]]) => mayBeLast(writer, last))
        .map(([writer, incarnation, [first, last]]) => ({
          ...loss,
          range: [writer, incarnation, first, last] as const,
        })),
    );
    if (live) this.tell();
  }

  /** Call this when a live read has got events, because they may be lost events that have come back. */
  advanced(): void {
    if (this.#missing.size > 0) this.tell();
  }

  /** Passes the current loss to `onLoss`, unless the loss has not changed. */
  tell(): void {
    const { name, position, onLoss } = this.#options;
    const concerning = [...this.#missing.values()].flat().filter((loss) => mayConcern(loss, this.#options));
    const losses = lossesWithout(concerning, position);
    const count = losses.length === 0 ? 0 : joinLosses(losses).events.count;
    if (count === this.#told) return;
    this.#told = count;
    onLoss(count === 0 ? undefined : eventsLost(name, losses));
  }

  /**
   * A reader normally learns of a gap from the field `missed` of the writer's next event. If the lost events were the
   * writer's last events, no such event exists. This method returns these events once the reader has read up to them.
   * The caller has to mark them as a gap in the reader's position, so that they are counted only once.
   */
  lastEventsReached(): readonly LostRange[] {
    if (this.#lastEvents.length === 0) return NONE;
    const { position } = this.#options;
    const isReached = ({ range: [writer, incarnation, first], events }: Loss & { readonly range: LostRange }) => {
      const [end, ...forks] = position.endsOf(writer);
      if (end === undefined) return first === 1;
      // An encoded position names only a writer's latest incarnations. They must include the incarnation of the last
      // event that the reader has got, because other keepers may never have heard of the lost incarnations.
      const previous = events.incarnations.originOf(writer, incarnation)?.previous;
      return forks.length === 0 && end.n === first - 1 && [incarnation, previous].includes(end.incarnation);
    };
    const reached = this.#lastEvents.filter((each) => isReached(each) && mayConcern(each, this.#options));
    for (const { range, events } of reached) position.incarnations.adopt(events.incarnations, range[0], range[1]);
    return reached.map(({ range }) => range);
  }
}

/** Whether the branch that has this end includes an event with a number above `n`. */
const hasAfter = ({ n: last, gaps }: End, n: number): boolean => (gaps.around(last)?.[0] ?? last + 1) - 1 > n;

const NONE: readonly LostRange[] = [];

/** Returns the error that describes these losses of the topic `name`. */
export function eventsLost(name: string, losses: readonly Loss[]): MeshError {
  const { events, fromMs, toMs } = joinLosses(losses);
  const count = events.distinctCount;
  const [from, to] = [fromMs, toMs].map((ms) => new Date(ms).toISOString());
  const period = fromMs === 0 ? `before ${to}` : fromMs === toMs ? `at ${to}` : `between ${from} and ${to}`;
  const what = count === 1 ? `1 event of ${name}` : `${count} events of ${name}`;
  const why = `no running node has supplied ${what}, appended ${period}`;
  const hint = MESH_ERRORS.MESH_E_EVENTS_LOST.hint.replace("NAME", name.slice(name.indexOf("/") + 1));
  return new MeshError("MESH_E_EVENTS_LOST", why, { hint, lost: { count, fromMs, toMs } });
}
