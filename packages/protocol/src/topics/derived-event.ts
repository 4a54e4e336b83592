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
/** The maximum size of a source topic's full name. The longest form of that name is "<mesh>/@<mesh>/<topic>". */
export const MAX_SOURCE_BYTES = 256;

export interface EventSource {
  /** The full name of the source topic: "<mesh>/<topic>". */
  readonly topic: string;
  /**
   * An encoded position that lists the source events that this derived event marks as processed. It lists the event
   * from which this event was derived, and the preceding source events that produced no result.
   */
  readonly settles: Uint8Array;
  /** The topics from which the source event was itself derived. */
  readonly earlier?: readonly string[] | undefined;
  /**
   * An encoded position that lists earlier events of the derived topic. This event marks as processed every source
   * event that those earlier events mark as processed.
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
 * Returns the event key under which a derived topic stores snapshots of its progress. Each snapshot lists all source
 * events processed so far. `source` names the source topic as "<mesh>/<topic>".
 */
export const settlingKeyOf = (source: string): string => `${RESERVED}derived/${source}`;
