/**
 * The events that were too large for the stream, and got an empty message. The sink lists them in its progress, and
 * sends each of them whole when the stream's limit has been raised.
 */
import { listed } from "@meshwork/base";
import type { ReadEvent, Topic } from "@meshwork/events";
import { HEADER } from "./event-headers.js";

/** The list is saved with each batch, so it has to stay small. */
const MAX_LEFT_OUT = 100;
/** The whole message may be this much larger than it was, for its mark and because its writer's name may be known now. */
const SLACK_BYTES = 512;
/** One warning names at most this many events. */
const MAX_NAMED = 5;

export interface LeftOut {
  readonly id: string;
  /** The size of the whole message. */
  readonly bytes: number;
}

export const withLeftOut = (list: readonly LeftOut[], added: readonly LeftOut[]): readonly LeftOut[] =>
  [...list, ...added].slice(0, MAX_LEFT_OUT);

export const withoutLeftOut = (list: readonly LeftOut[], id: string): readonly LeftOut[] =>
  list.filter((each) => each.id !== id);

export const firstThatFits = (list: readonly LeftOut[], maxBytes: number): LeftOut | undefined =>
  list.find(({ bytes }) => bytes + SLACK_BYTES <= maxBytes);

/** Whether the topic has a later event with the same key. */
export async function isOutdated(topic: Topic, { id, key }: ReadEvent, signal: AbortSignal): Promise<boolean> {
  if (key === undefined) return false;
  let lastId = id;
  for await (const events of topic.read({ key, last: 1, includeExpired: true, signal }))
    lastId = events.at(-1)?.id ?? lastId;
  return lastId !== id;
}

/** `earlier` is the number of events that were left out before. */
export function describeLeftOut(events: readonly LeftOut[], maxBytes: number, earlier: number): string {
  const named = events.map(({ id, bytes }) => `${id} (${bytes.toLocaleString("en")} bytes)`);
  const limit = `NATS takes ${maxBytes.toLocaleString("en")} bytes in a message, of which 64 KiB may be headers`;
  const cure = "Raise the server's max_payload and the stream's max_msg_size to 2MB, and restart the sink";
  const then =
    earlier + events.length <= MAX_LEFT_OUT
      ? "It then sends the whole event"
      : `It then sends only the first ${MAX_LEFT_OUT} such events, so delete the stream to get them all`;
  return `too large for the stream: event ${listed(named, MAX_NAMED)}. ${limit}. The stream gets an empty message with the header ${HEADER.tooLarge} instead. ${cure}. ${then}`;
}
