/** Gives this node's batches other times. Their events keep their ids, and each batch keeps its size. */
import { movedChangeTime, moveTimes } from "@meshwork/protocol";
import { type Batch, claimInput, labelledEventsOf, sealBatch } from "./batches/batch.js";
import { claimOfSlices, namesOf, secondSignatureOf, signSlices, slicesOf } from "./batches/wide-batch.js";
import type { LogOptions } from "./open-log.js";

/** The times of these events of this node move by `byMs`. The range covers whole batches. */
export interface TimeShift {
  readonly incarnation: string;
  readonly first: number;
  readonly last: number;
  readonly byMs: number;
  /** The wrong time of the first event. */
  readonly firstMs: number;
}

type Signer = Pick<LogOptions, "topic" | "id" | "sign" | "verify">;

/** The parts of a large value have one change time, which must stay equal although their batches lie a little apart. */
const ONE_CHANGE_MS = 5_000;

/** Returns a function that corrects batches. Pass them in the log's order, so that their hashes form a chain again. */
export function restamper(signer: Signer, shifts: readonly TimeShift[]): (batch: Batch) => Batch {
  let link = { old: "", new: "" };
  let change = { oldMs: -1, newMs: 0 };
  return (batch) => {
    const { id, incarnation, first, last, timeMs } = batch;
    const shift = shifts.find((each) => each.incarnation === incarnation && each.first <= first && last <= each.last);
    if (id !== signer.id || shift === undefined) return batch;
    // A backup of a running node can hold the corrected file together with the earlier record of the wrong times.
    const hasMoved = Math.abs(timeMs - shift.firstMs - shift.byMs) < 1 && Math.abs(shift.byMs) > 1;
    if (first === shift.first && hasMoved) throw new Error("the events have already been corrected");
    const moveChange = (oldMs: number): number => {
      const newMs = movedChangeTime(oldMs, timeMs, shift.byMs);
      if (oldMs !== change.oldMs || Math.abs(newMs - change.newMs) > ONE_CHANGE_MS) change = { oldMs, newMs };
      return change.newMs;
    };
    const bytes = Buffer.from(batch.bytes);
    for (const event of labelledEventsOf({ ...batch, bytes })) moveTimes(event, shift.byMs, moveChange);
    const draft = { bytes, count: last - first + 1, ...(isWide(signer, batch) && { signSlices }) };
    const before = batch.before === link.old ? link.new : batch.before;
    const head = { ...batch, before, timeMs: Math.max(0, timeMs + shift.byMs) };
    const sealed = sealBatch(signer.topic, draft, head, signer.sign);
    link = { old: batch.hash, new: sealed.hash };
    return sealed;
  };
}

/** An event's body can imitate the end of a wide batch, and a second signature would overwrite that body. */
function isWide({ topic, verify }: Signer, { id, bytes }: Batch): boolean {
  const slices = slicesOf(bytes);
  if (slices === undefined || verify === undefined) return false;
  return verify(id, claimInput(topic, claimOfSlices(namesOf(bytes), slices)), secondSignatureOf(bytes));
}
