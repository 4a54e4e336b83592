/** Finds the record in which the mesh keeps the position of an HTTP client's named reader. */
import { createHash } from "node:crypto";
import { type CursorName, type Epoch, type Events, RecordStore, recordKey } from "@meshwork/events";
import type { Position } from "@meshwork/log";
import { groupsTopicOf, hasRoomForGroup, isGroupName } from "@meshwork/protocol";

const DIGEST_CHARS = 12;
const STEM_CHARS = 19;

/**
 * Returns the reader's name in the mesh. It contains the client's name, which the operator has chosen, so a client
 * cannot move the readers of others.
 */
function meshNameOf({ client, name }: Pick<CursorName, "client" | "name">): string {
  const plain = name === client ? name : `${client}--${name}`;
  if (isGroupName(plain) && !client.includes("--") && !client.endsWith("-")) return plain;
  const digest = createHash("sha256").update(`${client} ${name}`).digest("hex").slice(0, DIGEST_CHARS);
  return `${plain.toLowerCase().replaceAll(".", "-").slice(0, STEM_CHARS)}-${digest}`;
}

export interface ReaderRecord {
  readonly store: Pick<RecordStore, "save" | "remove">;
  /** Undefined if the mesh does not know the reader. */
  readonly done: Position | undefined;
  readonly epoch: Epoch;
  /** False if the keepers have not answered, and only this node's disk was read. */
  readonly isCurrent: boolean;
}

/** Resolves with undefined if the topic cannot have readers in the mesh. */
export type LoadRecord = (
  name: CursorName,
  timeoutMs: number,
  signal: AbortSignal,
) => Promise<ReaderRecord | undefined>;

export function readerRecords(events: Pick<Events, "topic" | "clock">, ownMesh: string): LoadRecord {
  return async (name, timeoutMs, signal) => {
    const [mesh, topic = "", ofLinkedMesh] = name.topic.split("/");
    const inMesh = meshNameOf(name);
    if (mesh !== ownMesh || ofLinkedMesh !== undefined || !hasRoomForGroup(topic, inMesh)) return undefined;
    const records = events.topic(groupsTopicOf(topic));
    // A confirmation waits for no keeper, so that the program goes on while its site is cut off.
    const store = new RecordStore({ records, key: recordKey("reader", inMesh), clock: events.clock, copies: 0 });
    let isCurrent = true;
    const known = await store.load({ timeoutMs, signal }).catch(() => {
      isCurrent = false;
      return store.load({ from: "disk", signal });
    });
    signal.throwIfAborted();
    return { store, done: known?.done, epoch: { deletedMs: store.deletedMs, rewinds: known?.rewinds ?? 0 }, isCurrent };
  };
}
