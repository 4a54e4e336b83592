/** Tests that `mesh soak --lab` runs its cluster in a lab, and always removes the lab afterwards. */
import { execFileSync, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { createInterface } from "node:readline";
import { detectAbilities, type LedgerState, readLedgers } from "meshwork/chaos";
import { beforeEach, expect, test } from "vitest";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN } from "../kit/mesh-command.mjs";
import { isRunning } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";
import { namespacesOf } from "./support/lab-state.js";

const abilities = detectAbilities();
beforeEach(({ skip }) => {
  if (!abilities.cuts.ok) skip(abilities.cuts.detail);
});

/** Starts `mesh soak --lab`, and resolves when its nodes know each other. */
async function startSoak() {
  const before = new Set(readLedgers().map(({ id }) => id));
  const args = [MESH_BIN, "soak", "--lab", "--seed", "1", "--out", temporaryDirectory()];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] });
  killOnExit(child);
  const exited = new Promise<number | null>((resolve) => child.once("close", resolve));
  await new Promise<void>((resolve, reject) => {
    createInterface({ input: child.stderr }).on("line", (line) => {
      if (line.includes("reading the baseline")) resolve();
    });
    exited.then((code) => reject(new Error(`the soak ended with ${code} before its nodes knew each other`)));
  });
  const lab = readLedgers().find(({ id, owner }) => !before.has(id) && parentOf(owner?.pid ?? 0) === child.pid);
  if (lab?.owner === undefined) throw new Error("the soak has no lab");
  return { child, exited, lab, launcher: lab.owner.pid };
}

const parentOf = (pid: number) => Number(execFileSync("ps", ["-o", "ppid=", "-p", `${pid}`], { encoding: "utf8" }));

async function expectNothing(lab: LedgerState, launcher: number): Promise<void> {
  await eventually("the launcher has ended", async () => !isRunning(launcher));
  expect(namespacesOf(lab.id)).toEqual([]);
  expect(readLedgers().filter(({ id }) => id === lab.id)).toEqual([]);
  expect(lab.directories.filter((path) => existsSync(path))).toEqual([]);
}

test("an interrupted soak leaves nothing behind", async () => {
  const { child, exited, lab, launcher } = await startSoak();
  // There is one namespace for each of the eighteen nodes, one for the console, and one for the lab's central bridge.
  expect(namespacesOf(lab.id)).toHaveLength(20);
  child.kill("SIGINT");
  await exited;
  await expectNothing(lab, launcher);
});

test("when the soak's process is killed, the launcher removes everything", async () => {
  const { child, lab, launcher } = await startSoak();
  child.kill("SIGKILL");
  await expectNothing(lab, launcher);
});

test("when the launcher is killed, the soak fails and removes everything", async () => {
  const { exited, lab, launcher } = await startSoak();
  process.kill(launcher, "SIGKILL");
  expect(await exited).toBe(1);
  await expectNothing(lab, launcher);
});
