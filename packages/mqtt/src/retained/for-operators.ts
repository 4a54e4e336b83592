/**
 * Lists and deletes retained messages. The node that runs this code need not be a hub. Hubs store MQTT messages in a
 * main topic, and retained messages also in its companion `<topic>.retained`. A deletion is appended to the companion,
 * which requires the right to append to the main topic.
 *
 * When a hub sees a change in the companion, it waits for the matching event in the main topic before it tells
 * subscribers (`early-values.ts`). A deletion by this code has no such event, so subscribers get it only after that
 * wait has timed out.
 *
 * While this code reads the retained messages, it keeps only the first `TEXT_BYTES` of each message in memory.
 */
import { checkWritable, type Events, isExpired } from "@meshwork/events";
import { isLaterChange, retainedTopicOf } from "@meshwork/protocol";
import { appendParts } from "../topics/large-events.js";
import { LargeValues } from "../topics/large-values.js";

const TEXT_BYTES = 200;
const TIMEOUT_MS = 5_000;

export interface RetainedQuery {
  readonly mesh: string;
  /** The topic in which the hubs store their MQTT messages. */
  readonly topic: string;
}

interface Newest {
  readonly id: string;
  readonly changedAtMs: number;
  /** The beginning and the size of the payload. Undefined if the message was deleted or has expired. */
  readonly content: { readonly text: string; readonly bytes: number } | undefined;
  readonly isMatch: boolean;
}

type Matcher = (name: string, payload: string) => boolean;

type OfNode = Pick<Events, "clock" | "topic">;

async function newestOf(events: OfNode, { mesh, topic }: RetainedQuery, large: LargeValues, matches?: Matcher) {
  const newest = new Map<string, Newest>();
  const query = { includeExpired: true, timeoutMs: TIMEOUT_MS };
  for await (const batch of events.topic(retainedTopicOf(topic), mesh).read(query))
    for (const event of batch) {
      const { key, labels, changedAtMs, id } = event;
      const value = labels === undefined || labels.isOfProgram ? undefined : large.decode(event);
      if (key === undefined || value === undefined) continue;
      const known = newest.get(key);
      if (known !== undefined && !isLaterChange({ changedAtMs, id }, known)) continue;
      const body = isExpired(labels!, events.clock) ? undefined : value.body;
      const content = body && { text: Buffer.from(body.subarray(0, TEXT_BYTES)).toString(), bytes: body.length };
      const isMatch = body !== undefined && (matches?.(key, Buffer.from(body).toString()) ?? true);
      newest.set(key, { id, changedAtMs, content, isMatch });
    }
  return newest;
}

/** Counts all retained messages, and lists those that match. `matches` gets the whole payload. */
export async function listRetained(events: OfNode, query: RetainedQuery, matches?: Matcher) {
  const newest = await newestOf(events, query, new LargeValues(""), matches);
  const all = [...newest].filter(([, { content }]) => content !== undefined);
  const messages = all.flatMap(([name, { content, isMatch, changedAtMs: atMs }]) =>
    isMatch ? { name, atMs, ...content! } : [],
  );
  return { retained: all.length, messages };
}

/**
 * Deletes an MQTT topic's retained message, or resolves with false if there is none. `copies` is the number of keepers
 * that must confirm the deletion. Pass 0 if this node keeps the retained messages itself, as a hub does, and otherwise
 * pass 1.
 */
export async function deleteRetained(events: OfNode, query: RetainedQuery, name: string, copies: number) {
  const topic = events.topic(retainedTopicOf(query.topic), query.mesh);
  checkWritable(topic);
  const large = new LargeValues("");
  const known = (await newestOf(events, query, large)).get(name);
  if (known?.content === undefined) return false;
  // Give the deletion a later timestamp than the retained message, even if that message came from a hub whose clock is
  // ahead.
  const changedAtMs = Math.max(events.clock.wallMs(), known.changedAtMs + 1);
  const deletion = large.encode({ key: name, body: undefined, changedAtMs });
  await new Promise<void>((resolve, reject) =>
    appendParts(topic, deletion, { copies, timeoutMs: TIMEOUT_MS }, (error) => (error ? reject(error) : resolve())),
  );
  return true;
}
