/**
 * When a member stops answering, the other nodes open streams to ask each other about it. Tests that all these streams
 * are closed afterwards.
 */
import { afterAll, expect, test } from "vitest";
import { listEachOther } from "../kit/listing.mjs";
import { Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";

const hosts = new Hosts();
afterAll(() => hosts.stop());

test("after a member was examined, no stream between the others is left", async () => {
  const first = await hosts.node({ mesh: "mesh1" });
  const others = await Promise.all([1, 2, 3, 4].map(() => hosts.node({ mesh: "mesh1", seeds: [first.seed] })));
  const frozen = others.pop()!;
  const nodes = [first, ...others];
  await listEachOther([...nodes, frozen]);
  frozen.host.freeze();
  await listEachOther(nodes);
  await eventually("all helpers have answered, and all streams are closed", async () => {
    const stats = await Promise.all(nodes.map((node) => node.call("stats")));
    return stats.every(({ sizes }) => sizes.auditEntries + sizes.witnessTries + sizes.peerStreams === 0);
  });
  expect(nodes.some(({ changes }) => changes.some(({ kind }) => kind === "dead"))).toBe(true);
});
