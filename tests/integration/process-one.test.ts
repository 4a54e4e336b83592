/**
 * Tests that SIGTERM ends a program that runs as process 1 of a container, even during startup. For process 1, the
 * kernel ignores every signal that has no handler.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN } from "../kit/mesh-command.mjs";

const CONTAINER = ["--pid", "--fork", "--mount-proc", "--kill-child"];

function canUnshare(): boolean {
  try {
    execFileSync("unshare", [...CONTAINER, "true"], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

const LIBRARY = pathToFileURL(join(import.meta.dirname, "../../packages/meshwork/dist/index.js")).href;
const PROGRAM = `
import { startNode, stopOnSignals } from ${JSON.stringify(LIBRARY)};
stopOnSignals(await startNode({ mesh: "boxes", type: "a", dataDir: process.argv[2] }));`;

test.runIf(canUnshare()).each(["program", "node", "console"])("SIGTERM ends a %s that starts", async (kind) => {
  const directory = temporaryDirectory();
  const program = join(directory, "program.mjs");
  writeFileSync(program, PROGRAM);
  const command =
    kind === "program"
      ? [program, directory]
      : [MESH_BIN, kind, "--mesh", "boxes", "--data-dir", directory, ...(kind === "node" ? ["--type", "a"] : [])];
  // Hold the data directory's lock in another process. The program then waits for the lock, and is still starting when
  // SIGTERM arrives.
  const lockDir = kind === "console" ? join(directory, "console") : directory;
  const script = `mkdir -p "$0"; sleep 1000 & echo $! > "$0/lock"; exec "$@"`;
  const box = spawn("unshare", [...CONTAINER, "sh", "-c", script, lockDir, process.execPath, ...command], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  killOnExit(box);
  expect(`${(await once(box.stderr, "data"))[0]}`).toContain("waiting");
  const [first] = readFileSync(`/proc/${box.pid}/task/${box.pid}/children`, "utf8").trim().split(" ");
  process.kill(Number(first), "SIGTERM");
  expect(await once(box, "exit")).toEqual([143, null]);
});
