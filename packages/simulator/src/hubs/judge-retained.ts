/**
 * Judges the promise "all sites agree on retained messages". The judge does not know the timestamps that the hubs gave
 * to the changes. It knows only that one change is earlier than another if its hub had taken it before the other
 * change was sent.
 */
import { candidatesFor, changesOf, DATING_MS, isBeaten, isEarlier, isStored, mayLackEvent } from "./changes.js";
import { BATCH_MS } from "./hub.js";
import type { Device } from "./ledger.js";
import { describe, FILTERS, type Message, type Receipt } from "./ledger.js";
import {
  type Case,
  isDamaged,
  isLasting,
  isLostToDamage,
  mayBeHistory,
  mayComeLate,
  wasUnreadable,
} from "./verdicts.js";
import type { HubWorld } from "./world.js";
import { NEVER } from "./world.js";

/** `probes` has one new client for each hub. */
export function judgeRetained(trial: Case, probes: readonly Device[]): void {
  const { world, ledger, clients, report } = trial;
  for (const topic of new Set(ledger.messages.filter(({ retain }) => retain).map(({ topic }) => topic))) {
    const changes = changesOf(ledger, topic);
    // MQTT lets an old message with QoS 1 come again while a newer one with QoS 2 is ignored, so repeats count here.
    const receipts = ledger.arrivals.filter((each) => each.topic === topic);
    const valueAt = (client: Device, sinceMs = 0) =>
      receipts.findLast((each) => each.client === client && each.atMs >= sinceMs)?.message;
    judgeRestarts(trial, changes, receipts);
    // "If a retained message is lost, subscribers may get the previous retained message of its MQTT topic, or none."
    if (changes.some((change) => isLostToDamage(world, change) && !isBeaten(world, change, changes))) continue;
    const value = valueAt(probes[0]!);
    const differs = (client: Device, found: Message | undefined) =>
      `${client.name} has ${shown(found)} for ${topic}, but ${probes[0]!.name} has ${shown(value)}`;
    report.count("retained topics");
    for (const probe of probes)
      if (valueAt(probe) !== value) report.missing("retained/hubs-differ", differs(probe, valueAt(probe)));
    // Without a value, either a deletion has won, or no change was stored.
    const possible = candidatesFor(value, changes).filter((winner) => !isBeaten(world, winner, changes));
    if (possible.length === 0 && (value !== undefined || changes.some(isStored)))
      report.missing("retained/outdated", `${topic} ends with ${shown(value)}`);
    for (const client of clients) {
      const sinceMs = followsSince(trial, client, possible);
      if (sinceMs === undefined) continue;
      report.count("retained views");
      const found = valueAt(client, sinceMs);
      if (found !== value && !isLostInCrash(client, found, changes) && !isRepairedLate(world, client, found, changes))
        report.missing("retained/subscriber-differs", differs(client, found));
    }
  }
}

/** Whether the client may have got a change with QoS 0 that its hub has lost before storing it. */
function isLostInCrash({ hub }: Device, found: Message | undefined, changes: readonly Message[]): boolean {
  return candidatesFor(found, changes).some(
    (change) =>
      change.from.hub === hub &&
      mayLackEvent(change) &&
      hub.mayHaveLost(change.receipts[0]?.atMs ?? change.sentMs, BATCH_MS),
  );
}

/** Whether the client may have got an outdated change last, because its event came back after damage. */
const isRepairedLate = (
  world: HubWorld,
  { hub }: Device,
  found: Message | undefined,
  changes: readonly Message[],
): boolean => candidatesFor(found, changes).some((change) => mayComeLate(world, change, hub));

/**
 * If the client must know the final value, returns since when its subscription has told it of the values. A client
 * that was away has missed the changes with QoS 0, so it must know only a value that has waited for it.
 */
function followsSince({ world, ledger }: Case, client: Device, winners: readonly Message[]): number | undefined {
  const own = ledger.subscriptions.findLast((each) => each.client === client && each.filter === FILTERS.retained);
  if (own?.untilMs !== NEVER || !client.isReady) return undefined;
  if (own.wire === client.visit!.wire) return own.askedMs;
  const hasWaited =
    isLasting(own) &&
    winners.length > 0 &&
    winners.every((each) => !mayLackEvent(each) && each.sentMs >= own.fromMs && !mayBeHistory(world, each, client.hub));
  return hasWaited ? own.askedMs : undefined;
}

/** Checks that a restarted hub has no older value than one that it had stored and delivered before. */
function judgeRestarts(
  { world, ledger, report }: Case,
  changes: readonly Message[],
  receipts: readonly Receipt[],
): void {
  const isIntact = (change: Message) => !isDamaged(world, change) && !wasUnreadable(world, change, NEVER);
  if (!changes.every(isIntact) || world.history.has("lost-file")) return;
  for (const { client, atMs, isComplete } of ledger.probes) {
    const { hub } = client;
    const known = receipts.flatMap(({ message, ...each }) =>
      each.client.hub === hub && each.atMs < atMs && message && (!mayLackEvent(message) || message.from.hub !== hub)
        ? message
        : [],
    );
    if (!isComplete || known.length === 0) continue;
    report.count("retained probes");
    const value = receipts.find((each) => each.client === client && each.isStored)?.message;
    const isCurrent = (change: Message) =>
      change.sentMs <= atMs + DATING_MS && !known.some((other) => isEarlier(world, change, other));
    if (candidatesFor(value, changes).some(isCurrent)) continue;
    report.wrong("retained/went-back", `${hub.name} has ${shown(value)} at ${atMs} ms, after ${shown(known.at(-1))}`);
  }
}

const shown = (message: Message | undefined): string => (message === undefined ? "nothing" : describe(message));
