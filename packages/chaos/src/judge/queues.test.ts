import { expect, test } from "vitest";
import type { ClusterNode } from "../cluster/cluster-node.js";
import { findGrowingQueues } from "./invariants.js";

/**
 * Creates a fake node that answers each `stats` call with the next element of `looks`, and then keeps repeating the
 * last element.
 */
const nodeWith = (...looks: readonly Readonly<Record<string, number>>[]) => {
  let at = 0;
  const call = async () => ({ sizes: looks[Math.min(at++, looks.length - 1)] });
  return { name: "a", call } as unknown as ClusterNode;
};

test("a queue that never drains is reported with its size now and before", async () => {
  const node = nodeWith({ gossipWaitingFrames: 40, telemetrySpoolBatches: 64, receivedIds: 9_000, requestsPending: 2 });
  expect(await findGrowingQueues(node, { telemetrySpoolBatches: 1 }, 0)).toEqual([
    "growing queue: a has 40 gossipWaitingFrames, 0 before the fault",
    "growing queue: a has 64 telemetrySpoolBatches, 1 before the fault",
  ]);
});

test("a queue that drains, or that was as long before the fault, is not reported", async () => {
  const busy = { requestsPending: 50, bufferedBytes: 500_000 };
  expect(
    await findGrowingQueues(nodeWith(busy, { requestsPending: 50, bufferedBytes: 0 }), { requestsPending: 50 }, 5_000),
  ).toEqual([]);
  // Other traffic keeps the queue lengths changing, so a queue counts as drained if it is short at any one reading.
  expect(
    await findGrowingQueues(nodeWith(busy, { ...busy, bufferedBytes: 0 }, { ...busy, requestsPending: 0 }), {}, 5_000),
  ).toEqual([]);
});
