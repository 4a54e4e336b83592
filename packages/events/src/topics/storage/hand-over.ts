/**
 * Before a node closes, it passes the events of each topic on to a keeper that goes on running. If the closing node is
 * itself a keeper, it also sends its writers a last confirmation of the events that it has stored.
 */
import { Position } from "@meshwork/log";
import type { EventsHost } from "../../host.js";
import type { Replica } from "./replica.js";

/** When a node leaves the mesh, the other members notice within this time. */
const LEAVING_MS = 1_000;
/**
 * A closing keeper sends each writer a last confirmation of the stored events. It waits at most this long for the
 * writers to acknowledge that message.
 */
const CONFIRMING_MS = 1_000;

export async function handOver(host: EventsHost, replica: Replica, timeoutMs: number): Promise<void> {
  await Promise.all([confirmToWriters(host, replica, timeoutMs), passOn(host, replica, timeoutMs)]);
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
 * Passes a topic's events on to a keeper before this node closes. Warns the operator if no other keeper has confirmed
 * the events in time.
 */
async function passOn(host: EventsHost, replica: Replica, timeoutMs: number): Promise<void> {
  const { key: topic, log, replicator, hasCopies, limits, unconfirmed } = replica;
  const leftMs = host.leaf === undefined ? timeoutMs : await awaitHome(host, replica, timeoutMs);
  if (await replicator.close(leftMs)) return;
  if (limits === undefined && !hasCopies) {
    const { count } = unconfirmed;
    if (count > 0) host.report({ kind: "unsent-events", topic, count });
    return;
  }
  // Wait before warning that events were not handed over. The receiving keeper might be refusing them just because it
  // is closing too. Such a keeper soon leaves the mesh, and then no warning about it is needed.
  const untilMs = host.clock.nowMs() + LEAVING_MS;
  if ((await replicator.wait({ kind: "handed-over", untilMs })).isMet) return;
  if (replicator.keepers.some(({ id }) => replicator.toldBy(id)?.contains(log.held) === true)) return;
  const [keeper] = replicator.keepers;
  const reason = replicator.states.find(({ error }) => error !== undefined)?.error ?? "it has not confirmed them";
  if (keeper !== undefined)
    host.report({ kind: "copies-not-passed-on", topic, keeper: keeper.name ?? keeper.id, reason });
}
