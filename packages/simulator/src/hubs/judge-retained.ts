/**
 * Judges the promise "all sites agree on retained messages". The judge does not know the timestamps that the hubs gave
 * to the changes. It knows only that one change is earlier than another if its hub had taken it before the other
 * change was sent.
 */
import { candidatesFor, changesOf, DATING_MS, isBeaten, isEarlier, isStored, mayLackEvent } from "./changes.js";
import { HUBS_AGREE, LATEST_WINS, SUBSCRIBER_AGREES, VALUE_LASTS } from "./excuses.js";
import { type Device, describe, FILTERS, type Message, type Receipt } from "./ledger.js";
import { type Case, isLasting, mayBeHistory, mayBeUnstored, mayDisagree } from "./verdicts.js";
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
    const subject = { ...trial, changes };
    const value = valueAt(probes[0]!);
    const differs = (client: Device, found: Message | undefined) =>
      `${client.name} has ${shown(found)} for ${topic}, but ${probes[0]!.name} has ${shown(value)}`;
    for (const probe of probes.slice(1))
      if (world.cases.violates(HUBS_AGREE, subject, valueAt(probe) !== value))
        report.missing("retained/hubs-differ", differs(probe, valueAt(probe)));
    const possible = candidatesFor(value, changes).filter((winner) => !isBeaten(world, winner, changes));
    judgeWinner(trial, changes, value, possible);
    for (const client of clients) {
      const sinceMs = followsSince(trial, client, possible);
      if (sinceMs === undefined) continue;
      const found = valueAt(client, sinceMs);
      const view = { ...subject, hub: client.hub, seen: candidatesFor(found, changes) };
      if (world.cases.violates(SUBSCRIBER_AGREES, view, found !== value))
        report.missing("retained/subscriber-differs", differs(client, found));
    }
  }
}

/** `possible` holds the changes that may have caused the final value, and may be the latest by the hubs' clocks. */
function judgeWinner(
  trial: Case,
  changes: readonly Message[],
  value: Message | undefined,
  possible: readonly Message[],
): void {
  const { world, report } = trial;
  // Without a value, either a deletion has won, or no change was stored.
  if (value === undefined && !changes.some(isStored)) return;
  const isOutdated = possible.every((winner) => isBeaten(world, winner, changes, true));
  const mayWinByClock = possible.some(({ from }) =>
    changes.some((other) => mayDisagree(world, other.from.hub, from.hub)),
  );
  if (world.cases.violates(LATEST_WINS, { ...trial, changes, mayWinByClock }, isOutdated))
    report.missing("retained/outdated", `${changes[0]!.topic} ends with ${shown(value)}`);
}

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
    !mayBeUnstored(own) &&
    winners.length > 0 &&
    winners.every((each) => !mayLackEvent(each) && each.sentMs >= own.fromMs && !mayBeHistory(world, each, client.hub));
  return hasWaited ? own.askedMs : undefined;
}

/** Checks that a restarted hub has no older value than one that it had stored and delivered before. */
function judgeRestarts(trial: Case, changes: readonly Message[], receipts: readonly Receipt[]): void {
  const { world, ledger, report } = trial;
  for (const { client, atMs, isComplete } of ledger.probes) {
    const { hub } = client;
    const known = receipts.flatMap(({ message, ...each }) =>
      each.client.hub === hub && each.atMs < atMs && message && (!mayLackEvent(message) || message.from.hub !== hub)
        ? message
        : [],
    );
    if (!isComplete || known.length === 0) continue;
    const value = receipts.find((each) => each.client === client && each.isStored)?.message;
    const isCurrent = (change: Message) =>
      change.sentMs <= atMs + DATING_MS && !known.some((other) => isEarlier(world, change, other));
    const isOlder = !candidatesFor(value, changes).some(isCurrent);
    if (!world.cases.violates(VALUE_LASTS, { ...trial, changes, hub }, isOlder)) continue;
    report.wrong("retained/went-back", `${hub.name} has ${shown(value)} at ${atMs} ms, after ${shown(known.at(-1))}`);
  }
}

const shown = (message: Message | undefined): string => (message === undefined ? "nothing" : describe(message));
