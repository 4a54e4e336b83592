/** Finds the latest due time of the delayed events in a file, so that retention can wait for their jobs. */
import { decodeEvent, isLabelled } from "@meshwork/protocol";
import { type Batch, eventsOf } from "../batches/batch.js";
import { type LogDisk, type LogFile, withLogFile } from "./log-file.js";

/** Reads the whole file. Resolves with 0 if it finds no delayed event. */
export async function latestDueMsIn(disk: LogDisk, { name, size }: LogFile): Promise<number> {
  let latestMs = 0;
  const take = (batch: Batch) => {
    for (const event of eventsOf(batch))
      if (isLabelled(event)) latestMs = Math.max(latestMs, decodeEvent(event).notBeforeMs ?? 0);
  };
  await withLogFile(disk, name, (file) => file.readAll(size, take));
  return latestMs;
}
