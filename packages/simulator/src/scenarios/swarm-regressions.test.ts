/**
 * Reruns the swarm simulation with the random seeds that once made it fail. Each seed is listed with the bug that it
 * found. After a change of the protocol, a seed no longer reproduces exactly the same run, but it still injects the
 * same kinds of faults. `swarm-regressions.full.test.ts` has the seeds whose runs have more nodes.
 */
import { expect, test } from "vitest";
import { runSwarm } from "./swarm.js";

test.each<[number, string]>([
  [
    47,
    "a link to a node that had left stayed until QUIC's timeout, because the leave was only announced to lazy neighbours",
  ],
  [107, "a witness signed an obituary although its neighbour had just heard the accused"],
  [580, "two parts met for a moment, exchanged their members, and kept no link"],
  [800, "the network model delayed frames on a clogged path beyond the end of all faults"],
  [904, "an obituary that was repeated for half a minute removed a node that had thawed"],
  [96, "a suspicion never ended, because its obituary had no effect"],
  [113, "an event on one link stopped the checks of the others, and a one-sided link stayed"],
  [736, "a node that had forgotten a life did not believe the only witness of its end"],
  [41, "obituaries were ignored, syncs were rare, and witnesses could reach only half of the nodes"],
])("seed %i: %s", (seed) => {
  const { violations, unrecovered } = runSwarm({ seed });
  expect([violations, unrecovered]).toEqual([[], []]);
});
