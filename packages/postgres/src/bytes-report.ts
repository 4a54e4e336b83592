/** Warns about rows that have raw bytes instead of a key, headers or a body. Sums over such a column leave them out. */
import type { Problems } from "@meshwork/base";
import { SINK_PROBLEMS } from "@meshwork/events/sink";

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

const CAUSES = ["refused", "notJson"] as const;

export class BytesReport {
  readonly #problems: Problems;
  /** Counts the rows since the sink has started. */
  readonly #totals: Record<Cause, number> = { notJson: 0, refused: 0 };

  constructor(problems: Problems) {
    this.#problems = problems;
  }

  add(rows: AsBytes): void {
    for (const cause of CAUSES) {
      const { count: added, id, why = "" } = rows[cause];
      if (added === 0) continue;
      this.#totals[cause] += added;
      const count = this.#totals[cause];
      const events = `${count.toLocaleString("en")} ${count === 1 ? "event" : "events"}`;
      // PostgreSQL's message can quote the event.
      const refusal = why.replace(/\p{C}+/gu, " ");
      this.#problems.raise(
        SINK_PROBLEMS["sink-event-refused"],
        cause === "notJson" ? "rows without JSON" : "refused rows",
        cause === "notJson"
          ? `${events} stored as raw bytes in body_bytes, with body = NULL, because jsonb cannot hold the body; the last is ${id}`
          : `${events} stored with raw bytes in body_bytes, key_bytes or headers_bytes, and NULL in the usual column; PostgreSQL refused the last, ${id}, with: ${refusal}`,
      );
    }
  }
}
