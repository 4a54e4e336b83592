/**
 * How far a derived topic has got with its source. The derived topic itself says it, wherever it is: each result settles its event, and about every MiB an event
 * settles everything so far. So a node can go on after a crash, without its disk, or on another machine. It reads the newest such event, and then the source
 * without what is settled. These events have expired from the start, so that programs do not see them. Keepers with `compact` leave results that none of them
 * settles yet.
 *
 * Limits may delete all of that. So a second after a result, the topic of the groups, which has none, says the same once more (`place-notes.ts`). This note counts
 * as long as a keeper has had the result that it names: keepers remember what they have deleted, but not what they have lost. Lost results are made again. So are
 * all results if limits have deleted the named one, and all keepers are replaced after that.
 */
import { decodePosition, encodePosition, Position, positionToText } from "@meshwork/log";
import { type EventSource, encodeEvent, groupsTopicOf, MAX_TIME_MS, settlingKeyOf } from "@meshwork/protocol";
import type { ReadTopicOptions } from "../api/kept-topic-types.js";
import type { KeptTopics } from "../kept-topics/kept-topics.js";
import { topicOf } from "../pubsub/topic-gossip.js";

/** The first moment of Unix time is over everywhere. */
const EXPIRED_MS = 1;

export interface Place {
  /** In the source: the events that have their result. */
  readonly settled: Position;
  /** In the derived topic: what was read of it to know that. */
  readonly covered: Position;
  /** When the last event that settles everything was written. The next one needs a later time, or compacting keepers would prefer the old one. */
  settledAtMs: number;
}

/** `from` and `to` are keys. Asks the keepers, because another node may have gone on with the topic. */
export async function findPlace(
  topics: KeptTopics,
  { from, to }: { readonly from: string; readonly to: string },
  signal: AbortSignal,
): Promise<Place> {
  const place: Place = { settled: new Position(), covered: new Position(), settledAtMs: 0 };
  const take = async (options: ReadTopicOptions) => {
    const asked = { ...options, after: positionToText(place.covered), live: false, looks: true, signal };
    let read: Position | undefined;
    for await (const event of topics.read(topicOf(to), asked, { includeExpired: true })) {
      const { source, changedAtMs = 0 } = event.labels ?? {};
      if (source?.topic === from) {
        place.settled.merge(decodePosition(source.settles));
        if (source.covers !== undefined) {
          place.covered.merge(decodePosition(source.covers));
          place.settledAtMs = Math.max(place.settledAtMs, changedAtMs);
        }
      }
      // Computed only for the last one.
      if (!event.more) read = event.reached;
    }
    return read;
  };
  // Any of them will do: what has come since is read below.
  const last = { last: 1, key: settlingKeyOf(from) };
  await take({ ...last, from: "disk" });
  if (place.settledAtMs === 0) await take(last);
  place.covered.merge((await take({})) ?? new Position());
  await addNotes(topics, { from, to }, place, signal);
  return place;
}

async function addNotes(
  topics: KeptTopics,
  { from, to }: { readonly from: string; readonly to: string },
  place: Place,
  signal: AbortSignal,
): Promise<void> {
  const asked = { live: false, looks: true, signal };
  let seen = new Position();
  for await (const event of topics.read(topicOf(to), { ...asked, last: 1 }, { includeExpired: true }))
    seen = event.reached;
  const key = settlingKeyOf(from);
  for await (const { labels } of topics.read(groupsTopicOf(topicOf(to)), { ...asked, key }, { includeExpired: true })) {
    const { source, changedAtMs = 0 } = labels ?? {};
    if (source?.topic !== from || source.covers === undefined) continue;
    place.settledAtMs = Math.max(place.settledAtMs, changedAtMs);
    if (seen.contains(decodePosition(source.covers))) place.settled.merge(decodePosition(source.settles));
  }
}

/** The event that settles everything up to a place, or `settled`. */
export function settlingEvent(topic: string, place: Place, covered: Position, settled = place.settled): Uint8Array {
  place.settledAtMs = Math.min(Math.max(Date.now(), place.settledAtMs + 1), MAX_TIME_MS);
  const source: EventSource = {
    topic,
    settles: encodePosition(settled),
    covers: encodePosition(covered),
  };
  const key = settlingKeyOf(topic);
  return encodeEvent({ body: undefined, key, expiresAtMs: EXPIRED_MS, changedAtMs: place.settledAtMs, source });
}
