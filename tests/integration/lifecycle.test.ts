/**
 * Checks that processes leave no orphans when they die, and that no node depends on the console. The case of a killed
 * launcher is tested in red-team.test.ts.
 */
import { spawn, spawnSync } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { consoleApi, converged, startCluster, upArgs } from "../kit/cluster.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { mesh } from "../kit/mesh-command.mjs";
import { isRunning, processesOf } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";

const SMALL = ["--mesh", "mesh1", "--types", "gateway=1,broker=2"];
const hasScript = process.platform === "linux" && spawnSync("script", ["--version"]).status === 0;
const areGone = (pids: readonly number[]) =>
  eventually("all processes are gone", () => pids.every((pid) => !isRunning(pid)));

test("refuses a second mesh up, restarts a killed console without harm to the nodes, and ends everything on SIGINT", async () => {
  const cluster = await startCluster(SMALL);
  const names = async () => (await cluster.api("/api/nodes")).nodes.map(({ name }: { name: string }) => name).sort();
  const before = await names();
  expect(before).toHaveLength(4);
  const second = await mesh(["up", "--port", "0", "--data-dir", cluster.dataDir, ...SMALL]);
  expect([second.code, second.stderr]).toEqual([1, expect.stringMatching(/error MESH_E_/)]);
  expect(await names()).toEqual(before);

  process.kill(cluster.consolePid, "SIGKILL");
  await areGone([cluster.consolePid]);
  // `cluster.api` still works, because the new console has the same port and token.
  await eventually("the console is back and lists all", async () => (await cluster.api("/api/cluster")).live === 4);
  expect(await names()).toEqual(before);
  for (const { name, pid } of cluster.nodes) if (!name.includes(".console.")) expect(isRunning(pid), name).toBe(true);

  const pids = processesOf(cluster.dataDir);
  cluster.child.kill("SIGINT");
  await cluster.exited;
  expect(pids.filter(isRunning)).toEqual([]);
  await cluster.stop();
});

test("nodes with events return with them and with their keys, also after somebody stopped them, or killed the launcher", async () => {
  const dataDir = temporaryDirectory();
  const start = async () => {
    const child = spawn(process.execPath, upArgs(dataDir, [...SMALL, "--no-traffic"]), {
      stdio: ["ignore", "pipe", "ignore"],
    });
    killOnExit(child);
    const { nodes, url, token } = await converged(child);
    const names = nodes.map(({ name }) => name).filter((name) => !name.includes(".console."));
    const orders = async (...args: string[]) => {
      const { code, stdout, stderr } = await mesh(args, { MESH_CONSOLE_URL: url, MESH_CONSOLE_TOKEN: token });
      expect([code, args[0] === "read" ? stderr : ""]).toEqual([0, ""]);
      return stdout;
    };
    const end = async (signal: NodeJS.Signals) => {
      const pids = processesOf(dataDir);
      child.kill(signal);
      await areGone(pids);
    };
    const stop = (name: string) => consoleApi({ url, token })(`/api/nodes/${name}`, { method: "DELETE" });
    return { names: names.sort(), orders, stop, end };
  };
  const first = await start();
  await first.orders("append", "orders", "--data", "one");
  await first.end("SIGKILL");
  const second = await start();
  expect(second.names).toEqual(first.names);
  await second.orders("append", "orders", "--data", "two");
  for (const name of second.names) await second.stop(name);
  await second.end("SIGINT");
  const third = await start();
  expect(third.names).toEqual(first.names);
  expect((await third.orders("read", "orders")).match(/one|two/g)).toEqual(["one", "two"]);
});

test("SIGKILL of an ancestor of mesh up ends every process", async () => {
  const { child, dataDir } = await startCluster(SMALL, {}, { hasParents: true });
  const pids = processesOf(dataDir).filter((pid) => pid !== child.pid);
  expect(pids.length).toBeGreaterThanOrEqual(6);
  child.kill("SIGKILL");
  await areGone(pids);
});

test("under nohup, a hangup of the whole job ends nothing", async () => {
  const dataDir = temporaryDirectory();
  const log = join(dataDir, "log");
  const output = openSync(log, "w");
  // The parent process stands in for npm, which exits on SIGHUP.
  const parent = `require("node:child_process").spawn("nohup", ${JSON.stringify([process.execPath, ...upArgs(dataDir, SMALL)])}, { stdio: "inherit" })`;
  const child = spawn(process.execPath, ["-e", parent], { detached: true, stdio: ["ignore", output, output] });
  killOnExit(child);
  closeSync(output);
  await eventually("the cluster has converged", () => readFileSync(log, "utf8").includes('"event":"converged"'));
  const { pid, url, token } = JSON.parse(readFileSync(join(dataDir, "console.json"), "utf8"));
  const pids = processesOf(dataDir).filter((one) => one !== child.pid);
  const ended = new Promise((resolve) => child.once("exit", (_, signal) => resolve(signal)));
  process.kill(-(child.pid ?? 0), "SIGHUP");
  expect(await ended).toBe("SIGHUP");
  // Wait longer than the launcher needs to notice that its parent has exited.
  await sleep(2_000);
  expect(readFileSync(log, "utf8")).not.toContain("stopping");
  expect(pids.filter((one) => !isRunning(one))).toEqual([]);
  expect((await consoleApi({ url, token })("/api/cluster")).live).toBe(4);
  process.kill(pid, "SIGTERM");
  await areGone(pids);
});

test.runIf(hasScript)("closing the terminal ends every process", async () => {
  const dataDir = temporaryDirectory();
  const command = [process.execPath, ...upArgs(dataDir, SMALL)].join(" ");
  // The Unix tool `script` runs the command in a new terminal, and killing `script` closes that terminal. The launcher
  // does not watch its parent shell, so only the terminal's SIGHUP can make it stop.
  const terminal = spawn("script", ["-qec", `${command}; true`, "/dev/null"], { stdio: ["ignore", "pipe", "ignore"] });
  killOnExit(terminal);
  await converged(terminal);
  const pids = processesOf(dataDir).filter((pid) => pid !== terminal.pid);
  expect(pids.length).toBeGreaterThanOrEqual(6);
  terminal.kill("SIGKILL");
  await areGone(pids);
});

test("the bootstrap forwards SIGTERM, and everything ends cleanly", async () => {
  const root = join(import.meta.dirname, "..", "..");
  const dataDir = temporaryDirectory();
  const [, , ...args] = upArgs(dataDir, SMALL);
  const child = spawn(process.execPath, [join(root, "scripts", "bootstrap.mjs"), "start", ...args], {
    cwd: root,
    stdio: ["ignore", "pipe", "ignore"],
  });
  killOnExit(child);
  await converged(child);
  const pids = processesOf(dataDir);
  const exited = new Promise<number | null>((resolve) => child.once("exit", resolve));
  child.kill("SIGTERM");
  expect(await exited).toBe(0);
  await areGone(pids);
});

test("the error for a used port names the process that uses it", async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  try {
    const result = await mesh(["up", "--port", String(port), "--data-dir", temporaryDirectory(), ...SMALL]);
    expect(result.code).toBe(1);
    expect(result.stderr).toContain("MESH_E_PORT_TAKEN");
    expect(result.stderr).toContain(String(process.pid));
  } finally {
    server.close();
  }
});
