/**
 * Finds out which events a disk really has, without asking its node. It reads the files of a topic's log, and counts
 * only batches that are complete and that their writer has signed. This works even while the node runs.
 */
import { createPublicKey, verify } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { BATCH_MARKER, type Batch, batchLength, decodeBatch, isSigned } from "@meshwork/log";
import { idsIn } from "./judges.js";
import type { Site } from "./site.js";
import type { Topic } from "./traffic.js";

/**
 * Caches the verified signature of each batch, by the batch's hash. The same batches are on several disks, so each is
 * verified only once.
 */
const signatures = new Map<string, string>();

export function logFilesOf({ dataDir }: Site, topic: Topic): string[] {
  const folder = join(dataDir, "topics/shop", topic);
  const names = existsSync(folder) ? readdirSync(folder).sort() : [];
  return names.filter((name) => name.endsWith(".log")).map((name) => join(folder, name));
}

/** Returns the ids of the topic's events on a site's disk. */
export function idsOnDisk(site: Site, topic: Topic): string[] {
  return logFilesOf(site, topic)
    .flatMap((path) => batchesIn(contentOf(path)))
    .filter((batch) => isGenuine(`shop/${topic}`, batch))
    .flatMap(({ bytes }) => idsIn(bytes));
}

/** A file counts as empty if the node has deleted it since the listing. */
function contentOf(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    return Buffer.alloc(0);
  }
}

function batchesIn(file: Buffer): Batch[] {
  const batches: Batch[] = [];
  for (let at = file.indexOf(BATCH_MARKER); at >= 0; at = file.indexOf(BATCH_MARKER, at)) {
    try {
      batches.push(decodeBatch(file.subarray(at, at + (batchLength(file.subarray(at)) ?? 0))));
      at += batches.at(-1)!.bytes.length;
    } catch {
      at++;
    }
  }
  return batches;
}

function isGenuine(topic: string, batch: Batch): boolean {
  const signature = batch.bytes.toString("latin1", 8, 72);
  const known = signatures.get(batch.hash);
  if (known !== undefined) return known === signature;
  const isRight = isSigned(topic, batch, (id, message, signed) => {
    const x = Buffer.from(id, "hex").toString("base64url");
    return verify(null, message, createPublicKey({ key: { kty: "OKP", crv: "Ed25519", x }, format: "jwk" }), signed);
  });
  if (isRight) signatures.set(batch.hash, signature);
  return isRight;
}
