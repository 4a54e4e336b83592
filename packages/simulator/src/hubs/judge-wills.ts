/**
 * Judges that a hub publishes a will exactly if the connection has ended without a DISCONNECT, and the client has not
 * resumed its session within the will's delay. Each connection has a will of its own.
 */
import { WRITE_MS } from "./hub.js";
import { describe, type Message, matches, type Visit } from "./ledger.js";
import { type Case, isLasting, isLostToDamage } from "./verdicts.js";
import { NEVER } from "./world.js";

export function judgeWills(trial: Case): void {
  const { ledger, report } = trial;
  for (const [at, visit] of ledger.visits.entries()) {
    const { will, client } = visit;
    if (will === undefined) continue;
    const next = ledger.visits.slice(at + 1).find((each) => each.client === client && each.wire.accepted);
    report.count(will.receipts.length > 0 ? "wills sent" : "wills not sent");
    if (will.receipts.length > 0) judgeSent(trial, visit, will, next);
    else judgeUnsent(trial, visit, will, next);
  }
}

/** `next` is the client's next connection that the hub has accepted. */
function judgeSent({ report }: Case, { client, wire, goodbyeMs }: Visit, will: Message, next: Visit | undefined): void {
  const { hub } = client;
  const sentMs = will.receipts[0]!.atMs;
  const dueMs = wire.endedMs + will.delayMs!;
  const returnedMs = next?.wire.accepted?.writtenMs ?? NEVER;
  const isResumed = next?.wire.accepted?.isPresent === true;
  const detail = `${describe(will)} is published by ${sentMs} ms`;
  if (sentMs < wire.endedMs) report.wrong("wills/without-cause", `${detail}, while its connection lasts`);
  else if (goodbyeMs !== NEVER) {
    // The hub handles a DISCONNECT after the earlier packets, and then has to store that the will is void.
    if (!hub.mayHaveLost(goodbyeMs, Math.min(wire.finishedMs, sentMs) - goodbyeMs + WRITE_MS))
      report.wrong("wills/without-cause", `${detail}, after a DISCONNECT`);
  } else if (sentMs < Math.min(dueMs, isResumed ? NEVER : returnedMs) && sentMs < returnedMs)
    report.wrong("wills/early", `${detail}, but is due at ${dueMs} ms`);
  else if (isResumed && returnedMs < dueMs && will.delayMs! > 0 && !hub.mayHaveLost(returnedMs, WRITE_MS))
    report.wrong("wills/cancelled-but-sent", `${detail}, although its session was resumed at ${returnedMs} ms`);
}

function judgeUnsent(trial: Case, { client, wire, goodbyeMs }: Visit, will: Message, next: Visit | undefined): void {
  const { world, ledger, report } = trial;
  const { hub } = client;
  const { accepted, endedMs, finishedMs } = wire;
  // A subscriber that was away misses a will with QoS 0, and a later change may replace a retained will.
  if (accepted === undefined || endedMs === NEVER || goodbyeMs !== NEVER || will.qos === 0 || will.retain) return;
  const isAwaited = ledger.subscriptions.some(
    (each) => each.fromMs <= endedMs && matches(each.filter, will.topic) && isLasting(each),
  );
  // After a restart of the hub, the delay may begin again.
  const returnedMs = next?.wire.accepted?.isPresent ? next.wire.accepted.writtenMs : NEVER;
  const hasRestarted = hub.ends.some(({ atMs }) => atMs >= endedMs && atMs <= returnedMs);
  const dueMs = hub.after(finishedMs, will.delayMs!);
  const isCancelled = will.delayMs! > 0 && returnedMs !== NEVER && (returnedMs <= dueMs || hasRestarted);
  if (!isAwaited || isCancelled) return;
  const isExcused =
    hub.mayHaveLost(accepted.writtenMs, hub.writeMsAt(accepted.writtenMs)) ||
    // A will that the disk refuses reaches only the clients that are connected to its hub.
    hub.had("full", endedMs, hasRestarted ? world.nowMs : hub.after(dueMs, WRITE_MS)) ||
    isLostToDamage(world, will);
  if (isExcused) report.count("excused losses");
  else report.missing("wills/missing", `nobody has got ${describe(will)}, whose connection ended at ${endedMs} ms`);
}
