/** Every node decides from its own directory who leads the groups of a topic, and which members are gone. */
import type { EventsHost, Members } from "../host.js";
import type { MemberRef } from "../state/record-format.js";
import type { Topics } from "../topics/topics.js";

/** Returns the id of the keeper that has run longest, among those that can lead. Undefined if there is none. */
export function leaderOf({ host, rights, keepers }: Topics, key: string): string | undefined {
  const { id } = host.self;
  const { startedAtMs = Number.POSITIVE_INFINITY, servesGroups = false } = host.members.byId(id)?.record ?? {};
  const candidates = [
    ...keepers.leadersOf(key),
    ...(servesGroups && rights.isKeeper(key) ? [{ id, startedAtMs }] : []),
  ];
  return candidates.sort((one, other) => one.startedAtMs - other.startedAtMs || (one.id < other.id ? -1 : 1))[0]?.id;
}

/** A member's name begins with the generation of its node, so other nodes notice when that node has restarted. */
export function newMemberName({ self, members, random }: EventsHost): string {
  return `${members.byId(self.id)?.record.generation ?? 0}-${Buffer.from(random.bytes(8)).toString("hex")}`;
}

/** A node that has left or is taken for dead has departed. A node is unknown while this node's directory fills. */
export type Fate = "alive" | "restarted" | "departed" | "unknown";

/** Tells what has become of the member's node. */
export function fateOf(members: Members, { member, node }: MemberRef): Fate {
  const entry = members.byId(node);
  if (entry === undefined) return members.hasDeparted(node) ? "departed" : "unknown";
  return entry.record.generation > Number.parseInt(member, 10) ? "restarted" : "alive";
}
