import { deleteEvents, type Proof } from "@meshwork/log";
import type { ArchiveContext } from "./context.js";

/** Deletes an object from the folder `key` if the proof holds. No other code deletes objects that hold events. */
export async function deleteObject(
  { bucket, key, signal }: Pick<ArchiveContext, "bucket" | "key" | "signal">,
  name: string,
  proof: Proof,
): Promise<void> {
  await deleteEvents({ proofs: [proof] }, () => bucket.delete(key, name, signal));
}
