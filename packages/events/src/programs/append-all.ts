/**
 * Implements `appendAll`, which stores many events without creating a promise or timer for each event.
 *
 * 1. An event from an async iterable is passed to the log within `LINGER_MS`, even if no further event follows.
 * 2. After a failure, exactly the first n events are stored, and the error reports n.
 */

import { MeshError, unlessAborted } from "@meshwork/base";
import { isPlainKey } from "@meshwork/protocol";
import type { AppendAllOptions, AppendOptions } from "../api/types.js";
import { checkWritable } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";
import { borrowedBody, checkedCopies, checkedDueTime, eventBody, reportUnknown } from "../values/arguments.js";
import { describe } from "../values/user-values.js";
import { storedLabels } from "./append.js";
import type { AppendOnce, Repeating } from "./append-once.js";
import { BulkAppend, type OnStored } from "./bulk-append.js";

/**
 * An event from an async iterable waits this long to be batched with further events. A disk write takes about as long.
 */
const LINGER_MS = 10;

export type Many = Iterable<unknown> | AsyncIterable<unknown>;

/** Resolves with the number of events, when all of them are stored. */
export async function appendAll(
  topics: Topics,
  once: AppendOnce,
  name: string,
  events: Many,
  { labels, ...options }: AppendAllOptions = {},
  onStored?: OnStored,
): Promise<number> {
  reportUnknown(topics.host, "appendAll", options, [
    "idempotencyKey",
    "mesh",
    "copies",
    "timeoutMs",
    "delayMs",
    "notBefore",
  ]);
  if (!isMany(events))
    throw new MeshError("MESH_E_BAD_ARGUMENT", `the events are ${describe(events)}; they must be a list or a stream`);
  const copies = checkedCopies(options);
  const topic = topics.get(name, options.mesh);
  checkWritable(topic);
  const { clock } = topics.host;
  const { delayMs, notBefore } = options;
  const delay = checkedDueTime(clock, options) === undefined ? undefined : { delayMs, notBefore };
  const bulk = new BulkAppend(topics, topic, copies);
  bulk.onStored = onStored;
  // All events of the call have the same trace context.
  const trace = labels || delay ? topics.host.tracing.headers() : {};
  const tracing = { headers: () => trace };
  let repeating: Repeating | undefined;
  const addsNoLabels = delay === undefined && options.idempotencyKey === undefined && Object.keys(trace).length === 0;
  const add = (value: unknown): void => {
    const chosen = labels?.(value);
    // Fast path: most events with labels have only a key, and then need none of the objects below.
    const key = addsNoLabels && chosen ? loneKeyOf(chosen) : undefined;
    if (key !== undefined)
      return void bulk.addKeyed(typeof value === "string" ? Buffer.from(value) : borrowedBody(value), key);
    const own =
      delay === undefined || (chosen?.delayMs ?? chosen?.notBefore) !== undefined ? chosen : { ...chosen, ...delay };
    // Check the labels first. Their getters could run code that overwrites the borrowed body.
    const stored = storedLabels(topics.host, own, tracing);
    topics.delays.check(topic.key, stored?.notBeforeMs);
    if (repeating === undefined) return void bulk.add(typeof value === "string" ? value : borrowedBody(value), stored);
    const body = eventBody(value);
    const named = repeating.label(body, stored);
    if (named === undefined) bulk.skip();
    else bulk.add(body, named);
  };
  // A closing node waits for a whole list. It cannot wait for a stream, which may never end.
  let finished = Symbol.iterator in events ? topics.unfinished.begin(topic.key, copies.copies) : undefined;
  const end = () => {
    finished ??= topics.unfinished.begin(topic.key, copies.copies);
    return bulk.end().finally(finished);
  };
  if (options.idempotencyKey === undefined) return addAll(topics, events, bulk, add, end);
  // The node waits for a list until the lookup of its key has failed, or until the repeat has its copies.
  const ofList = finished;
  // The lookup comes first, and the program may reuse its array meanwhile.
  const given = Array.isArray(events) ? [...events] : events;
  const run = (found: Repeating) => {
    repeating = found;
    bulk.onStored = found.onStored;
    return addAll(topics, given, bulk, add, ofList === undefined ? end : () => bulk.end());
  };
  return once.appendAll(topic, options, run).finally(ofList);
}

/** Returns the key if it is the only label, and needs no further check. */
function loneKeyOf({ key, headers, expiresMs, delayMs, notBefore }: AppendOptions): string | undefined {
  const isAlone = headers === undefined && expiresMs === undefined && delayMs === undefined && notBefore === undefined;
  return isAlone && typeof key === "string" && isPlainKey(key) ? key : undefined;
}

/** Adds the events, and then calls `end`, which resolves with their number. */
async function addAll(
  topics: Topics,
  events: Many,
  bulk: BulkAppend,
  add: (value: unknown) => void,
  end: () => Promise<number>,
): Promise<number> {
  try {
    if (Symbol.iterator in events) {
      for (const value of events) {
        add(value);
        if (bulk.mustWait) await bulk.wait();
      }
    } else await addStream(topics, events, bulk, add);
  } catch (error) {
    // Wait for the pending writes. If one of them fails, `bulk.end` throws that write's error, which takes precedence
    // over `error`.
    await end();
    throw bulk.withCount(error);
  }
  return end();
}

/**
 * Appends the events of an async iterable. Rejects as soon as an event cannot be stored or the node closes, even while
 * it is waiting for the iterable's next event.
 */
async function addStream(
  topics: Topics,
  events: AsyncIterable<unknown>,
  bulk: BulkAppend,
  add: (value: unknown) => void,
): Promise<void> {
  const end = new AbortController();
  let hasEnded = false;
  let cancelTimer: (() => void) | undefined;
  const flushNow = () => {
    cancelTimer?.();
    cancelTimer = undefined;
    bulk.flush();
  };
  const addEach = async () => {
    for await (const value of events) {
      if (hasEnded) return;
      add(value);
      cancelTimer ??= topics.host.clock.after(LINGER_MS, flushNow);
      if (bulk.mustWait) await bulk.wait();
    }
  };
  // Flush synchronously. A closing node stores only the events that reach the log before this listener returns.
  end.signal.addEventListener("abort", () => {
    hasEnded = true;
    flushNow();
  });
  bulk.onFailed = (error) => end.abort(error);
  const forgetNode = topics.readings.endWithNode(end);
  try {
    await unlessAborted(addEach(), end.signal);
  } finally {
    forgetNode();
    cancelTimer?.();
  }
}

/**
 * Whether the value is a list or stream of events. Strings and byte arrays do not count, although they are iterable.
 */
export function isMany(events: unknown): events is Many {
  if (typeof events !== "object" || events === null || ArrayBuffer.isView(events)) return false;
  return Symbol.iterator in events || Symbol.asyncIterator in events;
}
