/**
 * A home forwards two kinds of messages for a leaf: the leaf's statement that it is connected to that home, and the
 * leaf's answers to status queries. The leaf signs both kinds. A home can therefore neither report a leaf that never
 * connected to it, nor forge a leaf's answer.
 */
import { MeshError } from "@meshwork/base";
import {
  type DirectoryEntry,
  decodeRecord,
  encodeRecord,
  type LeafPresence,
  type NodeRecord,
  nodeName,
  stableRecord,
} from "@meshwork/protocol";
import type { DiskFlags } from "./leaf-disk.js";
import type { LeafParts } from "./leaf-parts.js";

const presenceMessage = (home: string, record: Uint8Array): Buffer =>
  Buffer.concat([Buffer.from(`meshwork leaf presence ${home}\0`), record]);

/**
 * Returns the bytes that a leaf signs for a status reply. They include the question's nonce, so that an old reply
 * cannot be replayed.
 */
export const statusMessage = (question: Uint8Array, answer: Uint8Array): Buffer =>
  Buffer.concat([Buffer.from(`meshwork leaf status ${question.length}\0`), question, answer]);

export function presenceAt(
  { identity, directories, labels }: LeafParts,
  home: string,
  troubles: DiskFlags & Pick<NodeRecord, "problemsDigest">,
): LeafPresence {
  const record = encodeRecord(
    stableRecord({
      ...directories.resolve(identity.id).record,
      ...labels.current,
      ...troubles,
      addresses: [],
    }),
  );
  return { record, signature: identity.sign(presenceMessage(home, record)) };
}

/**
 * Returns a directory entry for the leaf. Throws unless the leaf has a valid pass and has signed a statement that it is
 * connected to `home`.
 */
export function provenLeaf(
  { options, admissions, verifier }: LeafParts,
  id: string,
  home: string,
  presence: LeafPresence,
): DirectoryEntry {
  const record = decodeRecord(presence.record);
  const isLeaf = record.id === id && record.mesh === options.mesh && record.keeps === undefined;
  if (
    isLeaf &&
    admissions.of(options.mesh)?.admits(record) &&
    verifier.verify(id, presenceMessage(home, presence.record), presence.signature)
  )
    return entryOfRecord(record);
  throw new MeshError("MESH_E_REFUSED", `${id} is not a leaf of ${options.mesh}`);
}

export function entryOfRecord(record: NodeRecord): DirectoryEntry {
  const { id, mesh, type } = record;
  const nowMs = performance.now();
  return {
    id,
    mesh,
    type,
    name: nodeName(mesh, type, id),
    record,
    state: "alive",
    receivedAtMs: nowMs,
    firstSeenAtMs: nowMs,
  };
}
