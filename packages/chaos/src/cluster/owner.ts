/**
 * The interfaces through which a `Cluster` controls its processes. For a cluster that `mesh up` runs, the launcher
 * implements these interfaces. For a temporary cluster, which is started only for a chaos run, `OwnProcesses`
 * implements them. If a process asks the launcher for a change, such as freezing a node, and then dies, the launcher
 * reverts that change.
 */
import type { NodeProcess } from "@meshwork/supervisor";
import type { Abilities } from "../lab/abilities.js";
import type { LabHost } from "../lab/host.js";
import type { HostFaultInjector } from "../lab/host-fault-injector.js";
import type { CollectorState } from "./collector.js";

/** Special conditions that a fault needs: the node's data on a small disk, or a wall clock that can be changed. */
export type Conditions = "small-disk" | "own-clock";

/** A second process with a copy of a node's identity. */
export interface Twin {
  /** Resolves with the error code with which the duplicate node stopped itself, or with undefined while it runs. */
  failure(): Promise<string | undefined>;
  /** Kills the process and removes its copy of the identity. */
  end(): Promise<void>;
}

/** The node to duplicate. */
export interface TwinOf {
  readonly mesh: string;
  readonly type: string;
  readonly observes: readonly string[];
  readonly slot: string;
  readonly seeds: readonly string[];
}

export interface RunningProcess {
  readonly slot: string;
  readonly mesh: string;
  readonly type: string;
  readonly observes: readonly string[];
  /** `ready` if the process runs, `frozen` if it was stopped by SIGSTOP. */
  readonly state: string;
  /** True if other nodes run in the same process. */
  readonly shared: boolean;
  /**
   * True if the node does not count as a member of the cluster, for example because a fault has started it with a copy
   * of another node's identity.
   */
  readonly aside?: boolean;
  readonly pid: number | undefined;
  readonly id: string | undefined;
  readonly name: string | undefined;
  /** The node's seed, in the form `<id>@<ip:port>`. */
  readonly seed?: string | undefined;
  readonly dataDir?: string;
  readonly bootMs?: number | undefined;
  /** How the node's last process ended. */
  readonly exit?: { readonly signal: string | null } | undefined;
  /** The handle of the node's latest process. It is set only in that process's parent. */
  readonly run?: NodeProcess | undefined;
}

/** Whether the process holds exactly one member of the cluster, and is either ready or frozen. */
export function isNode({ pid, id, name, shared, aside, state }: RunningProcess): boolean {
  return (
    pid !== undefined &&
    id !== undefined &&
    name !== undefined &&
    !shared &&
    !aside &&
    (state === "ready" || state === "frozen")
  );
}

export interface Processes {
  list(): Promise<readonly RunningProcess[]>;
  /** Sends SIGKILL. The identity is kept for `restart`. */
  crash(slot: string): Promise<void>;
  restart(slot: string, start?: NodeStart): Promise<void>;
  /** Stops the node gracefully. The identity is kept for `restart`. Only a temporary cluster implements this method. */
  stop?(slot: string, reason: string): Promise<void>;
  freeze(slot: string): Promise<void>;
  thaw(slot: string): Promise<void>;
}

/** Options for starting a node. They work only in a temporary cluster that was started for a chaos run. */
export interface NodeStart {
  readonly seeds?: readonly string[] | undefined;
  readonly contacts?: Contacts | undefined;
  readonly dataDir?: string;
  readonly env?: Readonly<Record<string, string>>;
}

/** The seeds of the other meshes that a node can call, by mesh name. */
export type Contacts = Readonly<Record<string, readonly string[]>>;

/**
 * Lets the code that injects faults control the telemetry collector, temporary nodes, and the simulated hosts of a
 * network lab.
 */
export interface ChaosEnvironment {
  /**
   * The faults that are impossible because of this cluster's configuration, although the machine supports them. The key
   * is the fault's name, and the value is the reason.
   */
  readonly obstacles: Readonly<Record<string, string>>;
  /**
   * The cluster's lab, which simulates separate hosts with network namespaces. Undefined if the cluster runs in the
   * machine's own network.
   */
  readonly lab: LabEnvironment | undefined;
  setCollector(state: CollectorState): Promise<void>;
  /**
   * Starts a new node. When the node is ready, resolves with its slot, which is the name by which the other methods
   * refer to the node. The caller can choose `host` only in a temporary cluster.
   */
  spawn(mesh: string, type: string, host?: LabHost): Promise<string>;
  /** Stops the node gracefully and forgets it. Its events stay on disk. */
  dismiss(slot: string): Promise<void>;
  /**
   * Stops and forgets the node, like `dismiss`, and also deletes the node's events. Use this method only in a temporary
   * cluster that was started for the chaos run.
   */
  destroy(slot: string): Promise<void>;
  /**
   * Restarts the node gracefully with the same identity, but with a small disk or a fake clock. These conditions apply
   * until `release` is called. The cluster must run in a lab, which simulates separate hosts.
   */
  settle(slot: string, conditions: Conditions): Promise<void>;
  /**
   * Removes the small disk or fake clock that `settle` has set up for the node that `slot` identifies. The node uses
   * its normal disk and clock from its next start on. If `slot` is omitted, all nodes are affected.
   */
  release(slot?: string): Promise<void>;
  /**
   * Starts a second process with the same identity as the node that `slot` names. Rejects if that process does not
   * start.
   */
  twin(slot: string): Promise<Twin>;
}

export interface LabEnvironment {
  readonly abilities: Abilities;
  readonly injector: HostFaultInjector;
  /**
   * Resolves with the simulated host of each node. The keys are the nodes' slots, which are the ids that the supervisor
   * gives them. The console's host has the key `console`.
   */
  hosts(): Promise<Readonly<Record<string, LabHost>>>;
}
