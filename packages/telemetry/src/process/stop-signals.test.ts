import { type StdioOptions, spawn } from "node:child_process";
import { closeSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";

/**
 * The test program. It reports its results over IPC, because each test case redirects its standard streams differently.
 */
const PROGRAM = `
import { stopSignals } from "@meshwork/telemetry/process";
const signals = stopSignals(process.argv[1] === "child");
setInterval(() => {}, 1000);
process.on("SIGTERM", () => process.exit(7));
process.send(signals);
`;

/**
 * Starts a child process, and sends it SIGHUP and then SIGTERM. Resolves with the result of `stopSignals` in the child,
 * and with the child's exit code or the signal that killed it.
 */
async function hangUp(stdio: StdioOptions, kind = "") {
  const child = spawn(process.execPath, ["--input-type=module", "-e", PROGRAM, kind], {
    cwd: import.meta.dirname,
    stdio,
  });
  const ended = new Promise((resolve) => child.once("exit", (code, signal) => resolve(signal ?? code)));
  const signals = await new Promise((resolve) => child.once("message", resolve));
  child.kill("SIGHUP");
  child.kill("SIGTERM");
  return { signals, end: await ended };
}

test("a hangup stops a process whose output goes to a program, and is ignored if it goes to files, as under nohup", async () => {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-hangup-"));
  const log = openSync(join(directory, "log"), "w");
  try {
    const all = ["SIGINT", "SIGTERM", "SIGHUP"];
    expect(await hangUp(["ignore", "pipe", log, "ipc"])).toEqual({ signals: all, end: "SIGHUP" });
    expect(await hangUp(["ignore", log, log, "ipc"])).toEqual({ signals: ["SIGINT", "SIGTERM"], end: 7 });
    expect(await hangUp(["ignore", "ignore", "ignore", "ipc"])).toEqual({ signals: ["SIGINT", "SIGTERM"], end: 7 });
    expect(await hangUp(["ignore", "pipe", "pipe", "ipc"], "child")).toEqual({
      signals: ["SIGINT", "SIGTERM"],
      end: 7,
    });
  } finally {
    closeSync(log);
    rmSync(directory, { recursive: true, force: true });
  }
});
