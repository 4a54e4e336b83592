/**
 * Records at which offsets each leader epoch of a ledger began. A client that knows the epoch of its last record can
 * then tell whether the node still has that record, or was restored from an older backup.
 */
import type { EpochEnd } from "./ledger.js";
import { sequenceOf } from "./page.js";

/** Further epochs are joined with the oldest one. A client that is so many starts behind may miss a restore. */
const MAX_EPOCHS = 32;

export interface Epoch {
  readonly epoch: number;
  /** The first offset of each partition in this epoch. */
  readonly starts: readonly number[];
}

/** Returns the list with a new epoch, which replaces the last epoch if that one has no events. */
export function withEpoch(epochs: readonly Epoch[], epoch: number, ends: readonly number[]): readonly Epoch[] {
  if (epochs.at(-1)?.epoch === epoch) return epochs;
  const longer = [
    ...epochs.filter(({ starts }) => sequenceOf(starts) < sequenceOf(ends)),
    { epoch, starts: [...ends] },
  ];
  return longer.length > MAX_EPOCHS ? longer.toSpliced(1, 1) : longer;
}

/** `end` is the end of the partition. */
export function epochAt(epochs: readonly Epoch[], partition: number, offset: number, end: number): EpochEnd {
  const index = Math.max(
    0,
    epochs.findLastIndex(({ starts }) => starts[partition]! <= offset),
  );
  return { epoch: epochs[index]!.epoch, end: epochs[index + 1]?.starts[partition] ?? end };
}

/** Like Kafka, this function says that an epoch before all known epochs ends where the first of them begins. */
export function endOfEpoch(epochs: readonly Epoch[], partition: number, epoch: number, end: number): EpochEnd {
  const index = epochs.findLastIndex((each) => each.epoch <= epoch);
  return { epoch: epochs[index]?.epoch ?? epoch, end: epochs[index + 1]?.starts[partition] ?? end };
}
