import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { BATCH_MARKER, batchLength, slicesOf } from "@meshwork/log";

/** Counts the wide batches in a node's undamaged log of a topic, such as `shop/sales`. */
export function countWideBatches(dataDir: string, topic: string): number {
  const folder = join(dataDir, "topics", topic);
  let count = 0;
  for (const name of readdirSync(folder).filter((each) => each.endsWith(".log"))) {
    const bytes = readFileSync(join(folder, name));
    for (let at = bytes.indexOf(BATCH_MARKER); at >= 0; at = bytes.indexOf(BATCH_MARKER, at)) {
      const batch = bytes.subarray(at, at + batchLength(bytes, at)!);
      if (slicesOf(batch) !== undefined) count++;
      at += batch.length;
    }
  }
  return count;
}
