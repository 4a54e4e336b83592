/**
 * Tests how commands handle their output. A command must fail if its output cannot be written, but not if a pipe is
 * closed early, as by `head`. It must not write secrets to files that other users can read.
 */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN } from "../kit/mesh-command.mjs";
import { eventually } from "../kit/wait.mjs";

const shell = (script: string, cwd = temporaryDirectory()) =>
  spawnSync("bash", ["-c", script, process.execPath, MESH_BIN], { cwd, encoding: "utf8" });

test("a command says why its output is incomplete, and exits with 1", () => {
  const directory = temporaryDirectory();
  // A file size limit of 1 KiB acts like a full disk: only the first part of the output is written.
  const limited = shell('ulimit -f 1; "$0" "$1" chaos list > out', directory);
  expect(limited.stderr).toContain("error MESH_E_OUTPUT: ");
  expect(limited.stderr).toContain("hint: ");
  expect(limited.status).toBe(1);
  expect(readFileSync(join(directory, "out"))).toHaveLength(1_024);
});

test.runIf(process.platform === "linux")("with --json, the error for a full disk is JSON too", () => {
  const { status, stderr } = shell('"$0" "$1" chaos list --json > /dev/full');
  expect(JSON.parse(stderr)).toMatchObject({ code: "MESH_E_OUTPUT", message: expect.stringContaining("ENOSPC") });
  expect(status).toBe(1);
});

test("a reader that ends early is no failure", () => {
  expect(shell('set -o pipefail; "$0" "$1" chaos list --json | head -c 1')).toMatchObject({
    status: 0,
    stdout: "{",
    stderr: "",
  });
});

test.skipIf(process.platform === "win32")(
  "a log file does not get the console's token, and a file for programs is for its owner alone",
  async () => {
    for (const json of [false, true]) {
      const directory = temporaryDirectory();
      const out = join(directory, "out");
      writeFileSync(out, "", { mode: 0o644 });
      const file = openSync(out, "w");
      const flags = [
        "--mesh",
        "lab",
        "--port",
        "0",
        "--data-dir",
        join(directory, ".mesh"),
        ...(json ? ["--json"] : []),
      ];
      const console_ = spawn(process.execPath, [MESH_BIN, "console", ...flags], { stdio: ["ignore", file, "ignore"] });
      killOnExit(console_);
      closeSync(file);
      await eventually("the console prints its address", () => readFileSync(out, "utf8").includes("http://"));
      const { token } = JSON.parse(readFileSync(join(directory, ".mesh", "console.json"), "utf8"));
      expect([readFileSync(out, "utf8").includes(token), statSync(out).mode & 0o777]).toEqual(
        json ? [true, 0o600] : [false, 0o644],
      );
      console_.kill("SIGINT");
      await once(console_, "exit");
    }
  },
);
