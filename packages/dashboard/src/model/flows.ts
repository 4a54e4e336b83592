/**
 * Computes the flows of calls between meshes. The rates come from the console's service graph, which lists the calls
 * per minute between nodes.
 */
import type { ServiceGraph } from "@meshwork/console/api-types";
import { ageNow } from "../format/texts.js";
import type { Received } from "../state/live-state.js";

/**
 * The line for a flow of calls is hidden once there has been no call for this long. Call rates are measured over the
 * same period.
 */
const FLOWING_MS = 60_000;
/** The line that shows a flow of calls gets wider as the call rate grows. It reaches its maximum width at this rate. */
const BROAD_PER_MINUTE = 1_000;

export interface MeshFlow {
  readonly fromMesh: string;
  readonly toMesh: string;
  /**
   * Calls per minute, or null until the console has counted for long enough. The rate between two meshes is the sum of
   * the rates between their nodes. It is null if any of those rates is unknown, because a partial sum would be
   * misleading.
   */
  readonly perMinute: number | null;
}

export interface Flow extends MeshFlow {
  readonly key: string;
  /** The names of the sending and the receiving node. */
  readonly from: string;
  readonly to: string;
}

export function crossFlows({ value, receivedAtMs }: Received<ServiceGraph>, nowMs: number): Flow[] {
  return value.nodeEdges.flatMap((edge): Flow[] => {
    const [fromMesh, toMesh] = [meshOfName(edge.from), meshOfName(edge.to)];
    if (fromMesh === toMesh || (ageNow(edge.ageMs, receivedAtMs, nowMs) ?? 0) > FLOWING_MS) return [];
    return [{ key: edge.key, from: edge.from, to: edge.to, fromMesh, toMesh, perMinute: edge.callsPerMinute }];
  });
}

/** Sums the flows between nodes into one flow per pair of meshes and direction. The result is sorted by mesh name. */
export function meshFlows(flows: readonly Flow[]): MeshFlow[] {
  const sums = new Map<string, MeshFlow>();
  for (const { fromMesh, toMesh, perMinute } of flows) {
    const key = `${fromMesh}>${toMesh}`;
    const sum = sums.get(key);
    const before = sum === undefined ? 0 : sum.perMinute;
    const total = before === null || perMinute === null ? null : before + perMinute;
    sums.set(key, { fromMesh, toMesh, perMinute: total });
  }
  return [...sums].sort(([a], [b]) => a.localeCompare(b)).map(([, flow]) => flow);
}

/**
 * Sums the flows between nodes into one flow per pair of meshes, which covers both directions. `fromMesh` is the mesh
 * whose name sorts first.
 */
export function pairFlows(flows: readonly Flow[]): MeshFlow[] {
  return meshFlows(
    flows.map((flow) =>
      flow.fromMesh < flow.toMesh ? flow : { ...flow, fromMesh: flow.toMesh, toMesh: flow.fromMesh },
    ),
  );
}

/** The width of a flow's line. It grows with the logarithm of the rate. */
export function flowWidthPx(perMinute: number | null): number {
  const share = Math.log10(1 + (perMinute ?? 0)) / Math.log10(1 + BROAD_PER_MINUTE);
  return 1.2 + 2.2 * Math.min(1, share);
}

function meshOfName(name: string): string {
  return name.split(".", 1)[0] ?? "";
}
