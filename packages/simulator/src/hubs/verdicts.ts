/** What the judges of MQTT get, and what they report. */
import type { Finding, Verdict } from "../events/findings.js";
import type { Client } from "./client.js";
import type { Ledger, Message } from "./ledger.js";
import { type HubWorld, TOPICS } from "./world.js";

export interface Case {
  readonly world: HubWorld;
  readonly ledger: Ledger;
  readonly clients: readonly Client[];
  readonly report: Report;
}

export class Report {
  readonly findings: (Finding & { readonly mayHeal: boolean })[] = [];
  /** Counts the promises that the judges have checked, and the violations that the manual excuses. */
  readonly counts: Record<string, number> = {};

  count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }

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
 */
export const isLostToDamage = (world: HubWorld, message: Message): boolean =>
  world.casualtiesOf(TOPICS.mqtt).destroyed.has(message.isDeletion ? -1 : message.serial) ||
  (isDamaged(world, message) && !world.history.isCalmSince(message.sentMs));

export const hasWrongClock = ({ mesh }: HubWorld): boolean =>
  mesh.machines.some(({ clockErrorMs }) => clockErrorMs !== 0);
