import { expect, test } from "vitest";
import { monotonicMs } from "../clock.js";
import { ClusterNode } from "../cluster/cluster-node.js";
import type { Stage } from "./fault.js";
import { inboundFirewall } from "./network.js";

const { untilTrue } = ClusterNode.prototype;

/**
 * Runs the firewall fault with two fake nodes: the target behind the firewall, and a node that watches it. The target
 * answers the watching node only after the target itself has called that node. `dropped` is the number of packets that
 * the firewall has dropped.
 */
async function shut({ reaches = true, isBlind = false, isSuspected = false, dropped = 1, withinMs = 110_000 } = {}) {
  let isOpened = false;
  const echo = (answers: boolean) => {
    if (!answers) throw new Error("no answer");
    return { endedAtMs: 7 };
  };
  const target = {
    id: "n1",
    mesh: "mesh1",
    seed: "n1@10.77.0.1:4711",
    host: { name: "h1" },
    call: async () => {
      isOpened = reaches;
      return echo(reaches);
    },
  };
  const directory = [{ id: "n1", suspected: isSuspected }];
  const witness = {
    untilTrue,
    call: async (kind: string) => (kind === "directory" ? directory : echo(isOpened && !isBlind)),
  };
  const doors: unknown[] = [];
  const injector = {
    blockInboundUdp: async (...door: unknown[]) => doors.push(door),
    unblockInboundUdp: async () => dropped,
  };
  const cluster = { injector, members: () => [target, witness] };
  const run = await inboundFirewall.prepare({ cluster, pick: () => [target] } as unknown as Stage);
  await run.inject();
  expect(doors).toEqual([["h1", 4711]]);
  const knownAtMs = await run.detect(run.witnesses[0] as ClusterNode, 0, monotonicMs() + withinMs);
  await run.revert(new AbortController().signal);
  return { knownAtMs, problem: await run.verifyHealed?.() };
}

test("inbound-firewall: a witness that the target has called gets answers from it", async () => {
  expect(await shut()).toEqual({ knownAtMs: 7, problem: undefined });
});

test.each([
  ["the node cannot reach the witness", { reaches: false }],
  ["the witness is blind", { isBlind: true }],
  ["the node is suspected", { isSuspected: true }],
])("inbound-firewall is not detected if %s", async (_, conditions) => {
  expect((await shut({ ...conditions, withinMs: 60 })).knownAtMs).toBeUndefined();
});

test("inbound-firewall: a firewall that dropped nothing had no effect", async () => {
  expect((await shut({ dropped: 0 })).problem).toContain("had no effect");
});
