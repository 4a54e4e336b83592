/**
 * Tests restarts in which the new process of a node or console starts before the old process has ended. `pm2 reload`
 * and file watchers restart programs that way.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, test } from "vitest";
import { freePort } from "../kit/free-port.mjs";
import { firstLine } from "../kit/joined-node.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN } from "../kit/mesh-command.mjs";

function run(args: readonly string[]) {
  const child = spawn(process.execPath, [MESH_BIN, ...args, "--mesh", "handover", "--json"], {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, MESH_TELEMETRY_MESH: "off" },
  });
  killOnExit(child);
  return child;
}

test("the next node and console wait for the old ones, and take over their identity and ports", async () => {
  const directory = temporaryDirectory();
  const [udp, probes] = [await freePort(), await freePort()];
  const commands = [
    [
      "node",
      "--type",
      "a",
      "--data-dir",
      join(directory, "node"),
      "--no-demo",
      "--bind",
      `127.0.0.1:${udp}`,
      "--health",
      `127.0.0.1:${probes}`,
    ],
    ["console", "--port", `${await freePort()}`, "--data-dir", join(directory, "console")],
  ];
  await Promise.all(
    commands.map(async (args) => {
      const old = run(args);
      const first = await firstLine(old);
      const next = run(args);
      const [warning] = await once(next.stderr, "data");
      expect(`${warning}`).toMatch(new RegExp(`in use by process ${old.pid}; waiting`));
      old.kill("SIGTERM");
      const { pid, consolePid, bootMs, addresses, ...lasting } = await firstLine(next);
      expect(pid).toBe(next.pid);
      expect(first).toMatchObject(lasting);
      next.kill("SIGTERM");
      expect(await once(next, "exit")).toEqual([0, null]);
    }),
  );
});
