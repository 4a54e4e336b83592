/** Tests the option errors of `mesh soak`, which starts no process in these cases. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { needsLab, newSoakState, SOAK_FAULTS, saveState } from "@meshwork/chaos";
import { meshWith } from "@meshwork/cli/testing";
import { expect, test } from "vitest";
import { TESTBED_COMMANDS } from "../index.js";

const mesh = meshWith(TESTBED_COMMANDS);

test.each(SOAK_FAULTS.filter(needsLab).map(({ name }) => name))("--faults %s needs --lab", async (name) => {
  const { exitCode, err } = await mesh(["soak", "--faults", `kill,${name}`]);
  expect(exitCode).toBe(2);
  expect(err).toContain("error MESH_E_USAGE");
  expect(err).toContain(`--faults ${name}`);
  expect(err).toContain("--lab");
});

test("the error for an unknown fault lists all faults", async () => {
  const { exitCode, err } = await mesh(["soak", "--lab", "--faults", "earthquake"]);
  expect(exitCode).toBe(2);
  expect(err).toContain("kill, restart, freeze");
  expect(err).toContain("partition-subset");
});

test("--accelerated refuses --lab", async () => {
  const { exitCode, err } = await mesh(["soak", "--accelerated", "--lab"]);
  expect(exitCode).toBe(2);
  expect(err).toContain("--accelerated cannot be combined with --lab");
});

test("the error for a finished soak says how to extend it", async () => {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-soak-command-"));
  const state = newSoakState({
    command: "mesh soak",
    commit: null,
    plantedLeak: null,
    places: [],
    machine: { cpu: "", cores: 1, ramBytes: 1, system: "", node: "" },
    plan: { seed: 1, durationMs: 60_000, intervalMs: 1_000, churnMs: null, faults: [] },
  });
  saveState(directory, Object.assign(state, { elapsedMs: 60_000, status: "finished" }));
  const { exitCode, err } = await mesh(["soak", "--continue", directory]);
  rmSync(directory, { recursive: true, force: true });
  expect(exitCode).toBe(2);
  expect(err).toContain("--duration 2h");
});
