/**
 * A `NodeRow` holds what the console knows about one node. It combines five sources: the directory, the node's status,
 * the supervisor, the boot trace and other nodes' reports. The pure functions in this file convert a row into the API's
 * formats.
 */
import type { DirectoryEntry, MeshNode } from "@meshwork/node";
import type { ManagedNode } from "@meshwork/supervisor";
import { failureOf } from "../ports/supervisor-client.js";
import type {
  BootTrace,
  BootView,
  NodeDetail,
  NodeState,
  NodeView,
  ObserverView,
  PassView,
  PathView,
  PeerRef,
  ProcessView,
  RuntimeView,
} from "../schemas/api-types.js";
import { isLive } from "../schemas/node-states.js";
import { ageOf, type NodeStatus } from "../status/node-status.js";
import type { Observation } from "./observations.js";

export const CONSOLE_TYPE = "console";
const MAX_OBSERVERS_SHOWN = 8;

export interface NodeRow {
  readonly key: string;
  id: string | null;
  name: string | null;
  mesh: string;
  type: string;
  state: NodeState;
  stateSinceMs: number;
  /**
   * If the node is dead, this lists the ids of the members that signed its obituary. The member that created the
   * obituary comes first.
   */
  accusedBy: readonly string[];
  entry: DirectoryEntry | undefined;
  /** The node's figures, which `NodeStatuses` holds. */
  readonly status: NodeStatus;
  /** When the node last sent the console a report, either about itself or about another node's state. */
  heardAtMs: number;
  process: ManagedNode | undefined;
  /**
   * When the supervisor first reported that the node's process had exited by itself or was killed. The mesh may still
   * list the node as alive.
   */
  failedAtMs?: number | undefined;
  /** True if the supervisor no longer lists the node's process. The mesh may still consider the node alive. */
  processGone: boolean;
  boot: BootTrace | undefined;
  /**
   * How long the console's own node took to boot. For other nodes the supervisor reports this time, but the supervisor
   * does not list the console's node.
   */
  ownBootMs?: number;
  version: number;
}

/** The additional data that is needed to convert a `NodeRow` into its API format. */
export interface ViewContext {
  readonly nowMs: number;
  readonly nameOf: (id: string) => string | null;
  /**
   * The id of the console's own node. If a member's row has the state `suspected`, it is always this node that suspects
   * the member.
   */
  readonly selfId: string;
  readonly watched: Watched;
  readonly pathTo: (id: string) => PathView | null;
  readonly passOf: (id: string) => PassView | null;
  readonly isRevoked: (mesh: string, id: string) => boolean;
  readonly observationsOf: (id: string) => readonly Observation[];
  readonly siteStateOf: (id: string) => NodeView["siteState"];
}

/** The meshes that the console watches: the mesh of the console's own node, and the meshes that this node observes. */
export type Watched = Pick<MeshNode, "mesh" | "observes">;

/**
 * Returns the state that the API shows for a node. Normally the state comes from the console's directory. If the
 * console is neither a member nor an observer of the node's mesh, the directory does not list the node, so the state is
 * derived from the node's process. Such a node is shown as `alive` once it has booted, but is not counted among the
 * live nodes.
 */
export function shownStateOf({ state, mesh, process }: NodeRow, watched: Watched): NodeState {
  if (state !== "starting" || mesh === watched.mesh || watched.observes.includes(mesh)) return state;
  return process === undefined || process.state === "queued" || process.state === "booting" ? state : "alive";
}

/** Returns a node's first address, or its relay's URL if it has no address. */
export function locationOf(addresses: readonly string[] | undefined, relayUrl?: string): string | null {
  return addresses?.[0] ?? relayUrl ?? null;
}

function bootView(row: NodeRow): BootView | null {
  const { boot, process, state } = row;
  if (boot !== undefined) {
    const { durationMs, traceId, step, message } = boot;
    return { state: boot.state, durationMs, traceId, step, message };
  }
  if (process === undefined) return null;
  const { bootTraceId: traceId = null, lastStep: step = null, bootMs } = process;
  const known = { durationMs: null, traceId, step, message: failureOf(process) };
  if (bootMs !== undefined) return { ...known, state: "ready", step: null };
  return { ...known, state: state === "exited" || known.message !== null ? "failed" : "running" };
}

function processView(row: NodeRow): ProcessView | null {
  const { process } = row;
  const stats = row.status.stats?.value;
  if (process === undefined && stats === undefined) return null;
  return {
    pid: stats?.process.pid ?? process?.pid ?? null,
    shared: stats?.process.shared ?? process?.shared ?? null,
    cpuUsedCores: stats?.process.cpuUsedCores ?? null,
    rssBytes: stats?.process.rssBytes ?? null,
    supervised: process !== undefined,
    state: process?.state ?? null,
  };
}

const since = (nowMs: number, thenMs: number) => Math.max(0, nowMs - thenMs);

/**
 * Returns the nodes that disagree with the console about this member's state, newest report first. Also counts the
 * nodes that agree.
 */
function observersOf(row: NodeRow, { nowMs, nameOf, observationsOf }: ViewContext) {
  const told = row.id === null ? [] : observationsOf(row.id);
  const different = told.filter(({ state }) => state !== row.state);
  const observers = different
    .reverse()
    .slice(0, MAX_OBSERVERS_SHOWN)
    .map(
      ({ observerId, state, sinceMs, reportedMs }): ObserverView => ({
        observer: nameOf(observerId) ?? observerId,
        state,
        stateAgeMs: since(nowMs, sinceMs),
        toldAgeMs: since(nowMs, reportedMs),
      }),
    );
  return { observers, agreeing: told.length - different.length };
}

export function viewOf(row: NodeRow, context: ViewContext): NodeView {
  const { nowMs, nameOf, selfId } = context;
  const { entry, status, process } = row;
  const stats = status.stats?.value;
  const accusers = row.state === "suspected" ? [selfId] : row.accusedBy;
  const record = status.record?.value;
  const refs = (ids: readonly string[]): PeerRef[] => ids.map((id) => ({ id, name: nameOf(id) }));
  const addresses = record?.addresses ?? null;
  const siteState =
    row.id === null || isLive(row.state) || row.state === "starting" ? undefined : context.siteStateOf(row.id);
  return {
    key: row.key,
    id: row.id,
    name: row.name,
    mesh: row.mesh,
    type: row.type,
    state: shownStateOf(row, context.watched),
    stateAgeMs: since(nowMs, row.stateSinceMs),
    live: isLive(row.state),
    accusedBy: accusers.map((id) => nameOf(id) ?? id),
    ...observersOf(row, context),
    pass: row.id !== null && isLive(row.state) ? context.passOf(row.id) : null,
    revoked: row.id !== null && context.isRevoked(row.mesh, row.id),
    ...(siteState !== undefined && { siteState }),
    knownForMs: entry === undefined ? null : since(nowMs, entry.firstSeenAtMs),
    recordAgeMs: ageOf(status.record, nowMs) ?? null,
    statsAgeMs: ageOf(status.stats, nowMs) ?? null,
    uptimeMs: stats?.uptimeMs ?? null,
    addresses: addresses === null ? null : [...addresses],
    location: locationOf(record?.addresses, record?.relayUrl),
    homeRelay: record?.relayUrl ?? null,
    path: row.id !== null && isLive(row.state) ? context.pathTo(row.id) : null,
    loadClass: record?.loadClass ?? null,
    version: record === undefined || record.version === "" ? null : record.version,
    generation: record?.generation ?? null,
    sequence: record?.sequence ?? null,
    activeViews:
      stats === undefined
        ? null
        : Object.fromEntries(Object.entries(stats.activeViews).map(([mesh, ids]) => [mesh, refs(ids)])),
    cpuUsedCores: stats?.cpuUsedCores ?? null,
    cpuMeanCores: status.cpuMeanCores ?? null,
    cpuBudgetCores: status.last("cpuBudgetCores") ?? process?.cpuBudgetCores ?? null,
    ramUsedBytes: stats?.ramUsedBytes ?? null,
    ramBudgetBytes: status.last("ramBudgetBytes") ?? process?.ramBudgetBytes ?? null,
    framesSentPerMinute: stats?.framesSentPerMinute ?? null,
    framesReceivedPerMinute: stats?.framesReceivedPerMinute ?? null,
    framesSent: stats?.framesSent ?? null,
    framesReceived: stats?.framesReceived ?? null,
    frames: stats === undefined ? null : { ...stats.frames },
    topics: stats === undefined ? null : { ...stats.topics },
    streams:
      stats === undefined
        ? null
        : Object.values(stats.streams ?? {}).map((stream) => ({ ...stream, peer: nameOf(stream.peer) })),
    connections: stats?.connections ?? null,
    connectionsOpened: stats?.connectionsOpened ?? null,
    directorySize: stats?.directorySize ?? null,
    eventLoopDelayP99Ms: stats?.eventLoopDelayP99Ms ?? null,
    telemetryDropped: stats?.telemetryDropped ?? null,
    process: processView(row),
    bootMs: row.ownBootMs ?? process?.bootMs ?? null,
    boot: bootView(row),
  };
}

/**
 * Returns a node's runtime statistics for the API. `own` holds the sizes of the console's internal data structures,
 * which are listed next to the sizes that the node reports.
 */
export function runtimeOf(row: NodeRow, nowMs: number, own: Readonly<Record<string, number>> = {}): RuntimeView {
  const { key, name, mesh, type, state, status } = row;
  const stats = status.stats?.value;
  const ours = Object.entries(own).map(([collection, size]) => [`console.${collection}`, size] as const);
  return {
    key,
    name,
    mesh,
    type,
    live: isLive(state),
    statsAgeMs: ageOf(status.stats, nowMs) ?? null,
    uptimeMs: stats?.uptimeMs ?? null,
    shared: stats?.process.shared ?? null,
    rssBytes: stats?.process.rssBytes ?? null,
    handles: stats?.process.handles ?? null,
    eventLoopDelayP99Ms: stats?.eventLoopDelayP99Ms ?? null,
    sizes: stats === undefined ? null : { ...stats.sizes, ...Object.fromEntries(ours) },
  };
}

export function detailOf(row: NodeRow, context: ViewContext): NodeDetail {
  const { nameOf } = context;
  const { record, stats } = row.status;
  const neighbors = record?.value.neighbors;
  return {
    ...viewOf(row, context),
    sizes: stats === undefined ? null : { ...stats.value.sizes },
    declaredNeighbors: neighbors === undefined ? null : neighbors.map((id) => ({ id, name: nameOf(id) })),
  };
}
