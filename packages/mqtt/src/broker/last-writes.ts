/**
 * Stores everything that a stopping hub has accepted. The timers that normally batch and retry writes have no time to
 * fire during a stop, so the hub flushes its writers in a fixed number of rounds, and then reports what is left.
 */
import type { HubProblems } from "../hub-problems.js";

/**
 * A write can cause another write. For example, a will with QoS 1 fails in the first round, and is published again with
 * QoS 0. Its retained value is then written in the second round, and retried in the third round.
 */
const ROUNDS = 3;

export interface Writer {
  /** Starts the writes that wait for a batch or a retry. Resolves when all writes so far have succeeded or failed. */
  flush(): Promise<void>;
  /** Counts what the writer could not store. Each entry has a number, and the noun in the singular and the plural. */
  unstored(): readonly (readonly [count: number, one: string, many: string])[];
}

export async function finishWrites(writers: readonly Writer[], problems: HubProblems): Promise<void> {
  for (let round = 0; round < ROUNDS; round++) await Promise.all(writers.map((writer) => writer.flush()));
  const unstored = writers.flatMap((writer) => writer.unstored()).filter(([count]) => count > 0);
  const list = unstored.map(([count, one, many]) => `${count} ${count === 1 ? one : many}`).join(", ");
  if (list !== "") problems.raise("mqtt-lost-at-stop", "", `the hub stops, and could not store ${list}`);
}
