/**
 * Reads a topic for a program whose place the mesh remembers, under a name. So the program needs no file, and can run on another machine next time.
 *
 * Owner: the program's loop. Bound: one position.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Position, positionFromText, positionToText } from "@meshwork/log";
import { groupsTopicOf, MeshError, parseTopicKey } from "@meshwork/protocol";
import type { ReadTopicOptions } from "../api/kept-topic-types.js";
import type { KeptTopics } from "../kept-topics/kept-topics.js";
import type { BatchIterator, ReadEvent } from "../kept-topics/topic-events.js";
import { encodeRecordOf, GroupRecords, recordKey } from "./group-records.js";

/** Without a keeper, a live reader looks for one again. */
const AGAIN_MS = 1_000;
const SAVE_MS = 10_000;

export interface NamedReading extends ReadTopicOptions {
  readonly reader: string;
}

export function readAs(topics: KeptTopics, topic: string, options: NamedReading): BatchIterator<ReadEvent> {
  const { signal: given } = options;
  const end = new AbortController();
  const leave = () => end.abort(given?.reason);
  given?.addEventListener("abort", leave);
  if (given?.aborted) leave();
  const stop = (reason: MeshError) => {
    given?.removeEventListener("abort", leave);
    end.abort(reason);
  };
  return topics.handOut(eventsOf(topics, topic, { ...options, signal: end.signal }), { signal: given, stop });
}

async function* eventsOf(
  topics: KeptTopics,
  topic: string,
  { reader, last, signal, ...options }: NamedReading & { readonly signal: AbortSignal },
): AsyncGenerator<readonly ReadEvent[], undefined> {
  const { mesh, live = true } = options;
  if (options.after !== undefined || options.since !== undefined || (last !== undefined && last !== 0))
    throw new MeshError(
      "MESH_E_BAD_OPTION",
      "a named reader begins where it was, and a new one with the first event, or with last: 0 at the next one",
    );
  const place = new Place(topics, topics.keyOf(topic, mesh), reader);
  for (;;) {
    try {
      await place.find({ signal, timeoutMs: options.timeoutMs, isFromNow: last === 0 });
      break;
    } catch (error) {
      const { code } = error as MeshError;
      // As other loops, a live one ends without an error.
      if (live && (signal.aborted || code === "MESH_E_CLOSED")) return undefined;
      // It waits for its first keeper.
      if (!live || code !== "MESH_E_NO_CANDIDATE") throw error;
      await sleep(AGAIN_MS, undefined, { signal, ref: false }).catch(() => {});
    }
  }
  const events = topics.read(topic, { ...options, signal, after: place.after, looks: true }, { isHandedOn: true });
  for await (const batch of events.batches()) {
    for (const event of batch) event.done = () => place.confirm(event.position);
    yield batch;
  }
  return undefined;
}

class Place {
  readonly #topics: KeptTopics;
  readonly #key: string;
  readonly #record: string;
  #done = new Position();
  /** The latest time of a note, as in `KeptGroup`. */
  #latestMs = 0;
  #begunMs = 0;
  #next: Promise<void> | undefined;
  #saving: Promise<void> = Promise.resolve();

  constructor(topics: KeptTopics, key: string, reader: string) {
    this.#topics = topics;
    this.#key = key;
    this.#record = recordKey("reader", reader);
  }

  get after(): string {
    return positionToText(this.#done);
  }

  async find({
    signal,
    timeoutMs,
    isFromNow,
  }: Pick<ReadTopicOptions, "signal" | "timeoutMs"> & { readonly isFromNow: boolean }): Promise<void> {
    const { mesh, name } = parseTopicKey(this.#key);
    const options = { mesh, live: false, looks: true, signal, timeoutMs };
    const records = new GroupRecords();
    for await (const event of this.#topics.read(groupsTopicOf(name), { ...options, key: this.#record })) {
      records.add(event);
      this.#latestMs = Math.max(this.#latestMs, event.changedAtMs);
    }
    const known = records.get(this.#record);
    if (known !== undefined) this.#done = known.done;
    this.#begunMs = known?.begunMs ?? Math.max(this.#latestMs + 1, Date.now());
    if (known !== undefined || !isFromNow) return;
    for await (const { position } of this.#topics.read(name, { ...options, last: 1 }))
      this.#done = positionFromText(position);
    // The program may end before its first event, and must not miss what comes meanwhile.
    await this.#save();
  }

  /** Several at once are stored together. */
  confirm(position: string): Promise<void> {
    this.#done.merge(positionFromText(position));
    this.#next ??= this.#saving
      .catch(() => {})
      .then(() => {
        this.#next = undefined;
        this.#saving = this.#save();
        return this.#saving;
      });
    return this.#next;
  }

  async #save(): Promise<void> {
    // A keeper has it when this disk has it.
    const copies = this.#topics.keeps(this.#key) ? 0 : 1;
    this.#latestMs = Math.max(this.#latestMs + 1, Date.now());
    const event = encodeRecordOf(this.#record, { begunMs: this.#begunMs, done: this.#done }, this.#latestMs);
    await this.#topics.store(groupsTopicOf(this.#key), event, { copies, timeoutMs: SAVE_MS });
  }
}
