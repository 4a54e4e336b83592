/**
 * Tests that a compaction distinguishes the events of programs from meshwork's internal records, even if they have the
 * same key.
 */
import { encodeEvent } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { SimulatedDisk } from "./testing/simulated-disk.js";
import { openLog, readEvents } from "./testing/test-log.js";

type Author = "record" | "program";

/**
 * Appends one event for each entry of `authors`, all with the same key. The entry says whether the event is an internal
 * record or comes from a program. Returns the numbers of the events that a compaction keeps.
 */
async function survivorsOf(authors: readonly Author[]): Promise<number[]> {
  let timeMs = 0;
  const options = { maxFileBytes: 300, keeps: "within limits", now: () => timeMs } as const;
  const log = await openLog(new SimulatedDisk(new Random(1)), options);
  const append = (key: string, isOfProgram = false) => {
    timeMs++;
    return log.append(encodeEvent({ key, body: Buffer.alloc(20), ...(isOfProgram && { isOfProgram }) }));
  };
  for (const author of authors) await append("group/fraud", author === "program");
  // Add many events with the same key. They start new files, which matters because a compaction skips the newest file.
  // They also give the compaction something to delete, because it runs only if it frees enough bytes.
  for (let n = 0; n < 30; n++) await append("filler");
  const bytesBefore = log.bytes;
  expect(await log.retention.compact()).toBeLessThan(bytesBefore);
  const numbers = (await readEvents(log)).map(({ name }) => Number(name.split("/").at(-1)));
  await log.close();
  return numbers.filter((n) => n <= authors.length);
}

test.each<[string, Author[], number[]]>([
  ["the event of a program does not replace a record", ["record", "program"], [1, 2]],
  ["a record replaces the event of a program", ["program", "record"], [2]],
  ["the event of a program replaces the event of a program", ["record", "program", "program"], [1, 3]],
  ["a record replaces the earlier events of both kinds", ["record", "program", "record"], [3]],
  ["the newest record stays between the events of programs", ["program", "record", "program"], [2, 3]],
])("%s", async (_, authors, survivors) => {
  expect(await survivorsOf(authors)).toEqual(survivors);
});
