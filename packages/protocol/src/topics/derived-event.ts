/**
 * What events of derived topics say about their source. `derive` finds out from it which events of the source already have a result, on whatever disk the
 * results are.
 *
 * From time to time, an event without a body settles everything so far. It has expired from the start, so only `derive` sees it.
 */
import { bytes, type Field, list, Message, mapped, nested, optional, text } from "../wire/fields.js";

/** How many topics an event names on whose way it came. */
export const MAX_EARLIER = 32;
/** "<mesh>/@<mesh>/<topic>" is the longest form. */
export const MAX_SOURCE_BYTES = 256;

export interface EventSource {
  /** "<mesh>/<topic>" */
  readonly topic: string;
  /** A position: events of the source that have their result now, this event's own one and those without a result before it. */
  readonly settles: Uint8Array;
  /** The topics from which the source's event came. */
  readonly earlier?: readonly string[] | undefined;
  /** A position in the derived topic. This event settles whatever the events up to there settle. */
  readonly covers?: Uint8Array | undefined;
}

const SOURCE = new Message({
  topic: text(1, MAX_SOURCE_BYTES, "topic"),
  settles: bytes(2),
  earlier: list(MAX_EARLIER, "earlier topics", text(3, MAX_SOURCE_BYTES, "topic")),
  covers: optional(bytes(4)),
});

export const sourceField = (number: number, maxBytes: number): Field<EventSource> =>
  mapped(
    nested(number, maxBytes, "source", SOURCE),
    (source): EventSource => source,
    ({ covers, earlier = [], ...source }) => ({ ...source, earlier, ...(covers && { covers }) }),
  );

/** Programs cannot use keys that begin so. */
const RESERVED = "$meshwork/";

export const isReservedKey = (key: string): boolean => key.startsWith(RESERVED);

/** The key of events that settle everything so far. `source`: the key of the topic. */
export const settlingKeyOf = (source: string): string => `${RESERVED}derived/${source}`;
