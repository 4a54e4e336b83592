import { expect, test } from "vitest";
import { monotonicMs } from "../clock.js";
import type { ClusterNode } from "../cluster/cluster-node.js";
import type { Stage } from "./fault.js";
import { lossyLink } from "./links.js";

/**
 * Runs the lossy-link fault on a fake cluster, in which one node sends requests to the affected node. From request
 * number `lateFrom` on, every tenth answer is late. `lost` is the number of packets that the fake network reports as
 * dropped.
 */
async function lose({ lateFrom = 1, lost = 100, withinMs = 60_000 } = {}) {
  const target = { id: "n1", mesh: "mesh1", host: { name: "h1" } };
  let asked = 0;
  const witness = {
    call: async () => {
      asked += 1;
      await new Promise((resolve) => setImmediate(resolve));
      return { roundTripMs: asked >= lateFrom && asked % 10 === 0 ? 30 : 1, endedAtMs: 7 };
    },
  };
  let dropped = 5;
  const injector = { shape: async () => {}, lostPackets: async () => dropped };
  const cluster = { injector, hostsBut: () => [], members: () => [target, witness] };
  const run = await lossyLink.prepare({ cluster, pick: () => [target] } as unknown as Stage);
  await run.inject();
  const knownAtMs = await run.detect(run.witnesses[0] as ClusterNode, 0, monotonicMs() + withinMs);
  dropped += lost;
  await run.revert(new AbortController().signal);
  return { asked, knownAtMs, problem: await run.verifyHealed?.() };
}

test("lossy-link: a witness keeps asking until enough answers were late", async () => {
  expect(await lose()).toEqual({ asked: 30, knownAtMs: 7, problem: undefined });
  expect(await lose({ lateFrom: 95 })).toEqual({ asked: 120, knownAtMs: 7, problem: undefined });
});

test("lossy-link: neither prompt answers nor late ones without dropped packets prove a loss", async () => {
  expect((await lose({ lateFrom: Number.POSITIVE_INFINITY, withinMs: 60 })).knownAtMs).toBeUndefined();
  expect((await lose({ lost: 0 })).problem).toContain("the fault had no effect");
});
