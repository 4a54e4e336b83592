/** What the judges of MQTT get, and what they report. */
import type { Finding, Verdict } from "../events/findings.js";
import type { Client } from "./client.js";
import type { Hub } from "./hub.js";
import type { Ledger, Message, Receipt, Subscription } from "./ledger.js";
import { type HubWorld, NEVER, TOPICS } from "./world.js";

/** Two hubs that can reach each other have exchanged their messages after this time. */
const MEETING_MS = 3_000;

export interface Case {
  readonly world: HubWorld;
  readonly ledger: Ledger;
  readonly clients: readonly Client[];
  readonly report: Report;
}

export class Report {
  readonly findings: (Finding & { readonly mayHeal: boolean })[] = [];

  /** Reports that something has happened that must not happen. */
  wrong(verdict: Verdict, detail: string): void {
    this.findings.push({ verdict, detail, mayHeal: false });
  }

  /** Reports that something has not happened yet. */
  missing(verdict: Verdict, detail: string): void {
    this.findings.push({ verdict, detail, mayHeal: true });
  }
}

/** Whether a fault has damaged the message's event on any disk. A deletion cannot be told from other deletions. */
export const isDamaged = (world: HubWorld, { serial, isDeletion }: Message): boolean =>
  world.casualtiesOf(TOPICS.mqtt).damaged.has(isDeletion ? -1 : serial);

/**
 * Whether damage excuses that a client has not got the message. A session waits only briefly for another hub's copy, so
 * the damage of one copy is an excuse if another fault may have kept that hub from answering.
 * Failing reads are an excuse only if a hub has warned of lost events.
 */
export const isLostToDamage = (world: HubWorld, message: Message): boolean =>
  world.casualtiesOf(TOPICS.mqtt).destroyed.has(message.isDeletion ? -1 : message.serial) ||
  (isDamaged(world, message) && world.history.since(message.sentMs).length > 0) ||
  (wasUnreadable(world, message, NEVER) && world.hasWarnedOfLoss);

/** Whether any hub has failed to read its log between the sending of the message and `untilMs`. */
export const wasUnreadable = ({ history }: HubWorld, { sentMs }: Message, untilMs: number): boolean =>
  history.since(sentMs).some(({ kind, fromMs }) => kind === "unreadable" && fromMs <= untilMs);

/** Whether these are two hubs, of which one has a wrong clock or has followed the clock of another machine. */
export const mayDisagree = ({ mesh, stepped }: HubWorld, one: Hub, other: Hub): boolean =>
  one !== other && [one, other].some(({ name }) => mesh.machine(name).clockErrorMs !== 0 || stepped.has(name));

/**
 * Whether `hub` may take the message for one from before its own first start. Only the clocks can tell that, until the
 * hub has first exchanged messages with the publisher's hub.
 */
export function mayBeHistory(world: HubWorld, { from, sentMs }: Message, hub: Hub): boolean {
  return mayDisagree(world, from.hub, hub) && sentMs < metMs(world, [hub, from.hub], 0);
}

/** Returns the time by which these hubs have certainly exchanged what they had at `sinceMs`. */
export function metMs({ history }: HubWorld, hubs: readonly Hub[], sinceMs: number): number {
  let calmMs = sinceMs;
  for (const { kind, machine, fromMs, toMs } of history.since(0)) {
    const isElsewhere = kind === "off" && !hubs.some(({ name }) => name === machine);
    if (!isElsewhere && fromMs < calmMs + MEETING_MS) calmMs = Math.max(calmMs, toMs);
  }
  return calmMs + MEETING_MS;
}

/** Whether the hub may have sent the message's retained value, because its event has not come within a minute. */
export const cameAsValue = ({ retain, from, sentMs }: Message, { client, atMs }: Receipt): boolean =>
  retain && from.hub !== client.hub && atMs >= sentMs + 60_000;

/** Whether damage may have kept the message's event from `hub` for a while. */
export const mayComeLate = (world: HubWorld, message: Message, hub: Hub): boolean =>
  isDamaged(world, message) || wasUnreadable(world, message, NEVER) || hub.had("lost-file", message.sentMs, NEVER);

/** Whether the subscription makes messages wait, and has lasted until the end of the run. */
export const isLasting = ({ client, qos, untilMs }: Subscription): boolean =>
  client.habits.isPersistent && qos > 0 && untilMs === NEVER;

/** While its disk is full, a hub acknowledges a subscription that it has not stored. */
export const mayBeUnstored = ({ client, askedMs, fromMs }: Subscription): boolean =>
  client.hub.endedFull(askedMs, fromMs);
