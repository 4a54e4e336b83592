/**
 * A program's `read` with the option `reader`. The mesh remembers the reader's cursor under that name, so the program
 * needs no file, and can resume on another machine.
 *
 * Owner: the program's loop. Bound: one cursor.
 */
import { groupsTopicOf, MeshError } from "@meshwork/protocol";
import type { ReadTopicOptions } from "../api/types.js";
import { checkGroupOf } from "../groups/groups.js";
import { Cursor } from "../state/cursor.js";
import { backOff } from "../state/follow.js";
import { RecordStore } from "../state/record-store.js";
import { recordKey } from "../state/records.js";
import type { BatchIterator } from "../topics/reading/batch-iterator.js";
import type { ReadQuery } from "../topics/reading/query.js";
import type { ReadEvent } from "../topics/reading/read-event.js";
import type { Topic } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";
import { checkGroupName } from "../values/arguments.js";
import { checkedQuery } from "./read.js";

type Query = ReadQuery & { readonly signal: AbortSignal };

export function readNamed(
  topics: Topics,
  name: string,
  { reader, signal, ...options }: ReadTopicOptions,
): BatchIterator<ReadEvent> {
  checkGroupName("reader", reader);
  const topic = topics.get(name, options.mesh);
  checkGroupOf(topics, topic, reader);
  const end = new AbortController();
  const passOn = () => end.abort(signal?.reason);
  signal?.addEventListener("abort", passOn);
  if (signal?.aborted) passOn();
  return topics.readings.deliver(batchesOf(topics, topic, reader, options, end.signal), { signal }, (reason) => {
    signal?.removeEventListener("abort", passOn);
    end.abort(reason);
  });
}

async function* batchesOf(
  topics: Topics,
  topic: Topic,
  reader: string,
  options: ReadTopicOptions,
  signal: AbortSignal,
): AsyncGenerator<readonly ReadEvent[]> {
  const { after, since, last } = options;
  if (after !== undefined || since !== undefined || (last !== undefined && last !== 0))
    throw new MeshError(
      "MESH_E_BAD_OPTION",
      "a named reader begins where it was, and a new one with the first event, or with last: 0 at the next one",
    );
  const query = { ...checkedQuery(topics.host, options), signal };
  const cursor = await waitForCursor(topics, topic, reader, query);
  if (cursor === undefined) return;
  for await (const batch of topics.readings.batches(topic.key, { ...query, last: undefined, after: cursor.position })) {
    for (const event of batch) event.done = () => cursor.confirm(event.reached);
    yield batch;
  }
}

/** A live reader waits for its first keeper. It resolves with undefined if its loop ends meanwhile. */
async function waitForCursor(topics: Topics, topic: Topic, reader: string, query: Query): Promise<Cursor | undefined> {
  const { live, signal } = query;
  for (;;) {
    try {
      return await openCursor(topics, topic, reader, query);
    } catch (error) {
      const { code } = error as MeshError;
      if (live && (signal.aborted || code === "MESH_E_CLOSED")) return undefined;
      if (!live || code !== "MESH_E_NO_CANDIDATE") throw error;
      await backOff(topics.host.clock, signal);
    }
  }
}

async function openCursor(topics: Topics, topic: Topic, reader: string, query: Query): Promise<Cursor> {
  const { last, timeoutMs, signal } = query;
  const store = new RecordStore({
    records: topics.at(groupsTopicOf(topic.key)),
    key: recordKey("reader", reader),
    clock: topics.host.clock,
    // A confirmation has to reach a keeper. If this node is a keeper, its own disk is enough.
    copies: topics.kept.has(topic.key) ? 0 : 1,
  });
  const known = await store.load({ timeoutMs, signal });
  const cursor = new Cursor(store, known?.done);
  if (known !== undefined || last !== 0) return cursor;
  let end = cursor.position;
  for await (const events of topic.read({ last: 1, timeoutMs, signal })) end = events.at(-1)!.reached;
  // The program may end before its first event. The stored cursor keeps it from missing what arrives meanwhile.
  await cursor.confirm(end);
  return cursor;
}
