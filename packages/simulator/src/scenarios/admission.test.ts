/**
 * Runs the admission scenario with three random seeds; `npm run sim -- admission` tries more. Each of the other tests
 * disables one safeguard, and expects the scenario to report a violation of the invariant that the safeguard protects.
 */
import type { Admission, Standing } from "@meshwork/protocol";
import { describe, expect, test } from "vitest";
import type { Cluster } from "../node/cluster.js";
import type { SimNode } from "../node/sim-node.js";
import { runAdmission } from "./admission.js";

test.each([1, 9, 22])("seed %i keeps the invariants of closed meshes", (seed) => {
  expect(runAdmission({ seed }).violations).toEqual([]);
});

/**
 * Returns a function that calls `spoil` for every node, including nodes that start later. `spoil` deliberately breaks
 * one of the node's admission checks.
 */
const eachAdmission = (spoil: (admission: Admission, node: SimNode) => void) => (cluster: Cluster) => {
  const boot = cluster.boot.bind(cluster);
  cluster.boot = (index, contacts) => {
    const node = boot(index, contacts);
    spoil(node.gate!.admission, node);
    return node;
  };
  for (const node of cluster.running()) spoil(node.gate!.admission, node);
};

const ADMITTED: Standing = { admitted: true };

describe("reports a broken guard", () => {
  test.each<[string, number, (cluster: Cluster) => void]>([
    [
      "directories take records without a valid pass",
      1,
      eachAdmission((admission) => {
        admission.admits = () => true;
      }),
    ],
    [
      "nodes refuse peers that the charter admits",
      2,
      eachAdmission((admission) => {
        admission.standingOf = () => ({ admitted: false, why: "wrong-pass" });
      }),
    ],
    [
      "charters do not travel",
      3,
      eachAdmission((_, { gate }) => {
        gate!.received = () => true;
      }),
    ],
    [
      "nodes stop taking newer charters",
      4,
      eachAdmission((admission) => {
        const offer = admission.offer.bind(admission);
        admission.offer = (content) => (content[0] === 3 && admission.serial > 1 ? "older" : offer(content));
      }),
    ],
    [
      "passes of another authority count",
      5,
      eachAdmission((admission) => {
        admission.standingOf = () => ADMITTED;
      }),
    ],
  ])("%s: invariant %i", (_what, invariant, spoil) => {
    const found = [1, 9].flatMap((seed) => runAdmission({ seed, spoil }).violations);
    expect(found.filter((violation) => violation.includes(`invariant ${invariant}: `))).not.toEqual([]);
  });
});
