/**
 * Decides how long an event waits for the row to which its foreign key refers. That row may still arrive, for example
 * through the sink of another topic. All later events wait too, so the wait has a limit.
 */
import { CallTime, type HostClock, type ReadEvent } from "@meshwork/events";
import { TryLater } from "@meshwork/events/sink";

/** The alert M024 is raised after five minutes, which leaves an operator some time to add the row. */
const WAIT_MS = 600_000;

type Clock = Pick<HostClock, "nowMs" | "wallMs">;

export class ParentWait {
  readonly #clock: Clock;
  #waiting: { readonly id: string; readonly since: CallTime } | undefined;
  /** Events from before this moment have stood in line for a whole wait, so they do not wait again. */
  #waited: CallTime | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns a function that says whether an event may still wait. Call this method anew for each attempt. */
  mayWait(): (event: ReadEvent) => boolean {
    const waiting = this.#waiting;
    const over = waiting !== undefined && waiting.since.agoMs >= WAIT_MS ? waiting : undefined;
    if (over !== undefined) this.#waited = over.since;
    const waitedUpToMs = this.#waited?.wallMs ?? Number.NEGATIVE_INFINITY;
    return ({ id, time }) => id !== over?.id && time > waitedUpToMs;
  }

  /** Begins or continues the wait of an event, and returns the error that makes the sink try again. */
  waitFor({ id }: ReadEvent, refusal: string): TryLater {
    if (this.#waiting?.id !== id) this.#waiting = { id, since: new CallTime(this.#clock) };
    return new TryLater(
      `the event ${id} waits for the row that its foreign key names (${refusal})`,
      `add that row within ${WAIT_MS / 60_000} minutes, or the event is stored as raw bytes`,
    );
  }

  /** Call this when a batch is stored. A wait that has succeeded must not shorten the wait of other events. */
  end(): void {
    this.#waiting = undefined;
  }
}
