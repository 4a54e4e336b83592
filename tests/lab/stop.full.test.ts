/** Tests that an interrupted chaos run reverts its fault and removes everything that it has created. */
import { existsSync } from "node:fs";
import { detectAbilities } from "meshwork/chaos";
import { expect, test } from "vitest";
import { mesh } from "../kit/mesh-command.mjs";
import { isRunning } from "../kit/processes.mjs";
import { namespacesOf, untilChaos } from "./support/lab-state.js";

const abilities = detectAbilities();

test("`mesh chaos stop` ends a run, which reverts its fault and fails", async ({ skip }) => {
  if (!abilities.cuts.ok) skip(abilities.cuts.detail);
  const { exited, lab } = await untilChaos("partition-pair");
  expect(namespacesOf(lab.id)).not.toEqual([]);
  const stopped = await mesh(["chaos", "stop", "--json"]);
  expect(JSON.parse(stopped.stdout)).toMatchObject({ left: [] });
  expect(stopped.code).toBe(0);
  expect(await exited).toBe(1);
  expect(namespacesOf(lab.id)).toEqual([]);
  expect(lab.processes.filter(({ pid }) => isRunning(pid))).toEqual([]);
});

test.each([["stopped", "--no-lab"], ["killed", "--no-lab"], ["killed"]])(
  "a run that is %s leaves no processes or files behind %s",
  async (how, ...where) => {
    const { owner, exited, lab } = await untilChaos("wedge-node", ...where);
    expect(lab.processes.filter(({ pid }) => isRunning(pid)).length).toBeGreaterThanOrEqual(18);
    if (how === "killed") {
      process.kill(owner, "SIGKILL");
      await exited;
    }
    const stopped = await mesh(["chaos", "stop", "--json"]);
    expect(JSON.parse(stopped.stdout)).toEqual({ stopped: how === "killed" ? [] : [owner], left: [] });
    expect(await exited).toBe(how === "killed" ? null : 1);
    expect(lab.processes.filter(({ pid }) => isRunning(pid))).toEqual([]);
    expect(namespacesOf(lab.id)).toEqual([]);
    expect(lab.directories.filter((path) => existsSync(path))).toEqual([]);
  },
);
