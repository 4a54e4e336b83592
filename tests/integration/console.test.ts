/**
 * Tests that `mesh console` joins and shows independently started nodes, and that it keeps its identity after a
 * restart.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect, test } from "vitest";
import { consoleApi } from "../kit/cluster.mjs";
import { firstLine } from "../kit/joined-node.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { consoleEnv, MESH_BIN, mesh } from "../kit/mesh-command.mjs";
import { isRunning } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";

async function run(args: readonly string[], env: Record<string, string> = {}) {
  const child = spawn(process.execPath, [MESH_BIN, ...args, "--json"], {
    stdio: ["ignore", "pipe", "inherit"],
    env: { ...process.env, ...env },
  });
  killOnExit(child);
  return { child, line: await firstLine(child) };
}

const startNode = (type: string, args: readonly string[] = [], env = {}) =>
  run(["node", "--mesh", "alone", "--type", type, "--data-dir", temporaryDirectory(), ...args], env);

test("a console for a running mesh shows and reaches its nodes, controls none, and keeps identity, port and token", async () => {
  const broker = await startNode("broker");
  const { seed, name } = broker.line;
  const dataDir = temporaryDirectory();
  const args = ["console", "--mesh", "alone", "--port", "0", "--data-dir", dataDir];
  const first = await run([...args, "--seed", seed]);
  const api = consoleApi(first.line);
  await eventually("the console lists the node", async () => {
    const { nodes } = await api("/api/nodes");
    return nodes.find((node: { name: string; live: boolean }) => node.name === name && node.live);
  });
  const { console: own, ...cluster } = await api("/api/cluster");
  expect(cluster).toMatchObject({ launcher: false, supervised: null, demo: null, chaos: null, tests: null });
  const order = { method: "POST", body: JSON.stringify({ mesh: "alone", type: "broker", count: 1 }) };
  await expect(api("/api/nodes", order)).rejects.toMatchObject({ code: "MESH_E_NO_LAUNCHER" });
  const sent = await mesh(["send", name, "ping", "--data", "hello", "--json"], consoleEnv(first.line));
  expect(JSON.parse(sent.stdout).replyText).toBe("hello");

  const remote = await startNode("sensor", ["--seed", seed], { MESH_TELEMETRY_MESH: "always" });
  const boot = await eventually("a boot trace over the mesh", () => api(`/api/boot/${remote.line.name}`));
  expect(boot.state).toBe("ready");

  first.child.kill("SIGINT");
  expect(await once(first.child, "exit")).toEqual([0, null]);
  expect(existsSync(join(dataDir, "console.json"))).toBe(false);
  expect(isRunning(broker.child.pid ?? 0)).toBe(true);

  const bin = temporaryDirectory();
  writeFileSync(join(bin, "systemd-notify"), '#!/bin/sh\necho "$1" > "$NOTIFY_SOCKET"\n', { mode: 0o755 });
  const systemd = { NOTIFY_SOCKET: join(bin, "told"), PATH: `${bin}${delimiter}${process.env.PATH}` };
  const second = await run(args, { MESH_SEED_NODES: seed, ...systemd });
  if (process.platform !== "win32")
    await eventually("systemd is told", () => readFileSync(systemd.NOTIFY_SOCKET, "utf8") === "--ready\n");
  expect([second.line.url, second.line.token]).toEqual([first.line.url, first.line.token]);
  expect((await consoleApi(second.line)("/api/cluster")).console.id).toBe(own.id);
});
