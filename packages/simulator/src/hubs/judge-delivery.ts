import { DELIVERY, SESSION_LASTS, SHARED_DELIVERY } from "./excuses.js";
import { FIRST_WRITE_MS } from "./hub.js";
import { describe, FILTERS, type Message, matches, type Subscription } from "./ledger.js";
import { type Case, isLasting, mayBeUnstored } from "./verdicts.js";
import { NEVER } from "./world.js";

export function judgeDelivery(trial: Case): void {
  const { world, ledger, clients, report } = trial;
  for (const { name, hub, resumptions, inFlight, isAwake } of clients) {
    for (const { begunMs, atMs, isLost } of resumptions) {
      const first = ledger.subscriptions.find(
        (each) => each.client.name === name && each.fromMs >= begunMs && each.fromMs < atMs,
      );
      if (world.cases.violates(SESSION_LASTS, { hub, atMs: begunMs, withinMs: FIRST_WRITE_MS, first }, isLost))
        report.wrong("delivery/session-lost", `${name} at ${atMs} ms`);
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
    if (owed[0]?.filter === FILTERS.shared) judgeShared(trial, message, owed);
    else for (const subscription of owed) judgeOne(trial, message, subscription);
  }
}

function judgeOne(trial: Case, message: Message, subscription: Subscription): void {
  const { client } = subscription;
  const isLost = !message.receipts.some((receipt) => receipt.client === client);
  if (trial.world.cases.violates(DELIVERY, { ...trial, message, subscription }, isLost))
    trial.report.missing("delivery/lost", `${client.name} lacks ${describe(message)}`);
}

function judgeShared(trial: Case, message: Message, owed: readonly Subscription[]): void {
  const oldest = owed.find((each) => !mayBeUnstored(each));
  if (trial.world.cases.violates(SHARED_DELIVERY, { ...trial, message, oldest }, message.receipts.length === 0))
    trial.report.missing("delivery/lost-in-group", `no member has got ${describe(message)}`);
}
