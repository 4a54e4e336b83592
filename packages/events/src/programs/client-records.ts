/** Loads the cursor that the mesh stores for an HTTP client's named reader. */
import type { MeshError, Share } from "@meshwork/base";
import type { Position } from "@meshwork/log";
import { groupsTopicOf, isOperationName } from "@meshwork/protocol";
import type { CursorName, Epoch } from "../state/cursor-files.js";
import type { RecordStore } from "../state/record-store.js";
import { meshNameOf } from "../topics/figures/reader-names.js";
import type { Topics } from "../topics/topics.js";
import { loadReader } from "./reader-store.js";

/**
 * When an HTTP reader confirms events, its request waits this long for a keeper to store the reader's cursor. Once a
 * keeper has the cursor, the reader can resume at any other node.
 */
const COPY_MS = 1_000;
/**
 * A reader's confirmation normally waits until a keeper has stored the cursor. After such a wait has timed out,
 * confirmations skip the wait for this long.
 */
const WITHOUT_COPIES_MS = 30_000;

export interface ReaderRecord {
  readonly store: Pick<RecordStore, "save" | "remove" | "finish"> & {
    /** Like `save`, but rejects unless all running keepers confirm the cursor in time. */
    spread(done: Position): Promise<void>;
  };
  /**
   * The store that `store` wraps. It is reused when the cursor is loaded again, so that the reader can go on saving
   * only the changes to its cursor.
   */
  readonly inner: RecordStore;
  /** The events that the reader has confirmed. Undefined if the mesh does not know the reader. */
  readonly done: Position | undefined;
  /** The events that the reader has skipped when it began a second time, and that it still has to get. */
  readonly reopened: Position | undefined;
  readonly epoch: Epoch;
  /** False if the keepers have not answered, and only this node's disk was read. */
  readonly isCurrent: boolean;
}

/** Loads a reader's cursor from the mesh. Resolves with undefined if the mesh cannot store cursors for this topic. */
export type LoadRecord = (
  name: CursorName,
  timeoutMs: number,
  signal: AbortSignal,
  share: Share,
  earlier?: RecordStore,
) => Promise<ReaderRecord | undefined>;

export function clientRecords(topics: Topics): LoadRecord {
  const { clock, self } = topics.host;
  return async (name, timeoutMs, signal, share, earlier) => {
    const [mesh, topic = "", ofLinkedMesh] = name.topic.split("/");
    if (mesh !== self.mesh || ofLinkedMesh !== undefined || !isOperationName(groupsTopicOf(topic))) return undefined;
    const records = topics.get(groupsTopicOf(topic));
    let isCurrent = true;
    let waitsAfterMs = 0;
    const skipsCopy = () => !isCurrent || clock.nowMs() < waitsAfterMs;
    const reader = { topic: topics.get(topic), name: meshNameOf(name), copyMs: COPY_MS, skipsCopy };
    // Ignore a timeout: the cursor record is already on this node's disk, and reaches a keeper later.
    const goOn = (error: unknown) => {
      if ((error as MeshError).code !== "MESH_E_TIMEOUT") throw error;
      waitsAfterMs = clock.nowMs() + WITHOUT_COPIES_MS;
    };
    const { store, known } = await loadReader(topics, reader, { timeoutMs, signal, share }).catch(() => {
      isCurrent = false;
      return loadReader(topics, reader, { from: "disk", signal, share });
    });
    signal.throwIfAborted();
    if (earlier !== undefined) store.succeed(earlier);
    const save = async (done: Position) => {
      await records.claim(share);
      await store.save(done).catch(goOn);
    };
    const spread = async (done: Position) => {
      await records.claim(share);
      await store.save(done, Math.max(topics.keepers.of(name.topic).length, reader.topic.isKept ? 0 : 1));
    };
    const remove = async () => {
      await records.claim(share);
      await store.remove().catch(goOn);
    };
    return {
      store: { save, spread, remove, finish: () => store.finish() },
      inner: store,
      done: known?.done,
      reopened: known?.disputed?.without(known.done),
      epoch: { deletedMs: store.deletedMs, rewinds: known?.rewinds ?? 0 },
      isCurrent,
    };
  };
}
