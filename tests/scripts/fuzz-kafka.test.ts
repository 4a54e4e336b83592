import { expect, test } from "vitest";
import { fuzzKafka } from "../../scripts/fuzz/kafka.mjs";

test("the decoders of the Kafka port accept or refuse each of 600 damaged inputs", async () => {
  const passed: string[] = [];
  const lines: string[] = [];
  const report = { pass: (id: string) => passed.push(id), fail: () => {}, log: (line: string) => lines.push(line) };
  await fuzzKafka(report, { seed: 1, isEnough: ({ next }: { next: number }) => next >= 600 });
  expect(lines).toEqual([]);
  expect(passed).toEqual(["batch", "gzip", "lz4", "request", "snappy", "zstd"]);
});
