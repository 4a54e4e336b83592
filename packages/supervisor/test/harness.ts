/** Helpers for the tests: they bundle the fixtures and the watchdog, create data directories and wait for conditions. */
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { readProcess } from "@meshwork/telemetry/process";
import { buildSync } from "esbuild";
import type { Supervisor } from "../src/supervisor.js";
import type { SupervisorEvent, SupervisorOptions } from "../src/types.js";

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** The timeout for waits in tests. Even on a slow or busy machine, only an operation that hangs takes this long. */
export const HANG_LIMIT_MS = 20_000;

export interface Workbench {
  readonly dir: string;
  readonly options: SupervisorOptions & { inlineEntry: string; watchdogEntry: string };
  readonly consoleEntry: string;
  readonly launcherEntry: string;
  dataDir(): string;
  close(): void;
}

/** Node.js 20 cannot run the fixtures' TypeScript, so they are bundled together with the sources under test. */
export function createWorkbench(): Workbench {
  const dir = mkdtempSync(join(tmpdir(), "meshwork-supervisor-"));
  buildSync({
    entryPoints: {
      node: here("fixtures/fake-node.ts"),
      inline: here("fixtures/fake-inline-host.ts"),
      console: here("fixtures/fake-console.ts"),
      launcher: here("fixtures/launcher.ts"),
      watchdog: here("../src/watchdog-process.ts"),
    },
    outdir: dir,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node20",
    logLevel: "error",
  });
  let dirs = 0;
  return {
    dir,
    options: {
      nodeEntry: join(dir, "node.mjs"),
      inlineEntry: join(dir, "inline.mjs"),
      watchdogEntry: join(dir, "watchdog.mjs"),
      dataDir: join(dir, "data"),
      meshes: ["mesh1", "mesh2"],
      bootTimeoutMs: HANG_LIMIT_MS,
      stopGraceMs: HANG_LIMIT_MS,
      closeLimitMs: HANG_LIMIT_MS,
    },
    consoleEntry: join(dir, "console.mjs"),
    launcherEntry: join(dir, "launcher.mjs"),
    dataDir: () => join(dir, `data-${++dirs}`),
    close: () => rmSync(dir, { recursive: true, force: true }),
  };
}

export const isRunning = (pid: number): boolean => readProcess(pid)?.alive === true;

/** Polls until `condition` is true. Use it when this process gets no notification of the change. */
export async function until(condition: () => boolean, what: string): Promise<void> {
  const startedAt = performance.now();
  while (!condition()) {
    if (performance.now() - startedAt > HANG_LIMIT_MS) throw new Error(`after ${HANG_LIMIT_MS} ms still not: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

export function nextEvent<K extends SupervisorEvent["kind"]>(
  supervisor: { on(listener: (event: SupervisorEvent) => void): () => void },
  kind: K,
): Promise<Extract<SupervisorEvent, { kind: K }>> {
  return new Promise((resolve) => {
    const off = supervisor.on((event) => {
      if (event.kind !== kind) return;
      off();
      resolve(event as Extract<SupervisorEvent, { kind: K }>);
    });
  });
}

/** In each round, two more nodes are started. One is then stopped and the other killed, and both are deleted. */
export async function respawn(supervisor: Supervisor, rounds: number): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    const pair = await Promise.all([1, 2].map(() => supervisor.spawn({ mesh: "mesh1", type: "broker" })));
    await Promise.all(pair.map((node, index) => (index ? supervisor.kill(node.name) : supervisor.stop(node.name))));
    for (const { name } of pair) supervisor.delete(name);
  }
}

export interface LauncherReport {
  readonly launcherPid: number;
  readonly watchdogPid: number;
  readonly consolePid: number;
  readonly nodePids: readonly number[];
  readonly frozenPid: number;
  readonly nodesDir: string;
  readonly consoleFile: string;
}

/** Runs a command that starts the launcher fixture, and waits for its report, which is one line of JSON. */
export async function runLauncher(command: string, args: readonly string[]): Promise<[ChildProcess, LauncherReport]> {
  const child = spawn(command, args, { stdio: ["ignore", "pipe", "inherit"] });
  const lines = createInterface({ input: child.stdout! });
  for await (const line of lines) return [child, JSON.parse(line) as LauncherReport];
  throw new Error("the launcher ended without a report");
}
