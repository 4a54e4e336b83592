/**
 * Finds out which events a disk really has, without asking its node. It reads the files of the topic's log, and counts
 * only batches that are complete and that their writer has signed. This works even while the node runs.
 */
import { createPublicKey, verify } from "node:crypto";
import { open, readdir } from "node:fs/promises";
import { join } from "node:path";
import { BATCH_MARKER, type Batch, batchLength, decodeBatch, eventsOf, isSigned } from "@meshwork/log";
import { EventSet, type Events, united } from "./events.js";

interface File {
  /** The byte offset in the file at which the last complete and correctly signed batch ends. */
  readonly end: number;
  readonly found: EventSet;
}

/**
 * Caches the verified signature of each batch, by the batch's hash. The same batches are on every disk, so each is
 * verified only once.
 */
const signatures = new Map<string, string>();

export class TopicFiles {
  readonly #directory: string;
  readonly #topic: string;
  #files = new Map<string, File>();

  /** `topic` includes the name of the mesh, as in "shop/sales". */
  constructor(directory: string, topic: string) {
    this.#directory = directory;
    this.#topic = topic;
  }

  /**
   * Forgets what has been read from the topic's files so far. Call it after anything other than the node has changed
   * these files.
   */
  forget(): void {
    this.#files.clear();
  }

  async events(): Promise<Events> {
    const names = await readdir(this.#directory).catch(() => []);
    const files = new Map<string, File>();
    for (const name of names.filter((each) => each.endsWith(".log"))) {
      const file = await this.#read(name).catch((error: NodeJS.ErrnoException) => {
        // Skip a file that the node has deleted since the listing. Its events are no longer on this disk.
        if (error.code !== "ENOENT") throw error;
      });
      if (file !== undefined) files.set(name, file);
    }
    this.#files = files;
    return united([...files.values()].map(({ found }) => found.events));
  }

  /** Reads a file, starting where the previous read ended. */
  async #read(name: string): Promise<File> {
    const file = await open(join(this.#directory, name));
    try {
      const { size } = await file.stat();
      const known = this.#files.get(name);
      const { end, found } = known !== undefined && known.end <= size ? known : { end: 0, found: new EventSet() };
      const { buffer } = await file.read(Buffer.alloc(size - end), 0, size - end, end);
      let next = 0;
      for (let at = buffer.indexOf(BATCH_MARKER); at >= 0; at = buffer.indexOf(BATCH_MARKER, at)) {
        const batch = batchAt(buffer, at);
        if (batch === undefined) {
          at++;
          continue;
        }
        at += batch.bytes.length;
        next = at;
        if (!isGenuine(this.#topic, batch)) continue;
        for (const event of eventsOf(batch)) found.addNamed(event.toString("latin1").split(" ", 1)[0]!);
      }
      return { end: end + next, found };
    } finally {
      await file.close();
    }
  }
}

function batchAt(bytes: Buffer, at: number): Batch | undefined {
  try {
    return decodeBatch(bytes.subarray(at, at + (batchLength(bytes.subarray(at)) ?? 0)));
  } catch {
    return undefined;
  }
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
