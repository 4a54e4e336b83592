/**
 * Decides which keeper leads the groups of a topic, and which workers are gone. Every node decides this from its own
 * directory.
 */
import type { EventsHost, Members } from "../host.js";
import type { WorkerRef } from "../state/record-format.js";
import type { Topics } from "../topics/topics.js";

/**
 * Returns the id of the leader of a topic's groups. Among the keepers that serve groups, the leader is the one that has
 * been running longest. Returns undefined if there is no such keeper.
 */
export function leaderOf({ host, rights, keepers }: Topics, key: string): string | undefined {
  const { id } = host.self;
  const { startedAtMs = Number.POSITIVE_INFINITY, servesGroups = false } = host.members.byId(id)?.record ?? {};
  const candidates = [
    ...keepers.leadersOf(key),
    ...(servesGroups && rights.isKeeper(key) ? [{ id, startedAtMs }] : []),
  ];
  return candidates.sort((one, other) => one.startedAtMs - other.startedAtMs || (one.id < other.id ? -1 : 1))[0]?.id;
}

/**
 * Returns a name for a new worker. The name begins with this node's generation, so that other nodes can detect that the
 * worker's node has restarted.
 */
export function newWorkerName({ self, members, random }: EventsHost): string {
  return `${members.byId(self.id)?.record.generation ?? 0}-${Buffer.from(random.bytes(8)).toString("hex")}`;
}

/**
 * The state of a worker's node. "ended" means that the worker certainly runs nothing any more, because its node has said
 * goodbye or has restarted. "departed" means that the node was declared dead, although it may only be blocked or cut
 * off. "unknown" means that the local directory has no information about the node yet.
 */
export type Fate = "alive" | "ended" | "departed" | "unknown";

export function fateOf(members: Members, { name, node }: WorkerRef): Fate {
  const entry = members.byId(node);
  const generation = Number.parseInt(name, 10);
  if (entry !== undefined) return entry.record.generation > generation ? "ended" : "alive";
  if ((members.goodbyeOf?.(node) ?? -1) >= generation) return "ended";
  return members.hasDeparted(node) ? "departed" : "unknown";
}
