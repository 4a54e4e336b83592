/**
 * Judges that a hub publishes a will exactly if the connection has ended without a DISCONNECT, and the client has not
 * resumed its session within the will's delay. Each connection has a will of its own.
 */
import { WILL_CANCELLED, WILL_SENT } from "./excuses.js";
import { FIRST_WRITE_MS, WRITE_MS } from "./hub.js";
import { describe, type Message, matches, type Visit } from "./ledger.js";
import { type Case, isLasting, mayBeUnstored } from "./verdicts.js";
import { NEVER } from "./world.js";

export function judgeWills(trial: Case): void {
  const { ledger } = trial;
  for (const [at, visit] of ledger.visits.entries()) {
    const { will, client } = visit;
    if (will === undefined) continue;
    const next = ledger.visits.slice(at + 1).find((each) => each.client === client && each.wire.accepted);
    judgeCause(trial, visit, will, next);
    judgeArrival(trial, visit, will, next);
  }
}

/** `next` is the client's next connection that the hub has accepted. */
function judgeCause(
  { world, report }: Case,
  { client, wire, goodbyeMs }: Visit,
  will: Message,
  next: Visit | undefined,
): void {
  const { hub } = client;
  const sentMs = will.receipts[0]?.atMs ?? NEVER;
  const isSentDespite = (atMs: number, withinMs: number) =>
    world.cases.violates(WILL_CANCELLED, { hub, atMs, withinMs }, sentMs !== NEVER);
  const dueMs = wire.endedMs + will.delayMs!;
  const returnedMs = next?.wire.accepted?.writtenMs ?? NEVER;
  const isResumed = next?.wire.accepted?.isPresent === true;
  const detail = `${describe(will)} is published by ${sentMs} ms`;
  if (sentMs < wire.endedMs) report.wrong("wills/without-cause", `${detail}, while its connection lasts`);
  else if (goodbyeMs !== NEVER) {
    // The hub handles a DISCONNECT after the earlier packets, and then has to store that the will is void.
    if (isSentDespite(goodbyeMs, Math.min(wire.finishedMs, sentMs) - goodbyeMs + WRITE_MS))
      report.wrong("wills/without-cause", `${detail}, after a DISCONNECT`);
  } else if (sentMs < Math.min(dueMs, isResumed ? NEVER : returnedMs) && sentMs < returnedMs)
    report.wrong("wills/early", `${detail}, but is due at ${dueMs} ms`);
  else if (isResumed && returnedMs < dueMs && will.delayMs! > 0 && isSentDespite(returnedMs, WRITE_MS))
    report.wrong("wills/cancelled-but-sent", `${detail}, although its session was resumed at ${returnedMs} ms`);
}

function judgeArrival(trial: Case, { client, wire, goodbyeMs }: Visit, will: Message, next: Visit | undefined): void {
  const { world, ledger, report } = trial;
  const { hub } = client;
  const { accepted, endedMs, finishedMs } = wire;
  // A subscriber that was away misses a will with QoS 0, and a later change may replace a retained will.
  if (accepted === undefined || endedMs === NEVER || goodbyeMs !== NEVER || will.qos === 0 || will.retain) return;
  const isAwaited = ledger.subscriptions.some(
    (each) => each.fromMs <= endedMs && matches(each.filter, will.topic) && isLasting(each) && !mayBeUnstored(each),
  );
  // After a restart of the hub, the delay may begin again.
  const returnedMs = next?.wire.accepted?.isPresent ? next.wire.accepted.writtenMs : NEVER;
  const hasRestarted = hub.ends.some(({ atMs }) => atMs >= endedMs && atMs <= returnedMs);
  const dueMs = hub.after(finishedMs, will.delayMs!);
  const isCancelled = will.delayMs! > 0 && returnedMs !== NEVER && (returnedMs <= dueMs || hasRestarted);
  if (!isAwaited || isCancelled) return;
  const write = { hub, atMs: accepted.writtenMs, withinMs: hub.writeMsAt(accepted.writtenMs) };
  const isPutOff = hub.ends.some(({ atMs }) => atMs >= endedMs && atMs <= hub.after(dueMs, FIRST_WRITE_MS));
  const latestMs = isPutOff ? world.nowMs : hub.after(dueMs, WRITE_MS);
  if (
    world.cases.violates(
      WILL_SENT,
      { ...trial, ...write, message: will, endedMs, latestMs },
      will.receipts.length === 0,
    )
  )
    report.missing("wills/missing", `nobody has got ${describe(will)}, whose connection ended at ${endedMs} ms`);
}
