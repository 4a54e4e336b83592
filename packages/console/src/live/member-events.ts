/**
 * Logs a console event when a member changes in the console's directory, or when another node reports a suspicion.
 * `LiveState` owns this object, which stores no data itself.
 */
import type { DirectoryChange, DirectoryEntry } from "@meshwork/node";
import type { ManagedNode } from "@meshwork/supervisor";
import type { EventInput, EventLog } from "../history/event-log.js";
import { failureOf } from "../ports/supervisor-client.js";
import { isDeparted, isEnded } from "../schemas/node-states.js";
import type { NodeRow } from "./node-row.js";

type EntryChange = Exclude<DirectoryChange, { readonly kind: "lagged" }>;
type EventText = Pick<EventInput, "severity" | "message" | "by"> & { readonly kind?: string };

export interface PastChange {
  readonly agoMs: number;
  readonly change: DirectoryChange;
}

export class MemberEvents {
  readonly #events: EventLog;
  readonly #selfName: string;
  readonly #rowOf: (id: string) => NodeRow | undefined;

  /**
   * `rowOf` returns a member's entry in the console's list of nodes. When a change of the member is being logged, it
   * must return the entry from before that change.
   */
  constructor(events: EventLog, selfName: string, rowOf: (id: string) => NodeRow | undefined) {
    this.#events = events;
    this.#selfName = selfName;
    this.#rowOf = rowOf;
  }

  changed(change: DirectoryChange, agoMs = 0): void {
    if (change.kind === "lagged") return;
    const { name, mesh } = change.entry;
    this.#events.add({ kind: `node.${change.kind}`, node: name, mesh, ...this.#describe(change) }, agoMs);
  }

  #describe(change: EntryChange): EventText {
    const { id, name, record } = change.entry;
    switch (change.kind) {
      case "joined": {
        const before = this.#rowOf(id)?.state;
        const back = before !== undefined && isDeparted(before);
        return { severity: "info", message: back ? `${name} is back (it was ${before})` : `${name} joined` };
      }
      case "updated":
        if (record.generation === change.previous.record.generation)
          return { severity: "info", message: `${name} updated: ${differences(change.previous.record, record)}` };
        return {
          kind: "node.restarted",
          severity: "info",
          message: `${name} restarted (generation ${record.generation})`,
        };
      case "suspected":
        return { severity: "warn", message: suspicion(name, this.#selfName), by: [this.#selfName] };
      case "refuted":
        return { severity: "info", message: refutation(name, this.#selfName), by: [this.#selfName] };
      case "dead": {
        const by = change.by.map((accuser) => this.#nameOf(accuser));
        return { severity: "warn", message: `${name} was declared dead by ${by.join(" and ")}`, by };
      }
      case "left":
        return { severity: "info", message: `${name} left the mesh` };
      case "expired": {
        const why = change.evicted ? "was removed because the directory is full" : "did not refresh its record in time";
        return { severity: "warn", message: `${name} ${why}` };
      }
    }
  }

  /**
   * Logs that another node has started or stopped suspecting a member. Deaths are skipped, because the console's own
   * directory reports them.
   */
  observed(observerId: string, memberId: string, state: "suspected" | "alive" | "dead"): void {
    const row = this.#rowOf(memberId);
    if (state === "dead" || row === undefined) return;
    const [name, observer] = [row.name ?? row.key, this.#nameOf(observerId)];
    const event = { node: row.name, mesh: row.mesh, by: [observer] };
    if (state === "suspected")
      this.#events.add({ ...event, severity: "warn", kind: "node.suspected", message: suspicion(name, observer) });
    else this.#events.add({ ...event, severity: "info", kind: "node.refuted", message: refutation(name, observer) });
  }

  #nameOf(id: string): string {
    return this.#rowOf(id)?.name ?? id;
  }
}

const suspicion = (name: string, observer: string) => `${name} is suspected by ${observer}`;
/**
 * The message does not say why the suspicion ended, because the console cannot know. The member may have answered.
 * Alternatively, the suspecting node may have stalled, or may have stopped monitoring the member.
 */
const refutation = (name: string, observer: string) => `${name} is no longer suspected by ${observer}`;

/**
 * Describes how a member's record has changed. It names changes of the load, version, addresses, relay and status. If
 * none of these has changed, it returns "its record".
 */
function differences(before: DirectoryEntry["record"], after: DirectoryEntry["record"]): string {
  const parts: string[] = [];
  if (before.loadClass !== after.loadClass) parts.push(`load ${before.loadClass} → ${after.loadClass}`);
  if (before.version !== after.version) parts.push(`version ${before.version} → ${after.version}`);
  if (before.addresses.join() !== after.addresses.join()) parts.push(`addresses ${after.addresses.join(", ")}`);
  if (before.relayUrl !== after.relayUrl) parts.push(`relay ${after.relayUrl ?? "none"}`);
  if (before.status !== after.status) parts.push(`status ${after.status}`);
  return parts.length === 0 ? "its record" : parts.join(", ");
}

type ProcessChange = Pick<EventInput, "kind" | "severity"> & { readonly what: string };

/**
 * Compares successive process lists of the supervisor, and logs the differences as events. `LiveState` owns this
 * object. It stores only the latest list, and the supervisor limits the size of that list.
 */
export class ProcessEvents {
  readonly #events: EventLog;
  #byKey: ReadonlyMap<string, ManagedNode> | undefined;

  constructor(events: EventLog) {
    this.#events = events;
  }

  /**
   * Logs how the supervisor's list of processes has changed since the previous call. The first call logs nothing,
   * because the processes in the first list are not new.
   */
  listed(list: readonly ManagedNode[]): void {
    const before = this.#byKey;
    this.#byKey = new Map(list.map((process) => [process.slot, process]));
    if (before === undefined) return;
    for (const process of list) {
      const { name = null, slot, mesh, type } = process;
      for (const { what, ...event } of changesOf(before.get(slot), process))
        this.#events.add({ ...event, node: name, mesh, message: `${name ?? `${mesh}.${type} (${slot})`}: ${what}` });
    }
  }
}

function changesOf(before: ManagedNode | undefined, after: ManagedNode): ProcessChange[] {
  const { pid, state } = after;
  const failure = failureOf(after);
  const changes: ProcessChange[] = [];
  const another = pid !== undefined && pid !== before?.pid;
  if (another) changes.push({ kind: "process.started", severity: "info", what: `process ${pid} started` });
  if (state === before?.state && !another) return changes;
  if (isEnded(state) && !isEnded(before?.state)) {
    const which = `process ${before?.pid ?? pid ?? ""}`.trimEnd();
    if (failure === null) changes.push({ kind: "process.exited", severity: "info", what: `${which} exited` });
    else changes.push({ kind: "process.exited", severity: "warn", what: `${which} exited: ${failure}` });
  }
  if (state === "frozen") changes.push({ kind: "process.frozen", severity: "warn", what: `process ${pid} frozen` });
  if (before?.state === "frozen" && state !== "frozen" && !isEnded(state))
    changes.push({ kind: "process.thawed", severity: "info", what: `process ${pid} thawed` });
  return changes;
}
