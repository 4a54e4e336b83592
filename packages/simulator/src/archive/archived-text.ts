/** Looks into a bucket without the code that is being tested (docs/reference/archive-format.md). */
import { brotliDecompressSync } from "node:zlib";
import type { VirtualMesh } from "@meshwork/events/testing";

/** At this offset, an object has the compressed length of its last section, which holds the batches. */
const BATCHES_LENGTH_AT = 82;

/** Returns the batches of all numbered objects as one string. No object may be damaged. */
export function archivedText({ bucket }: VirtualMesh): string {
  return [...bucket.objects]
    .filter(([path]) => /\/\d{10}-[^/]*$/.test(path))
    .map(([, { body }]) => Buffer.from(body))
    .map((body) => brotliDecompressSync(body.subarray(-body.readUInt32BE(BATCHES_LENGTH_AT))).toString("latin1"))
    .join();
}
