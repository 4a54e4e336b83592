/**
 * Reads a JetStream stream for `mesh source`. The topic stores how far the stream is copied, as the sequence and the
 * time of a message, so the source stores nothing in NATS.
 */
import { createHash } from "node:crypto";
import { attempt } from "@meshwork/base";
import type { ImportedItem, ImportSource, Topic } from "@meshwork/events";
import { badSinkSetting, SetupError } from "@meshwork/events/sink";
import { type AddressRequest, parseAddress } from "./address.js";
import { connectTo, explained } from "./connection.js";
import { type Cursor, cursorText, eventOf, parseCursor, streamIdOf } from "./event-headers.js";
import { fromSequence, pull, type Start } from "./pull.js";
import { checkRetention, Stream, type StreamInfo, timeNsOf, timeOf } from "./stream.js";

/** Throws MESH_E_BAD_OPTION if the request is invalid. */
export function planNatsSource(request: AddressRequest): ImportSource {
  const address = parseAddress(request);
  if (address.subject !== undefined) throw badSinkSetting("a source copies the whole stream, so it takes no subject");
  const place = createHash("sha256").update(address.label).digest("hex").slice(0, 6);
  return {
    name: address.stream,
    label: address.label,
    async *read({ topic, after, signal, warn }) {
      const closed = new AbortController();
      try {
        const nats = await connectTo(address, AbortSignal.any([signal, closed.signal]));
        const stream = new Stream(nats, address.api, address.stream);
        const cursor = parseCursor(after) ?? (await cursorOfBridge(stream, topic, signal));
        yield* itemsOf(stream, place, topic, cursor, warn);
      } catch (error) {
        throw explained(address, error);
      } finally {
        closed.abort();
      }
    },
  };
}

async function* itemsOf(
  stream: Stream,
  place: string,
  topic: Topic,
  cursor: Cursor | undefined,
  warn: (message: string) => void,
): AsyncGenerator<ImportedItem[]> {
  const { name } = stream;
  const info = await infoOf(stream);
  checkRetention(name, info.config);
  const origin = { place, streamId: streamIdOf(info.created) };
  if (cursor !== undefined && (await isOfOtherStream(stream, origin, cursor)))
    throw new SetupError(
      `${topic.name} has the position of another stream ${name}, from another server or account`,
      "give this source a position of its own with --name",
    );
  /** The last message that was read. It is undefined as long as no sequence is expected. */
  let last: Pick<Cursor, "sequence" | "timeNs"> | undefined = cursor;
  let start: Start = fromSequence((cursor?.sequence ?? 0) + 1);
  if (cursor !== undefined && (await isRewound(stream, info, cursor))) {
    const what = `${name} has lost its messages up to number ${cursor.sequence}, because it was restored or created again`;
    warn(`${what}; ${topic.name} keeps their events, and gets the messages from after ${timeOf(cursor.timeNs)}`);
    start = { deliver_policy: "by_start_time", opt_start_time: timeOf(`${BigInt(cursor.timeNs) + 1n}`) };
    last = undefined;
  }
  const lacks = (count: number, before: number) =>
    warn(`${topic.name} lacks ${count} messages that ${name} had deleted before number ${before}`);
  yield [];
  for await (const messages of pull(stream, start)) {
    const items: ImportedItem[] = [];
    let [missed, before] = [0, 0];
    for (const message of messages) {
      const gap = message.sequence - (last?.sequence ?? message.sequence - 1) - 1;
      if (gap > 0) [missed, before] = [missed + gap, message.sequence];
      last = message;
      const event = eventOf(message, topic.key, warn);
      items.push({ cursor: cursorText(origin, message), number: message.sequence, event });
    }
    if (messages.length === 0 && last !== undefined) {
      // After a purge, no later message may come to show the gap.
      const sequence = (await infoOf(stream)).state.first_seq - 1;
      [missed, before] = [sequence - last.sequence, sequence + 1];
      if (missed > 0) last = { sequence, timeNs: last.timeNs };
      if (missed > 0) items.push({ cursor: cursorText(origin, last), number: sequence, event: undefined });
    }
    if (missed > 0) lacks(missed, before);
    yield items;
  }
}

async function infoOf(stream: Stream): Promise<StreamInfo> {
  const info = await stream.info();
  if (info !== undefined) return info;
  throw new SetupError(`the stream ${stream.name} does not exist`, "`nats stream ls` lists the streams");
}

/** A stream that has moved to another address still has its id, or at least the cursor's message. */
async function isOfOtherStream(
  stream: Stream,
  own: Pick<Cursor, "place" | "streamId">,
  cursor: Cursor,
): Promise<boolean> {
  if (cursor.place === own.place || cursor.streamId === own.streamId) return false;
  return (await stream.message({ seq: cursor.sequence }))?.timeNs !== cursor.timeNs;
}

/** Whether the stream no longer has the history that ends with the cursor, and may use its sequences again. */
async function isRewound(stream: Stream, { state, created }: StreamInfo, cursor: Cursor): Promise<boolean> {
  if (state.last_seq < cursor.sequence) return true;
  const message = await stream.message({ seq: cursor.sequence });
  if (message !== undefined) return message.timeNs !== cursor.timeNs;
  return streamIdOf(created) !== cursor.streamId && BigInt(timeNsOf(created)) > BigInt(cursor.timeNs);
}

/** `examples/bridge.mjs` stores `{ sequence, subject, time, … }`. Returns its cursor if it has copied this stream. */
async function cursorOfBridge(stream: Stream, topic: Topic, signal: AbortSignal): Promise<Cursor | undefined> {
  let copied: { sequence?: unknown; time?: unknown } | null | undefined;
  for await (const events of topic.read({ last: 1, signal })) copied = attempt(() => events.at(-1)!.json());
  const { sequence, time } = copied ?? {};
  if (!Number.isSafeInteger(sequence) || typeof time !== "string" || !(Date.parse(time) > 1e12)) return undefined;
  const cursor = { sequence: sequence as number, timeNs: timeNsOf(time), place: "", streamId: "" };
  if (cursor.sequence < 1) return undefined;
  return (await stream.message({ seq: cursor.sequence }))?.timeNs === cursor.timeNs ? cursor : undefined;
}
