/**
 * Tests that nodes on different networks form one mesh. The remaining scenarios are in networks.full.test.ts, and `npm
 * run bench -- networks` measures all of them.
 */
import { detectAbilities } from "meshwork/chaos";
import { beforeEach, expect, test } from "vitest";
import { directPathCut } from "../networks/faults.mjs";
import { natPair, withoutUdp } from "../networks/scenarios.mjs";

const abilities = detectAbilities();
beforeEach(({ skip }) => {
  const needed = abilities["nat-port-restricted"];
  if (!needed.ok) skip(needed.detail);
});

test("two nodes behind port-restricted NATs get a direct path", async () => {
  expect(await natPair(["port-restricted", "port-restricted"])).toMatchObject({ finalPath: "direct" });
});

test("a node in a network without UDP joins and answers through the relay", async () => {
  expect(await withoutUdp()).toMatchObject({ paths: ["relay", "relay"] });
});

test("when a direct path dies, the two nodes go on through the relay, and nobody is declared dead", async () => {
  // This short test watches the mesh for only 8 s after the direct path is cut. The full test suite watches the mesh
  // for two minutes.
  expect(await directPathCut({ watchMs: 8_000 })).toMatchObject({ path: "relay", falseDeaths: 0 });
});
