/**
 * Each event of a derived topic marks some source events as processed ("settles" them), and lists them in its metadata.
 * From this metadata, `derive` can tell on any node which source events already have a result.
 *
 * From time to time, `derive` appends a progress snapshot. This event has no body, and lists all source events
 * processed so far. A snapshot is written as already expired, so ordinary readers skip it and only `derive` sees it.
 */
import { bytes, type Field, list, Message, mapped, nested, optional, text } from "../wire/fields.js";

/** The maximum number of topics in `EventSource.earlier`, which lists the earlier topics of a chain of derivations. */
export const MAX_EARLIER = 32;
/** The maximum size of a source's topic key. Its longest form is "<mesh>/@<mesh>/<topic>". */
export const MAX_SOURCE_BYTES = 256;

export interface EventSource {
  /** The key of the source topic: "<mesh>/<topic>". */
  readonly topic: string;
  /**
   * An encoded position of the source events that this event marks as processed. These are its own source event, and
   * the preceding source events that produced no result.
   */
  readonly settles: Uint8Array;
  /** The topics from which the source event was itself derived. */
  readonly earlier?: readonly string[] | undefined;
  /**
   * An encoded position that selects earlier events of the derived topic. If one of those events marks a source event
   * as processed, this event counts as marking that source event too.
   */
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

/** Programs cannot use keys with this prefix. */
const RESERVED = "$meshwork/";

export const isReservedKey = (key: string): boolean => key.startsWith(RESERVED);

/**
 * Returns the event key of a derived topic's progress snapshots. Each snapshot lists all source events processed so
 * far. `source` is the key of the source topic.
 */
export const settlingKeyOf = (source: string): string => `${RESERVED}derived/${source}`;
