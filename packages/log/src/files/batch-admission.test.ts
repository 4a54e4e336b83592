import { expect, test } from "vitest";
import { encodeBatch, NO_HASH } from "../batches/batch.js";
import type { Origin } from "../positions/incarnations.js";
import { Position } from "../positions/position.js";
import { BatchAdmission } from "./batch-admission.js";

const ID = "aa".repeat(32);
const nameOf = (n: number) => n.toString(16).padStart(12, "0");
const batchOf = (incarnation: string, origin: Origin) =>
  encodeBatch(
    "sales",
    { id: ID, incarnation, origin, first: origin.from, timeMs: 0, before: NO_HASH, events: [Uint8Array.of(1)] },
    () => new Uint8Array(64),
  );

test("a late restart is refused if it would join many branches to a lineage that no node could decode then", () => {
  const seen = new Position();
  const link = batchOf(nameOf(20_000), { from: 20_000, previous: nameOf(19_999) });
  const { writer } = link;
  // Add the incarnations newest first. `Incarnations` then does not merge them into one chain, so a lookup needs one
  // step for each incarnation.
  for (let n = 19_999; n >= 2; n--) seen.incarnations.learn(writer, nameOf(n), { from: n, previous: nameOf(n - 1) });
  for (let branch = 30_001; branch <= 30_010; branch++) {
    seen.incarnations.learn(writer, nameOf(branch), { from: 20_001, previous: link.incarnation });
    seen.add(writer, nameOf(branch), 20_001);
  }
  expect(new BatchAdmission(() => seen).refusalOf(link)?.message).toContain("too many restarts");
  expect(seen.incarnations.originOf(writer, link.incarnation)).toBeUndefined();
});

test("a topic takes the events of 10,000 writers", () => {
  const seen = new Position();
  const first = batchOf(nameOf(1), { from: 1, previous: undefined });
  for (let n = 1; n < 10_000; n++) seen.add(nameOf(n), nameOf(1), 1);
  const admission = new BatchAdmission(() => seen);
  expect(admission.refusalOf(first)).toBeUndefined();
  expect(admission.refusalOf({ ...first, writer: "bb".repeat(8) })?.message).toContain("the events of 10000 nodes");
  expect(admission.refusalOf({ ...first, first: 2, last: 2 })).toBeUndefined();
});
