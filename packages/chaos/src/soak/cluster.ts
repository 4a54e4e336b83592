/**
 * The interface through which a soak test uses its cluster. The `mesh` command implements it by running `mesh up` in a
 * separate process.
 */
import type { Cluster } from "../cluster/cluster.js";
import type { Abilities } from "../lab/abilities.js";

export interface SoakCluster {
  readonly nodes: Cluster;
  /**
   * The lab features that faults can use on this machine, such as cutting a network link. If the cluster does not run
   * in a network lab, all lab features are reported as missing.
   */
  readonly abilities: Abilities;
  /**
   * The launcher's directory, which holds the sockets through which the test reaches the cluster's processes.
   * ../cluster/places.ts defines the sockets' paths.
   */
  readonly directory: string;
  readonly launcherPid: number;
  /** The process id that the console had when the cluster started. */
  readonly consolePid: number;
  /** Resolves with the sizes of the internal maps, sets and queues of the console and of the console's node. */
  consoleSizes(): Promise<Readonly<Record<string, number>>>;
  /**
   * Resolves with the reason when the cluster ends by itself. If that never happens, it resolves when `close` is
   * called.
   */
  readonly ended: Promise<string>;
  close(): Promise<void>;
}
