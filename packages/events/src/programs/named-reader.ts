/**
 * Implements `read` with the option `reader`, which gives the reader a name. The mesh stores the reader's cursor under
 * that name. The program therefore needs no file for its position, and can resume on another machine.
 *
 * If no keeper is reachable, a live reader waits, both to load its cursor and to store it. On a node that writes to the
 * topic, it goes on with the cursor on this disk instead (`reader-outage.ts`).
 *
 * A closing node stops the reader between two events, and waits for its confirmation (`reader-gate.ts`).
 *
 * Each read holds one cursor, for as long as the program iterates.
 */

import { once } from "node:events";
import { allSettled, MeshError, unlessAborted } from "@meshwork/base";
import { Position } from "@meshwork/log";
import { groupsTopicOf } from "@meshwork/protocol";
import type { ReadTopicOptions } from "../api/types.js";
import { checkGroupOf } from "../groups/groups.js";
import { Cursor } from "../state/cursor.js";
import { backOff } from "../state/follow.js";
import type { RecordStore } from "../state/record-store.js";
import { CallTime } from "../time/call-time.js";
import type { BatchIterator } from "../topics/reading/batch-iterator.js";
import type { ReadQuery } from "../topics/reading/query.js";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { TopicDeleted } from "../topics/storage/removals.js";
import type { Topic } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";
import { checkGroupName } from "../values/arguments.js";
import { checkedQuery } from "./read.js";
import { ReaderGate } from "./reader-gate.js";
import { ReaderOutage } from "./reader-outage.js";
import { LAST_WRITE_MS, loadReader } from "./reader-store.js";
import { RivalReaders } from "./rival-readers.js";

/** A live reader stores its cursor again if no keeper has confirmed the write within this time. */
const RECORD_AGAIN_MS = 60_000;
/**
 * If the keepers answer within this time, a new reader with `last: 0` starts after the events that the keepers have
 * now. Otherwise it starts with the events whose timestamp is later than the call to `read`.
 */
const PROMPT_MS = 1_000;
/** On a writing node, a confirmation waits this long for a keeper, and then the next ones do not wait for a while. */
const [COPY_MS, WITHOUT_COPIES_MS] = [1_000, 30_000];
/** On a writing node, a reader waits this long for its cursor. A shorter wait would repeat events on a slow uplink. */
const LOAD_MS = 3_000;
/** These errors end even a live reader, because waiting for a keeper would not fix them. */
const LASTING_CODES = ["MESH_E_NOT_ADMITTED", "MESH_E_DATA_DIR", "MESH_E_TOPIC_FULL", "MESH_E_UNPROVEN_EVENTS"];

interface NamedRead {
  readonly topics: Topics;
  readonly topic: Topic;
  readonly reader: string;
  /** The read's options. `query.signal` is the signal that the program has passed. */
  readonly query: ReadQuery;
  /**
   * Aborts when the program stops iterating over the events, for any reason. The program may still confirm an event
   * with `done` afterwards.
   */
  readonly end: AbortController;
  readonly gate: ReaderGate;
  /** The moment at which the program called `read`. */
  readonly call: CallTime;
  /** Undefined if the read is not live. */
  readonly outage?: ReaderOutage | undefined;
}

interface Opened {
  readonly cursor: Cursor;
  readonly store: RecordStore;
}

export function readNamed(
  topics: Topics,
  name: string,
  { reader, ...options }: ReadTopicOptions,
): BatchIterator<ReadEvent> {
  checkGroupName("reader", reader);
  const topic = topics.get(name, options.mesh);
  checkGroupOf(topics, topic, reader);
  const end = new AbortController();
  const gate = new ReaderGate(`${topic.key} ${reader}`, options.live ?? true);
  end.signal.addEventListener("abort", () => gate.stop());
  const read = { topics, topic, reader, end, gate, call: new CallTime(topics.host.clock) };
  const events: BatchIterator<ReadEvent> = topics.readings.deliver(
    batchesOf(read, options, () => events.untaken),
    { signal: options.signal },
    (reason) => end.abort(reason),
    (event) => gate.passes(event),
  );
  return events;
}

async function* batchesOf(
  read: Omit<NamedRead, "query">,
  options: ReadTopicOptions,
  untaken: () => number,
): AsyncGenerator<readonly ReadEvent[]> {
  const { topics, topic, reader, end, gate } = read;
  const { after, since, last } = options;
  if (after !== undefined || since !== undefined || (last !== undefined && last !== 0))
    throw new MeshError(
      "MESH_E_BAD_OPTION",
      "a named reader resumes at its stored position; a new reader begins with the first event, or with the next event if you pass last: 0",
    );
  if (options.until !== undefined) throw new MeshError("MESH_E_BAD_OPTION", "until does not go with a named reader");
  const query = checkedQuery(topics.host, options);
  const forgetSignal = onAbort(query.signal, (reason) => end.abort(reason));
  const forgetNode = topics.readings.endWithNode(end, query);
  let opened: Opened | undefined;
  if ([...topics.unfinished.readers].some((other) => gate.isRivalOf(other)))
    topics.host.report({ kind: "reader-used-twice", topic: topic.key, reader, otherNode: topics.host.self.id });
  topics.unfinished.readers.add(gate);
  const finished = new AbortController();
  try {
    const outage = query.live ? new ReaderOutage(topics, topic.key, finished.signal) : undefined;
    const loading = waitForCursor({ ...read, query, outage });
    let rivals: RivalReaders | undefined;
    const confirm = (event: ReadEvent) => {
      gate.confirmed(event);
      rivals?.confirmed(end.signal);
      const storing = opened!.cursor.confirm(event.reached);
      return topics.unfinished.track(groupsTopicOf(topic.key), topic.isKept ? 0 : 1, storing);
    };
    const what = `the reader ${reader}`;
    const deliver = async function* (rest: ReadQuery): AsyncGenerator<readonly ReadEvent[]> {
      for await (const batch of topics.readings.batches(topic.key, { ...query, last: undefined, what, ...rest })) {
        for (const event of batch) event.done = () => confirm(event);
        yield batch;
        // The loop ends only with the node's other reads, because the code after it might end the process too early.
        if (gate.hasWithheld && !end.signal.aborted) await once(end.signal, "abort");
      }
    };
    const delivered = new Position();
    if (await outage?.interrupts(loading, LOAD_MS)) {
      const loaded = new AbortController();
      void allSettled([loading]).then(() => loaded.abort());
      const local = await openLocalCursor({ ...read, query });
      opened = local;
      for await (const batch of deliver({ ...local.beginning, from: "disk", signal: loaded.signal })) {
        for (const event of batch) event.addTo(delivered);
        yield batch;
      }
      await local.cursor.idle();
    }
    const ofMesh = await loading;
    if (ofMesh === undefined) return;
    const confirmed = opened?.cursor.position.sharedWith(delivered);
    opened = ofMesh;
    // If this write fails, the next confirmation stores the events too.
    if (confirmed?.count) opened.cursor.confirm(confirmed).catch(() => {});
    delivered.merge(opened.cursor.position);
    // Keepers track a reader's lag in order to notice when it hangs. Only live readers are tracked, because other
    // readers, such as a nightly script, are expected to fall behind.
    // A filtered reader is listed under its name, so that keepers can show the backlog of its record instead.
    const client = query.key === undefined ? undefined : reader;
    const tracking = query.live && !options.looks ? { untaken, client } : undefined;
    if (query.live) rivals = new RivalReaders(topics, topic.key, reader);
    yield* deliver({ after: delivered, signal: end.signal, tracking });
  } catch (error) {
    // The cursor may still be loading.
    end.abort(error);
    throw error;
  } finally {
    finished.abort();
    topics.unfinished.readers.delete(gate);
    forgetSignal();
    forgetNode();
    await opened?.store.finish();
    // `finish` merges the cursor's incremental updates into one record. A last update may still be waiting for a
    // keeper, so call `finish` again after that update. Do so in the background, so that the program's loop can end
    // now.
    void opened?.cursor.idle().then(() => opened?.store.finish());
  }
}

/**
 * Loads the reader's cursor. For a live reader, this retries until the keepers answer, and resolves with undefined if
 * the program's loop ends first.
 */
async function waitForCursor(read: NamedRead): Promise<Opened | undefined> {
  const { signal } = read.end;
  for (;;) {
    try {
      return await unlessAborted(openCursor(read), signal);
    } catch (error) {
      if (!read.query.live) throw error;
      if (signal.aborted) return undefined;
      if (error instanceof TopicDeleted || LASTING_CODES.includes((error as MeshError).code)) throw error;
      reportIfNoKeeper(read);
      await backOff(read.topics.host.clock, signal);
    }
  }
}

/**
 * Opens the cursor as this node last stored it. If the disk has none, a reader with `last: 0` stores nothing, because a
 * cursor without the keepers' part of its beginning would later return the history of all other writers.
 */
async function openLocalCursor(read: NamedRead): Promise<Opened & { readonly beginning: ReadQuery }> {
  const { topics, topic, reader, query, call } = read;
  const stored = { topic, name: reader, copyMs: undefined, skipsCopy: () => true };
  const { store, known } = await loadReader(topics, stored, { from: "disk" });
  store.mayBeOutdated = true;
  store.about = query.key === undefined ? undefined : { key: query.key };
  if (known !== undefined || query.last !== 0)
    return { store, cursor: new Cursor(store, known?.done), beginning: { after: known?.done } };
  const cursor = new Cursor({ save: async () => {}, remove: async () => {} });
  return { store, cursor, beginning: { sinceMs: call.wallMs } };
}

async function openCursor(read: NamedRead): Promise<Opened> {
  const { topics, topic, reader, query } = read;
  const { signal } = read.end;
  const timeoutMs = query.live ? undefined : query.timeoutMs;
  const copyMs = query.live ? RECORD_AGAIN_MS : undefined;
  const { store, known } = await loadReader(topics, { topic, name: reader, copyMs }, { timeoutMs, signal });
  const cursor = new Cursor({ save: saverOf(read, store), remove: () => store.remove() }, known?.done);
  const hasOtherFilter = store.about?.key !== query.key;
  if (hasOtherFilter) store.about = query.key === undefined ? undefined : { key: query.key };
  if (known !== undefined || query.last !== 0) {
    // Store the filter at once, because no event may match it for a long time. The next confirmation stores it too.
    if (hasOtherFilter) cursor.confirm(new Position()).catch(() => {});
    return { cursor, store };
  }
  const end = await endAtCall(read, { timeoutMs, signal, includeExpired: true });
  // If the program has stopped iterating, the reads above may have ended early without an error, so do not use their
  // results.
  signal.throwIfAborted();
  // Store the starting position now. Otherwise a program that exits before its first event would restart at the topic's
  // new end, and miss the events in between.
  store.beginAt(end);
  await cursor.confirm(end);
  return { cursor, store };
}

/** Resolves with the topic's position at the time of the call to `read`. A new reader with `last: 0` starts there. */
async function endAtCall({ topic, call }: NamedRead, query: ReadQuery): Promise<Position> {
  let end = new Position();
  for await (const events of topic.read({ ...query, last: 1 })) end = events.at(-1)!.reached;
  if (call.agoMs <= PROMPT_MS) return end;
  for await (const events of topic.read({ ...query, sinceMs: call.wallMs }))
    for (const event of events) event.removeFrom(end);
  return end;
}

/** Returns a function like `save`. During an outage, that function waits only for the disk of a writing node. */
function saverOf(read: NamedRead, store: RecordStore): (position: Position) => Promise<void> {
  const { outage, topic, topics } = read;
  const { clock } = topics.host;
  let waitsFromMs = 0;
  return async (position) => {
    if (outage?.isCertain || clock.nowMs() < waitsFromMs) return store.save(position, 0);
    const givenUp = new AbortController();
    const saving = save(read, store, position, givenUp);
    if (topic.isKept || !(await outage?.interrupts(saving, COPY_MS))) return saving;
    givenUp.abort();
    waitsFromMs = clock.nowMs() + WITHOUT_COPIES_MS;
    await store.save(position, 0);
  };
}

/** Resolves when a keeper has the position. Rejects if the node closes, or soon after the program's signal aborts. */
async function save(read: NamedRead, store: RecordStore, position: Position, givenUp: AbortController): Promise<void> {
  const { live, signal } = read.query;
  let cancelTimer = () => {};
  const forgetSignal = onAbort(signal, (reason) => {
    cancelTimer = read.topics.host.clock.after(LAST_WRITE_MS, () => givenUp.abort(reason));
  });
  try {
    for (;;) {
      try {
        return await unlessAborted(store.save(position), givenUp.signal);
      } catch (error) {
        // A live reader tries again to save its cursor after a timeout. Saving also times out if this node closes
        // meanwhile. The next attempt then fails with MESH_E_CLOSED, which ends this loop.
        if (!live || givenUp.signal.aborted || (error as MeshError).code !== "MESH_E_TIMEOUT") throw error;
        reportIfNoKeeper(read);
      }
    }
  } finally {
    forgetSignal();
    cancelTimer();
  }
}

function reportIfNoKeeper({ topics, topic: { key }, end }: NamedRead): void {
  const lasts = () => !end.signal.aborted && !topics.kept.has(key) && topics.keepers.of(key).length === 0;
  if (lasts()) topics.host.report({ kind: "no-keeper", topic: key, isRemote: false }, lasts);
}

/** Calls the listener when the signal aborts, or at once if it has. Returns a function that removes the listener. */
function onAbort(signal: AbortSignal | undefined, listener: (reason: unknown) => void): () => void {
  const call = () => listener(signal?.reason);
  signal?.addEventListener("abort", call);
  if (signal?.aborted) call();
  return () => signal?.removeEventListener("abort", call);
}
