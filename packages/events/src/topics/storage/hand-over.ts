/** Before a node closes, it passes the events of each topic on to a keeper that stays. */
import type { EventsHost } from "../../host.js";
import type { Replica } from "./replica.js";

/** Other members notice within this time that a node leaves. */
const LEAVING_MS = 1_000;

/** Reports to the operator if no other keeper has confirmed the events in time. */
export async function handOver(host: EventsHost, replica: Replica, timeoutMs: number): Promise<void> {
  const { key: topic, log, replicator, hasCopies, limits, unconfirmed } = replica;
  if (await replicator.close(timeoutMs)) return;
  if (limits === undefined && !hasCopies) {
    const { count } = unconfirmed;
    if (count > 0) host.report({ kind: "unsent-events", topic, count });
    return;
  }
  // A keeper that closes at the same time takes nothing. It leaves soon, and then needs no warning.
  const untilMs = host.clock.nowMs() + LEAVING_MS;
  if ((await replicator.wait({ kind: "handed-over", untilMs })).isMet) return;
  if (replicator.keepers.some(({ id }) => replicator.toldBy(id)?.contains(log.held) === true)) return;
  const [keeper] = replicator.keepers;
  const reason = replicator.states.find(({ error }) => error !== undefined)?.error ?? "it has not confirmed them";
  if (keeper !== undefined)
    host.report({ kind: "copies-not-passed-on", topic, keeper: keeper.name ?? keeper.id, reason });
}
