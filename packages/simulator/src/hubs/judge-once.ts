/**
 * Judges that no client gets a message more often than its QoS allows, and that each client gets the messages of one
 * publisher in order. The retained messages that a client gets when it subscribes are not judged here.
 */

import { ONCE, ORDER, SHARED_ONCE } from "./excuses.js";
import { describe, FILTERS, type Message, matches, type Receipt } from "./ledger.js";
import type { Case } from "./verdicts.js";
import { NEVER } from "./world.js";

export function judgeOnce(trial: Case): void {
  /** For each subscriber and publisher, the latest message that the subscriber has got. */
  const newest = new Map<string, Message>();
  for (const receipt of trial.ledger.receipts) {
    const { message, client, isStored } = receipt;
    if (message === undefined || isStored) continue;
    const isShared = matches(FILTERS.shared, message.topic);
    const copies = message.receipts.filter((each) => !each.isStored && (isShared || each.client === client));
    judgeRepeat(trial, message, receipt, copies[copies.indexOf(receipt) + 1]);
    if (receipt !== copies[0] || isShared || message.delayMs !== undefined) continue;
    // A new hub gets the retained messages from before its first start as values, which have no order.
    if (message.retain && message.sentMs < client.hub.firstStartMs) continue;
    const pair = `${client.name} ${message.from.name}`;
    const before = newest.get(pair);
    if (before !== undefined) judgeOrder(trial, before, receipt);
    if (before === undefined || before.serial < message.serial) newest.set(pair, message);
  }
}

/** Without a `repeat`, the case counts as judged only if nothing would excuse a repeat at the end of the run. */
function judgeRepeat(trial: Case, message: Message, first: Receipt, repeat: Receipt | undefined): void {
  const { world, report } = trial;
  // The standard lets a sender repeat a message with QoS 1 until the acknowledgement has arrived.
  if ((message.qos === 1 && message.wires.length > 1) || (first.qos === 1 && first.confirmedMs === NEVER)) return;
  const isShared = matches(FILTERS.shared, message.topic);
  const second = repeat ?? { ...first, atMs: world.nowMs, wire: first.client.wires.at(-1)! };
  if (!world.cases.violates(isShared ? SHARED_ONCE : ONCE, { ...trial, message, first, second }, repeat !== undefined))
    return;
  const detail = `${second.client.name} gets ${describe(message)} at ${second.atMs} ms, after ${first.atMs} ms`;
  report.wrong(isShared ? "once/twice-in-group" : "once/twice", detail);
}

/** If the two messages are in order, the case counts as judged only if nothing would excuse the opposite order. */
function judgeOrder(trial: Case, before: Message, receipt: Receipt): void {
  const isOvertaken = receipt.message!.serial < before.serial;
  const [message, later] = isOvertaken ? [receipt.message!, before] : [before, receipt.message!];
  // The client may get the second copy of a message with QoS 1, although it had not subscribed to the first copy.
  if (message.qos === 1 && message.wires.length > 1 && message.wires[1]!.accepted!.writtenMs < receipt.atMs) return;
  if (trial.world.cases.violates(ORDER, { ...trial, message, receipt, later }, isOvertaken))
    trial.report.wrong("once/overtook", `${receipt.client.name} gets ${describe(message)} after ${describe(later)}`);
}
