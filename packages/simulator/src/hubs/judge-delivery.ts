import { mayBeReplaced } from "./changes.js";
import { FIRST_WRITE_MS } from "./hub.js";
import type { Device } from "./ledger.js";
import { describe, FILTERS, type Message, matches, type Receipt, type Subscription } from "./ledger.js";
import { type Case, cameAsValue, isLasting, isLostToDamage, mayBeHistory, mayComeLate, metMs } from "./verdicts.js";
import { NEVER } from "./world.js";

export function judgeDelivery(trial: Case): void {
  const { ledger, clients, report } = trial;
  for (const { name, hub, lostSessions, inFlight, isAwake } of clients) {
    for (const { begunMs, atMs } of lostSessions) {
      // A hub sends the CONNACK before it has stored a new session, and the SUBACK afterwards.
      const first = ledger.subscriptions.find(
        (each) => each.client.name === name && each.fromMs >= begunMs && each.fromMs < atMs,
      );
      const isExcused =
        first === undefined ? hub.mayHaveLost(begunMs, FIRST_WRITE_MS) : hub.endedFull(begunMs, first.fromMs);
      if (!isExcused) report.wrong("delivery/session-lost", `${name} at ${atMs} ms`);
    }
    for (const message of isAwake ? inFlight.values() : [])
      report.missing("delivery/never-acknowledged", describe(message));
  }
  const lasting = ledger.subscriptions.filter(isLasting);
  for (const message of ledger.messages) {
    if (message.isRefused && message.wires.length === 1 && message.receipts.length > 0)
      report.wrong("delivery/refused-but-delivered", describe(message));
    if (message.acknowledgedMs === NEVER || message.isDeletion) continue;
    const owed = lasting.filter(({ filter, fromMs }) => fromMs <= message.sentMs && matches(filter, message.topic));
    if (owed[0]?.filter === FILTERS.shared) judgeShared(trial, message, owed[0]);
    else for (const subscription of owed) judgeOne(trial, message, subscription);
  }
}

/** Whether the client has got a later value of the retained message's topic before the message's event came. */
function hasLaterValue({ world, ledger }: Case, client: Device, message: Message): boolean {
  const isEarly = (each: Receipt) =>
    each.isStored || cameAsValue(message, each) || mayComeLate(world, message, client.hub);
  return (
    message.retain &&
    ledger.receipts.some(
      (each) => each.client === client && each.topic === message.topic && each.atMs > message.sentMs && isEarly(each),
    )
  );
}

function judgeOne(trial: Case, message: Message, { client }: Subscription): void {
  const { world, ledger, report } = trial;
  report.count("deliveries");
  if (message.receipts.some((receipt) => receipt.client === client)) return;
  if (
    isLostToDamage(world, message) ||
    mayBeReplaced(world, ledger, message) ||
    (mayBeHistory(world, message, client.hub) && client.hub.hasTold("before this hub's first start")) ||
    hasLaterValue(trial, client, message)
  )
    report.count("excused losses");
  else report.missing("delivery/lost", `${client.name} lacks ${describe(message)}`);
}

/** `oldest` is the first of the lasting subscriptions. */
function judgeShared({ world, ledger, clients, report }: Case, message: Message, oldest: Subscription): void {
  report.count("shared deliveries");
  if (message.receipts.length > 0) return;
  // A message with QoS 2 stays with its first client, and so ends if that client begins a new session.
  const hasEnded = ({ filter, qos, untilMs }: Subscription) =>
    filter === FILTERS.shared && qos === 2 && message.qos === 2 && untilMs > message.sentMs && untilMs !== NEVER;
  // A hub that has not heard of the subscription may skip its messages, but one of the two hubs must warn.
  const isUninformed = ({ hub, habits }: Device) =>
    (hub.hasTold("its sessions may miss these messages") ||
      (FILTERS.shared in habits.filters && oldest.client.hub.hasTold("no hub has stored the start"))) &&
    hub !== oldest.client.hub &&
    message.sentMs < metMs(world, [hub, oldest.client.hub], oldest.fromMs);
  if (isLostToDamage(world, message) || ledger.subscriptions.some(hasEnded) || clients.some(isUninformed))
    report.count("excused losses");
  else report.missing("delivery/lost-in-group", `no member has got ${describe(message)}`);
}
