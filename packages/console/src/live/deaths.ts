/**
 * Finds nodes that have disappeared without announcing their departure and without being stopped by a user. The
 * launcher notices the end of a process at once, and the mesh notices it within seconds. The console's directory
 * remembers deaths for a day.
 */
import type { MeshNode } from "@meshwork/node";
import { failureOf } from "../ports/supervisor-client.js";
import { isEnded, isLive } from "../schemas/node-states.js";
import type { LiveState } from "./live-state.js";
import type { NodeRow } from "./node-row.js";

/** The most deaths that are reported. Each death opens an alert, and these alerts must not crowd out all others. */
const MAX_DEATHS = 64;

/** Describes a node that has disappeared without announcing its departure. */
export interface DeathFacts {
  readonly id: string;
  readonly name: string;
  readonly mesh: string;
  readonly forMs: number;
  /** True if other nodes declared the death. False if the node's record expired in the console's directory. */
  readonly isDeclared: boolean;
  /** Describes how the node's process ended, or says that it still runs. Absent if no launcher knows the process. */
  readonly process?: string;
  /** The names of the nodes that declared the death. */
  readonly by: readonly string[];
}

/** Describes the nodes that are currently dead, except the explained ones. The most recent death comes first. */
export function deathsOf(
  live: LiveState,
  node: MeshNode,
  nowMs: number,
  isExplained: (death: Pick<DeathFacts, "id" | "mesh" | "forMs">) => boolean = () => false,
): DeathFacts[] {
  // A member that was evicted from a full directory also has the state `expired`, although it may be alive. The
  // directory records no departure for an evicted member, so this set tells the two cases apart.
  const departed = new Set(node.directory.departed().map(({ entry }) => entry.id));
  const isDead = ({ id, state, process, failedAtMs }: NodeRow) => {
    if (id === null || state === "left" || state === "starting" || process?.state === "stopped") return false;
    return failedAtMs !== undefined || ((state === "dead" || state === "expired") && departed.has(id));
  };
  return [...live.rows()]
    .filter(isDead)
    .map((row) => ({ row, sinceMs: row.failedAtMs ?? row.stateSinceMs }))
    .filter(({ row: { id, mesh }, sinceMs }) => !isExplained({ id: id!, mesh, forMs: nowMs - sinceMs }))
    .sort((a, b) => b.sinceMs - a.sinceMs)
    .slice(0, MAX_DEATHS)
    .map(({ row: { id, name, key, mesh, state, accusedBy, process }, sinceMs }) => ({
      id: id!,
      name: name ?? key,
      mesh,
      forMs: Math.max(0, nowMs - sinceMs),
      isDeclared: state === "dead",
      ...(process && { process: endOf(process) }),
      by: state === "dead" ? accusedBy.map((by) => live.nameOf(by) ?? by) : [node.name],
    }));
}

function endOf(process: NonNullable<NodeRow["process"]>): string {
  const { state } = process;
  const failure = failureOf(process);
  if (failure !== null) return failure;
  if (isEnded(state)) return "ended";
  return state === "frozen" ? "is frozen" : state === "queued" || state === "booting" ? "is starting" : "still runs";
}

/** Whether the node is live and its process has not failed. The mesh may still list a node whose process has failed. */
export const isWell = ({ state, failedAtMs }: NodeRow): boolean => isLive(state) && failedAtMs === undefined;
