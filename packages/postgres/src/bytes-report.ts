/** Warns about rows that have raw bytes instead of a key, headers or a body. Sums over such a column leave them out. */
import { RepeatLimit } from "@meshwork/base";
import type { HostClock } from "@meshwork/events";

interface Tally {
  readonly count: number;
  /** The id of the last of these rows. */
  readonly id?: string | undefined;
  /** PostgreSQL's message about that row. */
  readonly why?: string | undefined;
}

/** The rows of one transaction that have raw bytes, by cause. */
export type AsBytes = Readonly<Record<"notJson" | "refused", Tally>>;

type Cause = keyof AsBytes;

const NONE: Tally = { count: 0 };
const CAUSES = ["refused", "notJson"] as const;

export class BytesReport {
  readonly #clock: Pick<HostClock, "nowMs">;
  readonly #warn: (message: string) => void;
  readonly #unreported: Record<Cause, Tally> = { notJson: NONE, refused: NONE };
  /** Some topics have no JSON at all, so that warning is repeated rarely. */
  readonly #limits = { refused: new RepeatLimit(60_000), notJson: new RepeatLimit(3_600_000) };

  constructor(clock: Pick<HostClock, "nowMs">, warn: (message: string) => void) {
    this.#clock = clock;
    this.#warn = warn;
  }

  add(rows: AsBytes): void {
    for (const cause of CAUSES)
      if (rows[cause].count > 0)
        this.#unreported[cause] = { ...rows[cause], count: this.#unreported[cause].count + rows[cause].count };
    this.printDue();
  }

  printDue(): void {
    this.printAll((cause) => this.#limits[cause].allows(cause, this.#clock.nowMs()));
  }

  printAll(isDue = (_: Cause) => true): void {
    for (const cause of CAUSES) {
      const { count, id, why = "" } = this.#unreported[cause];
      if (count === 0 || !isDue(cause)) continue;
      this.#unreported[cause] = NONE;
      const events = `${count.toLocaleString("en")} ${count === 1 ? "event" : "events"}`;
      // PostgreSQL's message can quote the event.
      const refusal = why.replace(/\p{C}+/gu, " ");
      this.#warn(
        cause === "notJson"
          ? `${events} stored as raw bytes in body_bytes, with body = NULL, because jsonb cannot hold the body; the last is ${id}`
          : `${events} stored with raw bytes in body_bytes, key_bytes or headers_bytes, and NULL in the usual column; PostgreSQL refused the last, ${id}, with: ${refusal}`,
      );
    }
  }
}
