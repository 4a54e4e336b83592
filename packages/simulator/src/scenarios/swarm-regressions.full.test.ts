/**
 * Replays random seeds with which the swarm simulation once found bugs. These seeds produce larger swarms than the
 * seeds in `swarm-regressions.test.ts`.
 */
import { expect, test } from "vitest";
import { runSwarm } from "./swarm.js";

test.each<[number, string]>([
  [9, "a restarted node was probed over connections to its former process and declared dead"],
  [20, "nodes that missed the broadcast of a refutation got it only slowly, by random syncs"],
  [30, "an obituary from a sync was ignored because its signers had gone"],
  [49, "a node restored from a backup knew none of the signers of its obituary and never refuted it"],
  [66, "a node refuted an obituary, got it back by sync, and believed it"],
  [206, "a node was frozen while its neighbour left, asked others about it, and nobody said that it had left"],
  [222, "a node that joined after a signer's death never believed the obituary"],
  [481, "the network model delayed a stream for most of a minute after its path was restored"],
  [706, "probes by a witness were mistaken for the watch over a one-sided link"],
  [97, "an obituary was ignored because its receiver had missed the records of that life"],
  [228, "an obituary from a sync removed a node that a probe had just reached"],
  ...[64, 119, 174].map((seed): [number, string] => [
    seed,
    "obituaries were ignored, syncs were rare, and witnesses could reach only half of the nodes",
  ]),
])("seed %i: %s", (seed) => {
  const { violations, unrecovered } = runSwarm({ seed });
  expect([violations, unrecovered]).toEqual([[], []]);
});

test.each([1, 3, 5, 6, 7, 9, 10, 12])("seed %i keeps the invariants", (seed) => {
  expect(runSwarm({ seed }).violations).toEqual([]);
});

test("seed 1: the same seed gives the same run, and another seed another run", () => {
  const run = (seed: number) => runSwarm({ seed, kinds: ["kill", "restart", "freeze", "loss", "flap"] });
  const first = run(1);
  expect(run(1)).toEqual(first);
  expect(run(2).trace).not.toBe(first.trace);
});
