/**
 * Judges that no client gets a message more often than its QoS allows, and that each client gets the messages of one
 * publisher in order. The retained messages that a client gets when it subscribes are not judged here.
 */

import { mayBeReplaced } from "./changes.js";
import { BATCH_MS, CHECKPOINT_MS } from "./hub.js";
import { describe, FILTERS, type Message, matches, type Receipt } from "./ledger.js";
import { type Case, cameAsValue, isDamaged, mayBeHistory, mayComeLate, wasUnreadable } from "./verdicts.js";
import { NEVER } from "./world.js";

export function judgeOnce(trial: Case): void {
  const { ledger, report } = trial;
  /** For each subscriber and publisher, the latest message that the subscriber has got. */
  const newest = new Map<string, Message>();
  for (const receipt of ledger.receipts) {
    const { message, client, isStored } = receipt;
    if (message === undefined || isStored) continue;
    const isShared = matches(FILTERS.shared, message.topic);
    const before = message.receipts.slice(0, message.receipts.indexOf(receipt));
    const earlier = before.findLast((each) => !each.isStored && (isShared || each.client === client));
    report.count(receipt.qos === 2 ? "receipts with QoS 2" : "other receipts");
    if (earlier !== undefined) judgeRepeat(trial, message, earlier, receipt);
    if (earlier !== undefined || isShared || message.delayMs !== undefined) continue;
    // A new hub gets the retained messages from before its first start as values, which have no order.
    if (message.retain && message.sentMs < client.hub.firstStartMs) continue;
    const pair = `${client.name} ${message.from.name}`;
    const later = newest.get(pair);
    if (later === undefined || later.serial < message.serial) newest.set(pair, message);
    else judgeOvertaking(trial, message, receipt, later);
  }
}

function judgeRepeat(trial: Case, message: Message, first: Receipt, second: Receipt): void {
  const { world, ledger, report } = trial;
  // The standard lets a sender repeat a message with QoS 1 until the acknowledgement has arrived.
  if ((message.qos === 1 && message.wires.length > 1) || (first.qos === 1 && first.confirmedMs === NEVER)) return;
  const isShared = matches(FILTERS.shared, message.topic);
  const isExcused =
    wasPublishedAgain(trial, message) ||
    ledger.arrivals.some(
      (each) =>
        each.message === message &&
        each.client === first.client &&
        each.atMs >= first.atMs &&
        each !== second &&
        isForgotten(each, second),
    ) ||
    cameAsValue(message, first) ||
    (message.retain && mayComeLate(world, message, first.client.hub)) ||
    (isShared && !world.history.isCalmSince(first.atMs)) ||
    // A client that returns gets the latest value of an MQTT topic that several sites have changed.
    (message.qos === 0 && first.wire !== second.wire && mayBeReplaced(world, ledger, message, "or replace")) ||
    (first.wire !== second.wire && followsResentValue(trial, second));
  const detail = `${second.client.name} gets ${describe(message)} at ${second.atMs} ms, after ${first.atMs} ms`;
  if (isExcused) report.count("excused repeats");
  else report.wrong(isShared ? "once/twice-in-group" : "once/twice", detail);
}

/** Whether the hub has had to resend an older retained message, and repeats the latest one so that it stays the last. */
function followsResentValue({ ledger }: Case, { message, wire, topic, atMs }: Receipt): boolean {
  const isOlder = (each: Receipt) => each.wire === wire && each.topic === topic && each.qos > 0 && each.atMs <= atMs;
  return message!.retain && message!.qos === 0 && ledger.arrivals.some(isOlder);
}

/** Whether the publisher's hub may have lost its record of having published the message. */
function wasPublishedAgain({ world }: Case, message: Message): boolean {
  const { from, wires, sentMs, lastSentMs, delayMs, receipts } = message;
  const { hub } = from;
  // After a crash, the hub recognises a resent message by its event. It has to warn if its disk lacks that event.
  const lacksEvent =
    isDamaged(world, message) || hub.had("lost-file", sentMs, lastSentMs) || wasUnreadable(world, message, lastSentMs);
  const hasWarned = hub.told.some(({ atMs, text }) => atMs >= sentMs && text.includes("may be stored twice"));
  if (delayMs === undefined)
    return wires.length > 1 && ((lacksEvent && hasWarned) || hub.endedFull(sentMs, lastSentMs));
  // The hub first stores a will, and then removes it from its session. The will may be stored just after a start.
  const publishedMs = receipts[0]!.atMs;
  const endedMs = wires[0]!.endedMs;
  return [endedMs, ...hub.ends.map(({ atMs }) => atMs + 1)].some(
    (fromMs) => fromMs >= endedMs && fromMs <= publishedMs && hub.mayHaveLost(fromMs, publishedMs - fromMs + BATCH_MS),
  );
}

/** Whether the subscriber's hub may have lost its record of the first delivery before the second one. */
function isForgotten({ client: { hub }, qos, atMs, confirmedMs }: Receipt, second: Receipt): boolean {
  const recordedMs = qos === 1 ? confirmedMs : atMs;
  return (
    hub.ends.some((end) => end.atMs >= atMs && end.atMs <= second.atMs) && hub.mayHaveLost(recordedMs, CHECKPOINT_MS)
  );
}

function judgeOvertaking(trial: Case, message: Message, receipt: Receipt, later: Message): void {
  const { world, ledger, report } = trial;
  const { client, wire, atMs } = receipt;
  // The client may get the second copy of a message with QoS 1, although it had not subscribed to the first copy.
  if (message.qos === 1 && message.wires.length > 1 && message.wires[1]!.accepted!.writtenMs < atMs) return;
  const { hub } = message.from;
  const wasFull = (each: Message) => hub.had("full", each.sentMs, hub.after(each.lastSentMs, BATCH_MS));
  const isExcused =
    // A full disk refuses a message, and the publisher sends it again after later messages.
    (message.lastSentMs > later.sentMs && wasFull(message)) ||
    // Other sites get the last retained message when the disk has room again.
    (message.retain &&
      message.qos === 0 &&
      (client.hub !== hub || hub.mayHaveLost(message.sentMs, BATCH_MS)) &&
      wasFull(message)) ||
    // A client that returns gets the latest value of an MQTT topic that several sites have changed.
    (message.qos === 0 &&
      wire.accepted!.writtenMs > message.sentMs &&
      mayBeReplaced(world, ledger, message, "or replace")) ||
    (wire.accepted!.writtenMs > message.sentMs && followsResentValue(trial, receipt)) ||
    // A message that the disk has lost comes when another hub has sent it back.
    mayComeLate(world, message, client.hub) ||
    // A retained message that a new hub takes for history comes as a value, which has no order.
    [message, later].some((each) => each.retain && mayBeHistory(world, each, client.hub)) ||
    // After a crash, a session reads its last messages again, and the change that had replaced this one may be lost.
    (mayBeReplaced(world, ledger, message) &&
      later.receipts.some((each) => each.client === client && isForgotten(each, receipt))) ||
    later.receipts.some((each) => each.client === client && cameAsValue(later, each));
  if (isExcused) report.count("excused overtakings");
  else report.wrong("once/overtook", `${client.name} gets ${describe(message)} after ${describe(later)}`);
}
