/** Loads the cursor that the mesh stores for a named reader. The readers of programs and of HTTP clients both use it. */
import type { Position } from "@meshwork/log";
import { groupsTopicOf } from "@meshwork/protocol";
import { GroupPosition } from "../state/group-position.js";
import { othersReadIncrements } from "../state/increments.js";
import type { RecordDraft } from "../state/record-format.js";
import { RecordStore } from "../state/record-store.js";
import { type GroupRecord, recordKey } from "../state/records.js";
import type { ReadQuery } from "../topics/reading/query.js";
import type { Topic } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";

/**
 * A reader or a webhook's sink that stops still waits this long for a keeper to store its cursor. So a program that
 * shuts down cleanly can still confirm its last event.
 */
export const LAST_WRITE_MS = 2_000;

export interface StoredReader {
  readonly topic: Topic;
  readonly name: string;
  /** How long a write of the cursor waits for a keeper. */
  readonly copyMs: number | undefined;
  /** If this function returns true, the next write waits only for this node's disk. */
  readonly skipsCopy?: () => boolean;
}

/** Resolves with the store for the reader's later writes, and with the reader's record unless the reader is new. */
export async function loadReader(
  topics: Topics,
  { topic, name, copyMs, skipsCopy }: StoredReader,
  query: Pick<ReadQuery, "from" | "timeoutMs" | "signal" | "share">,
): Promise<{ readonly store: RecordStore; readonly known: GroupRecord | undefined }> {
  const store = new RecordStore({
    records: topics.at(groupsTopicOf(topic.key)),
    topic,
    key: recordKey("reader", name),
    clock: topics.host.clock,
    // When the program confirms an event, the new cursor has to reach a keeper. If this node is a keeper, its own disk
    // is enough.
    get copies() {
      return topic.isKept || skipsCopy?.() ? 0 : 1;
    },
    timeoutMs: copyMs,
    mayIncrement: () => othersReadIncrements(topics.host),
  });
  return { store, known: await store.load(query) };
}

/**
 * Stores the progress of a consumer that has its real position elsewhere, and may therefore also move back. `before` is
 * the stored position, and `isRestSame` says whether the record's other fields are unchanged. Resolves with the bytes
 * that were written, or with undefined if nothing has changed.
 */
export async function replaceProgress(
  store: RecordStore,
  { done, ...rest }: Omit<RecordDraft, "position"> & { readonly done: Position },
  before: Position | undefined,
  isRestSame: boolean,
): Promise<number | undefined> {
  if (before !== undefined && !done.contains(before)) store.rewind();
  else if (isRestSame && before?.contains(done)) return undefined;
  return store.saveGroup({ position: new GroupPosition(done), ...rest });
}
