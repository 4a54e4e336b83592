/** Helpers that inspect a lab's namespaces and connectivity, and that start chaos runs. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { createInterface } from "node:readline";
import { type LabHost, type LedgerState, readLedgers } from "meshwork/chaos";
import { killOnExit, temporaryDirectory } from "../../kit/leftovers.mjs";
import { MESH_BIN } from "../../kit/mesh-command.mjs";

/**
 * Returns the names of all network namespaces of the lab (a virtual test network) with this id. The lab has one for
 * each host, each router and its central bridge.
 */
export const namespacesOf = (id: string): string[] =>
  execFileSync("ip", ["netns", "list"], { encoding: "utf8" })
    .split("\n")
    .map((line) => line.split(" ")[0] ?? "")
    .filter((name) => name.startsWith(`mwl${id}`));

export interface Pings {
  readonly lost: number;
  readonly meanMs: number;
}

/** Runs the system's `ping`. `patienceS` is how long it waits for the last answer. */
export function ping(from: LabHost, to: LabHost, count: number, patienceS = 60): Pings {
  const options = ["-n", "-q", "-c", `${count}`, "-i", "0.01", "-W", `${patienceS}`];
  const { stdout } = spawnSync("ip", ["netns", "exec", from.namespace, "ping", ...options, to.address], {
    encoding: "utf8",
  });
  return {
    lost: count - Number(/(\d+) received/.exec(stdout)?.[1]),
    meanMs: Number(/= [\d.]+\/([\d.]+)\//.exec(stdout)?.[1] ?? Number.NaN),
  };
}

/** Whether a ping gets through. It sends three packets, because the first may be delayed by the ARP lookup. */
export const reaches = (from: LabHost, to: LabHost): boolean => ping(from, to, 3, 1).lost < 3;

/** Starts `mesh chaos run`. Resolves when the fault is active. */
export async function untilChaos(...faults: readonly string[]) {
  const args = [MESH_BIN, "chaos", "run", ...faults, "--for", "10m", "--out", `${temporaryDirectory()}/report.json`];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] });
  killOnExit(child);
  const exited = new Promise<number | null>((resolve) => child.once("close", resolve));
  await new Promise<void>((resolve, reject) => {
    createInterface({ input: child.stderr }).on("line", (line) => {
      if (line.includes("witnesses have")) resolve();
    });
    exited.then((code) => reject(new Error(`the run ended with ${code} before its fault was on`)));
  });
  const lab = readLedgers().find(({ owner }) => owner?.pid === child.pid) as LedgerState;
  return { owner: child.pid as number, exited, lab };
}
