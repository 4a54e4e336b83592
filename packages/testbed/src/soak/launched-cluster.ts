/**
 * Starts the cluster of a soak test by running the launcher, `mesh up`, in a separate process. To inject a fault, the
 * soak test sends a request to the launcher, just as the console of `mesh up --chaos` does.
 *
 * `close` stops the cluster. The launcher also stops the cluster if the soak test's process dies.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { MeshError } from "@meshwork/base";
import { outgoingFetch } from "@meshwork/base/system";
import {
  abilitiesOf,
  type ChaosEnvironment,
  Cluster,
  chaosDirectory,
  removeLeftOvers,
  type SoakCluster,
} from "@meshwork/chaos";
import { connectSupervisor, type SupervisorOperations } from "@meshwork/supervisor";
import { type ChaosOperations, ownerOf } from "../launched/chaos-processes.js";
import { programPath } from "../launched/program-path.js";

interface Started {
  readonly consolePid: number;
  readonly url: string;
  readonly token: string;
}

type LauncherLine =
  | ({ readonly event: "started" } & Started)
  | { readonly event: "node" | "converged" }
  | { readonly event: "timeout"; readonly missing: readonly string[] };

/** Shrinks the console's stores so that they fill within minutes. Any later growth is then a leak. */
const CONSOLE_KEEP = "0.05";
const METRICS_TIMEOUT_MS = 30_000;
const CLOSE_TIMEOUT_MS = 15_000;

/** Starts the cluster, and resolves when all nodes know each other. Throws MESH_E_NOT_CONVERGED if they fail to. */
export async function launchCluster(options: {
  /**
   * The URL of any module of the built meshwork package. The `mesh` program is looked up in that module's directory.
   */
  readonly bundleUrl: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Whether each process runs on its own virtual host in a network lab. */
  readonly lab?: boolean;
  readonly log?: (line: string) => void;
  readonly signal: AbortSignal;
}): Promise<SoakCluster> {
  const { bundleUrl, lab = false, log = () => {}, signal } = options;
  const dataDir = mkdtempSync(join(tmpdir(), "meshwork-soak-data-"));
  const flags = ["--chaos", "--json", "--no-traffic", "--port", "0", "--data-dir", dataDir, ...(lab ? ["--lab"] : [])];
  // Drop the variables that would override options of `mesh up`.
  const env = Object.fromEntries(
    Object.entries(options.env).filter(([name]) => !/^MESH_(CONSOLE|SYNTHETIC)_/.test(name)),
  );
  // The launcher is detached, so that Ctrl+C reaches only the `mesh soak` process, which then stops the launcher.
  const launcher = spawn(process.execPath, [programPath(bundleUrl, "cli"), "up", ...flags], {
    stdio: ["ignore", "pipe", "pipe", "ipc"],
    env: { ...env, MESH_CONSOLE_KEEP: CONSOLE_KEEP },
    detached: true,
  });
  createInterface({ input: launcher.stderr as NodeJS.ReadableStream }).on("line", log);
  const ended = new Promise<string>((resolve) => {
    launcher.once("error", (error) => resolve(error.message));
    launcher.once("exit", (code, killedBy) => resolve(`the launcher ended with ${killedBy ?? `exit code ${code}`}`));
  });
  const close = async () => {
    launcher.kill("SIGTERM");
    // Kill the launcher if it does not stop in time. The launcher has a separate watchdog process, which then ends the
    // cluster's other processes.
    const timer = setTimeout(() => launcher.kill("SIGKILL"), CLOSE_TIMEOUT_MS);
    await ended;
    clearTimeout(timer);
    // If the launcher was killed, it could not remove its lab, so remove the lab here.
    if (lab) await removeLeftOvers();
    rmSync(dataDir, { recursive: true, force: true });
  };
  const abort = () => launcher.kill("SIGTERM");
  signal.addEventListener("abort", abort, { once: true });
  try {
    const early = ended.then((reason) => Promise.reject(new MeshError("MESH_E_NOT_CONVERGED", reason)));
    early.catch(() => {});
    const started = await Promise.race([untilConverged(launcher), early]);
    return { ...(await Promise.race([attach(launcher, started), early])), ended, close };
  } catch (error) {
    await close();
    throw error;
  } finally {
    signal.removeEventListener("abort", abort);
  }
}

async function attach(launcher: ChildProcess, { consolePid, url, token }: Started) {
  type LinkPort = Parameters<typeof connectSupervisor>[0];
  const link = connectSupervisor<SupervisorOperations & ChaosOperations>(launcher as unknown as LinkPort);
  if (link === undefined) throw new MeshError("MESH_E_NOT_CONVERGED", "the launcher has ended");
  const owner = await ownerOf(link);
  const launcherPid = launcher.pid as number;
  const directory = chaosDirectory(launcherPid);
  const nodes = await Cluster.open(owner, owner, directory);
  await createDelayDevices(nodes, owner);
  const consoleSizes = async () => {
    const headers = { authorization: `Bearer ${token}` };
    const answer = await outgoingFetch(`${url}/metrics`, { headers, signal: AbortSignal.timeout(METRICS_TIMEOUT_MS) });
    const lines = (await answer.text()).matchAll(/^meshwork_console_collection_items\{collection="([^"]+)"\} (\d+)/gm);
    return Object.fromEntries([...lines].map(([, name, size]) => [name, Number(size)]));
  };
  return { nodes, abilities: abilitiesOf(owner), directory, launcherPid, consolePid, consoleSizes };
}

/**
 * The network lab creates tunnel devices when it first delays a host's traffic. This function briefly delays the
 * traffic to all hosts, so that the devices exist from the start. If a fault created the devices during the soak test,
 * their file descriptors would look like a leak.
 */
async function createDelayDevices(nodes: Cluster, { lab }: ChaosEnvironment): Promise<void> {
  const [first] = nodes.nodes;
  if (lab?.abilities.delay.ok !== true || first?.host === undefined) return;
  const others = nodes.hostsBut([first]);
  await lab.injector.shape([first.host.name], others, { delayMs: 1 });
  await lab.injector.shape([first.host.name], others, {});
}

function untilConverged(launcher: ChildProcess): Promise<Started> {
  let started: Started | undefined;
  return new Promise((resolve, reject) => {
    createInterface({ input: launcher.stdout as NodeJS.ReadableStream }).on("line", (text) => {
      const line = JSON.parse(text) as LauncherLine;
      if (line.event === "started") started = line;
      else if (line.event === "timeout") reject(new MeshError("MESH_E_NOT_CONVERGED", line.missing.join(", ")));
      else if (line.event === "converged" && started !== undefined) resolve(started);
    });
  });
}
