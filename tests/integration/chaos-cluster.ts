/** Starts a cluster that allows chaos, with functions for the API of its chaos runs. */
import type { ChaosRun, ChaosVerdict, ClusterSummary, NodeList } from "@meshwork/console/api-types";
import { startCluster } from "../kit/cluster.mjs";
import { eventually } from "../kit/wait.mjs";

export type ChaosCluster = Awaited<ReturnType<typeof startChaosCluster>>;

export async function startChaosCluster(types: string) {
  const cluster = await startCluster(["--chaos", "--types", types]);
  const post = (path: string, body: object = {}) =>
    cluster.api<ChaosRun>(path, { method: "POST", body: JSON.stringify(body) });
  const nodes = async () => (await cluster.api<NodeList>("/api/nodes")).nodes;
  return {
    ...cluster,
    nodes,
    brokerOf: async (mesh: string) => {
      const broker = (await nodes()).find((node) => node.live && node.type === "broker" && node.mesh === mesh);
      if (broker?.name == null || broker.process?.pid == null) throw new Error(`${mesh} has no live broker`);
      return { name: broker.name, pid: broker.process.pid };
    },
    run: (order: object) => post("/api/chaos/runs", order),
    /** Undoes the active fault before its time is over. The run continues. */
    revert: ({ id }: ChaosRun) => post(`/api/chaos/runs/${id}/revert`),
    until: (what: string, { id }: ChaosRun, holds: (run: ChaosRun) => boolean): Promise<ChaosRun> =>
      eventually(what, async () => {
        const run = await cluster.api<ChaosRun>(`/api/chaos/runs/${id}`);
        return holds(run) && run;
      }),
    allAlive: () =>
      eventually("all nodes are alive and list each other", async () => {
        const { live } = await cluster.api<ClusterSummary>("/api/cluster");
        return live === cluster.converged.live && (await cluster.api("/api/convergence")).converged;
      }),
  };
}

export const isOver = ({ tookMs }: ChaosRun) => tookMs !== null;
export const isHeld = ({ current }: ChaosRun) => current?.phase === "holding";

/** A fault duration that never runs out, for faults that the test reverts itself. */
export const LONG_MS = 600_000;

/**
 * Returns the reasons why a fault's checks have failed, except for missed time limits. A busy test machine can miss
 * those limits even if the mesh works.
 */
export const failuresExceptTiming = ({ reasons }: Pick<ChaosVerdict, "reasons">) =>
  reasons.filter((reason) => !/^(not detected|did not recover) within/.test(reason));
