/** Walks through the stored events of a batch without decoding them. */
import { type Batch, endOfEventAt, HEAD_BYTES, LENGTH_BYTES } from "@meshwork/log";

/** Moves the cursor past events that need no decoding, but not past `cursor.last`. Returns whether it has moved. */
export type Skim = (cursor: EventCursor) => boolean;

export class EventCursor {
  readonly batch: Batch;
  /** The number of the last event that a `Skim` may pass. The batch has at least one further event. */
  readonly last: number;
  /** The number of the current event, which lies between the offsets `from` and `end` of the batch. */
  n: number;
  from = 0;
  end: number = HEAD_BYTES;

  constructor(batch: Batch, first: number, last: number) {
    this.batch = batch;
    this.last = last;
    this.n = batch.first - (batch.skipped ?? 0) - 1;
    while (this.n < first) this.next();
  }

  /** The batch must have a further event. */
  next(): void {
    this.from = this.end + LENGTH_BYTES;
    this.end = endOfEventAt(this.batch.bytes, this.end);
    this.n++;
  }
}
