/**
 * Before a node closes, it passes the events of each topic on to a keeper that goes on running. If the closing node is
 * itself a keeper, it also sends its writers a last confirmation of the events that it has stored.
 */
import { Position } from "@meshwork/log";
import { encodeTopicActivityRequest, TOPIC_OPERATIONS } from "@meshwork/protocol";
import type { EventsHost } from "../../host.js";
import type { Replica } from "./replica.js";

/** A keeper whose hand-over has timed out waits this much longer for a confirmation. */
const LATE_MS = 1_000;
/** Keepers that are stopped together leave the mesh within this time of each other. */
const LEAVING_MS = 2_000;
const ASK_EVERY_MS = 250;
/**
 * A closing keeper sends each writer a last confirmation of the stored events. It waits at most this long for the
 * writers to acknowledge that message.
 */
const CONFIRMING_MS = 1_000;

/** Resolves with true if this node has copies that no keeper has confirmed. Pass such topics to `reportUnconfirmed`. */
export async function handOver(host: EventsHost, replica: Replica, timeoutMs: number): Promise<boolean> {
  const [, isUnconfirmed] = await Promise.all([
    confirmToWriters(host, replica, timeoutMs),
    passOn(host, replica, timeoutMs),
  ]);
  return isUnconfirmed;
}

/**
 * Sends a closing keeper's last confirmations. They must arrive before the writers learn that the keeper has left,
 * because the writers then stop listening.
 */
function confirmToWriters({ clock }: EventsHost, { server }: Replica, timeoutMs: number): Promise<void> | undefined {
  const confirming = server.confirmAll();
  if (confirming === undefined || timeoutMs <= 0) return undefined;
  return new Promise((resolve) => {
    const cancel = clock.after(Math.min(timeoutMs, CONFIRMING_MS), resolve);
    void confirming.then(() => {
      cancel();
      resolve();
    });
  });
}

/** Waits until a leaf that has just started has found a keeper. Resolves with the time that is left. */
async function awaitHome(
  { clock }: EventsHost,
  { replicator, unconfirmed }: Replica,
  timeoutMs: number,
): Promise<number> {
  const untilMs = clock.nowMs() + timeoutMs;
  if (replicator.options.mayFindKeepers() && unconfirmed.count > 0)
    await replicator.wait({ kind: "keeper", having: new Position(), not: new Set(), untilMs });
  return Math.max(0, untilMs - clock.nowMs());
}

/**
 * Passes a topic's events on to a keeper before this node closes. Resolves with true if this node has copies that no other
 * keeper has confirmed in time.
 */
async function passOn(host: EventsHost, replica: Replica, timeoutMs: number): Promise<boolean> {
  const { key: topic, replicator, hasCopies, limits, unconfirmed } = replica;
  const leftMs = host.leaf === undefined ? timeoutMs : await awaitHome(host, replica, timeoutMs);
  if (await replicator.close(leftMs)) return false;
  if (limits === undefined && !hasCopies) {
    const { count } = unconfirmed;
    if (count > 0) host.report({ kind: "unsent-events", topic, count });
    return false;
  }
  return !(await replicator.wait({ kind: "handed-over", untilMs: host.clock.nowMs() + LATE_MS })).isMet;
}

/**
 * Warns of keepers that go on running, but may lack this node's copies. A keeper that stops too needs no warning, because
 * the keepers compare their logs when they start. Call this after the node has left its mesh: before that, two closing
 * keepers would each wait for the other keeper to leave.
 */
export async function reportUnconfirmed(
  host: EventsHost,
  replicas: readonly Replica[],
  timeoutMs: number,
): Promise<void> {
  const { clock, network } = host;
  const closing = new Set<string>();
  const doubts = () =>
    replicas.flatMap(({ key: topic, log, replicator }) => {
      const { keepers, states } = replicator;
      const keeper = keepers.find(({ id }) => !closing.has(id) && !network.hasStopped?.(id));
      if (keeper === undefined || keepers.some(({ id }) => replicator.toldBy(id)?.contains(log.held))) return [];
      const reason = states.find((state) => state.keeper === keeper.id)?.error ?? "it has not confirmed them";
      return { topic, keeper, reason };
    });
  const endMs = clock.nowMs() + Math.min(timeoutMs, LEAVING_MS);
  for (let open = doubts(); open.length > 0 && clock.nowMs() < endMs; open = doubts()) {
    const leftMs = Math.ceil(endMs - clock.nowMs());
    // Gossip breaks down while a whole mesh stops, so ask each keeper itself. A closing node refuses every request.
    for (const [id, topic] of new Map(open.map(({ keeper, topic }) => [keeper.id, topic])))
      network
        .request(id, TOPIC_OPERATIONS.activity, encodeTopicActivityRequest({ topic }), leftMs)
        .catch((error: Error) => error.message.endsWith("the node is closing") && closing.add(id));
    await new Promise<void>((resolve) => clock.after(Math.min(leftMs, ASK_EVERY_MS), resolve));
  }
  for (const { keeper, ...doubt } of doubts())
    host.report({ kind: "copies-not-passed-on", keeper: keeper.name ?? keeper.id, ...doubt });
}
