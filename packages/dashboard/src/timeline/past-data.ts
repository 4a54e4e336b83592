/**
 * Converts a past state from the console's history into `LiveData`, so that the map can show it. All metrics in the
 * result are unknown. Messages and their flows are left out. Data that the map does not use, such as traces, stays
 * current. The code has no side effects.
 */
import type { HistoryState, LinkView, NodeView } from "@meshwork/console/api-types";
import type { LiveData, Received } from "../state/live-state.js";

/**
 * The time of arrival (`receivedAtMs`) that is given to data from the past. The page normally increases each displayed
 * age by the time since its data arrived. If the time of arrival is in the future, the page adds nothing. The ages then
 * stay as they were at the moment that the user has chosen on the timeline.
 */
const STANDING_STILL = Number.POSITIVE_INFINITY;

export function pastData(now: LiveData, past: HistoryState): LiveData {
  const mark = <T>(value: T): Received<T> => ({ value, receivedAtMs: STANDING_STILL });
  const names = new Map(past.members.flatMap(({ id, name }) => (id === null ? [] : [[id, name] as const])));
  const links = past.links.map((link): LinkView => {
    const { a, b } = link;
    const ends = { aName: names.get(a) ?? null, bName: names.get(b) ?? null };
    return { ...link, ...ends, path: null, sinceMs: 0, ageMs: 0 };
  });
  const { value: cluster } = now.cluster;
  return {
    ...now,
    // Disable all actions while the map shows the past.
    cluster: mark({ ...cluster, readOnly: true }),
    nodes: new Map(past.members.map((member) => [member.key, mark(pastNode(member))])),
    links: new Map(links.map((link) => [link.key, mark(link)])),
    events: [],
    messages: [],
    services: mark({ ...now.services.value, nodeEdges: [] }),
  };
}

function pastNode(member: HistoryState["members"][number]): NodeView {
  const { state } = member;
  return {
    ...member,
    live: state === "alive" || state === "suspected",
    accusedBy: [],
    observers: [],
    agreeing: 0,
    knownForMs: null,
    recordAgeMs: null,
    statsAgeMs: null,
    uptimeMs: null,
    addresses: null,
    location: null,
    homeRelay: null,
    path: null,
    loadClass: null,
    version: null,
    generation: null,
    sequence: null,
    activeViews: null,
    cpuUsedCores: null,
    cpuBudgetCores: null,
    ramUsedBytes: null,
    ramBudgetBytes: null,
    framesSentPerMinute: null,
    framesReceivedPerMinute: null,
    framesSent: null,
    framesReceived: null,
    frames: null,
    connections: null,
    topics: null,
    streams: null,
    cpuMeanCores: null,
    connectionsOpened: null,
    directorySize: null,
    eventLoopDelayP99Ms: null,
    telemetryDropped: null,
    process: null,
    bootMs: null,
    boot: null,
    pass: null,
    revoked: false,
  };
}
