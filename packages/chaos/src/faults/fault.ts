/**
 * Defines the interface of a fault. A fault specifies how it is injected and reverted, and what the other nodes must
 * detect within which time. The judge (judge/judge.ts) runs all faults in the same way.
 */
import type { Listed } from "../cluster/agent-protocol.js";
import type { Cluster } from "../cluster/cluster.js";
import type { ClusterNode } from "../cluster/cluster-node.js";
import type { Ability } from "../lab/abilities.js";
import type { LabHost } from "../lab/host.js";
import type { HostFaultInjector } from "../lab/host-fault-injector.js";

export interface Fault {
  readonly name: string;
  readonly summary: string;
  readonly needs: readonly Ability[];
  /** True if the fault ends or restarts the processes of its targets. */
  readonly endsProcess?: boolean;
  /**
   * A sentence for users that says what the other nodes must detect, such as "all nodes drop it from their
   * directories".
   */
  readonly expects: string;
  /** The time within which the other nodes must detect the fault, measured from the injection. */
  readonly withinMs: number;
  /**
   * The time limit for recovery. This long after the fault is reverted, no node's directory may have a missing or stale
   * entry.
   */
  readonly healedWithinMs: number;
  /**
   * Picks the target nodes and prepares them for the fault. It is called before the chaos run starts to record what the
   * nodes report.
   */
  prepare(stage: Stage): Promise<FaultRun> | FaultRun;
}

export interface FaultRun {
  readonly targets: readonly ClusterNode[];
  /** The nodes that must detect the fault. Default: all other nodes whose directory includes the targets' mesh. */
  readonly witnesses?: readonly ClusterNode[];
  /**
   * The time within which the fault must be detected. Set it to override `Fault.withinMs` if that time depends on the
   * target nodes.
   */
  readonly withinMs?: number;
  /**
   * Injects the fault. The time that nodes take to detect the fault is normally measured from when this promise
   * resolves. To measure from another moment, resolve with that moment's monotonic time.
   */
  inject(): Promise<number> | Promise<void>;
  /**
   * Resolves with the time at which the node `witness` detected the fault, or with undefined if the deadline passed
   * first.
   */
  detect(witness: ClusterNode, sinceMs: number, deadlineMs: number): Promise<number | undefined>;
  /**
   * Reverts the fault, even if it was only partly injected. The chaos run always calls this exactly once. For some
   * faults, this method also waits until the fault's effect has worn off, unless `signal` aborts.
   */
  revert(signal: AbortSignal): Promise<void>;
  /** Checks further conditions once all directories are correct again. Resolves with an error message if one is violated. */
  verifyHealed?(): Promise<string | undefined>;
  /** Returns how many times the fault has forced its target to reopen all connections. Default: once. */
  interruptions?(): number;
  /**
   * Returns whether `observer` is allowed to declare the node `id` dead during the fault. That is the case if the fault
   * kills the node, or cuts it off from `observer`. Default: no node may be considered dead.
   */
  excuses?(observer: { readonly id: string }, id: string): boolean;
}

/** The context that a fault receives when it is prepared. */
export interface Stage {
  readonly cluster: Cluster;
  /** Picks `count` members of a single mesh as targets. If the user has requested a target, that node comes first. */
  pick(count: number): readonly ClusterNode[];
}

export interface LabStage extends Stage {
  readonly injector: HostFaultInjector;
}

const HEALED_WITHIN_MS = 30_000;

/** Defines a fault that needs no network lab. */
export function processFault(fault: Omit<Fault, "needs" | "healedWithinMs">): Fault {
  return { ...fault, needs: [], healedWithinMs: HEALED_WITHIN_MS };
}

/** Defines a fault that affects hosts or network links, and therefore needs a cluster in a network lab. */
export function labFault(
  fault: Omit<Fault, "healedWithinMs" | "prepare"> & { prepare(stage: LabStage): ReturnType<Fault["prepare"]> },
): Fault {
  return {
    ...fault,
    healedWithinMs: HEALED_WITHIN_MS,
    prepare: (stage) => {
      const { injector } = stage.cluster;
      if (injector === undefined) throw new Error(NEEDS_LAB);
      return fault.prepare({ ...stage, injector });
    },
  };
}

const NEEDS_LAB = "the fault needs a lab";

export function hostOf({ host }: ClusterNode): LabHost {
  if (host === undefined) throw new Error(NEEDS_LAB);
  return host;
}

/**
 * Returns a function that waits until a given node sees all targets as dead, left or expired. That function resolves
 * with the time of the last of these changes. It normally ignores changes from before the fault was fully injected. If
 * injecting takes a while, pass `beganAtMs`, so that changes count from the start of the injection.
 */
export function goneFrom(targets: readonly { readonly id: string }[], beganAtMs?: () => number): FaultRun["detect"] {
  return async (witness, injectedAtMs, deadlineMs) => {
    const sinceMs = beganAtMs?.() ?? injectedAtMs;
    const times = await Promise.all(
      targets.map(({ id }) =>
        witness.until(
          (change) => change.id === id && ["dead", "left", "expired"].includes(change.kind),
          sinceMs,
          deadlineMs,
        ),
      ),
    );
    const found = times.filter((change) => change !== undefined).map(({ atMs }) => atMs);
    return found.length === targets.length ? Math.max(injectedAtMs, ...found) : undefined;
  };
}

export function witnessesOf(cluster: Cluster, targets: readonly ClusterNode[]): readonly ClusterNode[] {
  const meshes = new Set(targets.map(({ mesh }) => mesh));
  return [...new Set([...meshes].flatMap((mesh) => cluster.whoSee(mesh)))].filter((node) => !targets.includes(node));
}

/** Returns the entry for the node `id` in the directory of the node `witness`. */
export async function entryAt(witness: ClusterNode, { id }: { readonly id: string }): Promise<Listed | undefined> {
  return (await witness.call("directory", {})).find((entry) => entry.id === id);
}

export function hasId(nodes: readonly ClusterNode[], id: string): boolean {
  return nodes.some((node) => node.id === id);
}
