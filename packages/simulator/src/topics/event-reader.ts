/**
 * Reads a topic with the same reader that programs use, but returns only the fields of each event that the simulation
 * needs.
 */

import { type Batch, eventsOf, Position } from "@meshwork/log";
import { keyOf } from "@meshwork/protocol";
import { TopicReader } from "@meshwork/replicator";
import { valueIn } from "./event-value.js";
import type { Running } from "./topic-machine.js";

export interface ReadEvent {
  readonly writer: string;
  readonly value: string;
  readonly isOfExcerpt: boolean;
}

/** Follows the topic from `position`, and adds each event that it reads to `position`. */
export function readLive(running: Running, position: Position, key?: string): AsyncIterable<readonly ReadEvent[]> {
  return read(running, position, true, 0, key);
}

/** All events of the topic, from the first to the last one. */
export function readWhole(running: Running): AsyncIterable<readonly ReadEvent[]> {
  return read(running, new Position(), false, 30_000);
}

function read({ replicator, server }: Running, position: Position, live: boolean, timeoutMs: number, key?: string) {
  const reader = new TopicReader<ReadEvent>({
    replicator,
    server,
    eventsOf: (batches, { position }) => newEvents(batches, position, key),
    timeOf: () => 0,
    prove: async (_, batches) =>
      batches.filter((batch) => batch.proof === undefined || replicator.options.log.isSigned(batch)),
    mesh: () => ({ isKnown: true, isAlone: false }),
    onNoKeeper: () => {},
  });
  const { signal } = new AbortController();
  return reader.read({
    position,
    key,
    live,
    timeoutMs,
    signal,
    beginning: undefined,
    seenBefore: undefined,
    askedAtMs: 0,
  });
}

/** Adds the events to the position, and returns the events that were not in it yet. */
function newEvents(batches: readonly Batch[], position: Position, key: string | undefined): ReadEvent[] {
  const found: ReadEvent[] = [];
  for (const batch of batches) {
    const { writer, incarnation, first, origin } = batch;
    position.incarnations.learnIfUnknown(writer, incarnation, origin);
    let n = first;
    for (const event of eventsOf(batch)) {
      const isWanted = key === undefined || keyOf(event) === key;
      if (isWanted && position.missing(writer, incarnation, n, n).length > 0)
        found.push({ writer, value: valueIn(event), isOfExcerpt: batch.proof !== undefined });
      position.add(writer, incarnation, n++);
    }
  }
  return found;
}
