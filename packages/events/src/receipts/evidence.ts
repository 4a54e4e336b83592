/**
 * Decides, from the replies of nodes, what a device should do with its copy of an event.
 *
 * 1. An event is `kept` if a keeper other than its writer has stored it. The writer's own disk is enough only if the
 *    topic has no other keeper, because the device's copy exists to outlive that disk.
 * 2. Otherwise it is `here` if this node holds it.
 * 3. It is `absent` if its writer and all keepers lack it. A node that is gone for good need not say so, but at least
 *    one keeper must.
 *
 * One request owns an instance.
 */
import { type EventId, HOLDING, type Reply } from "./messages.js";

export type Receipt = "kept" | "here" | "absent" | "unknown";

export class Evidence {
  /** The nodes that are gone for good. */
  readonly gone = new Set<string>();
  readonly #self: string;
  readonly #trusted: readonly string[];
  /** All keepers that this node or a trusted keeper knows. */
  readonly #keepers: Set<string>;
  readonly #holdings = new Map<string, Map<EventId, string | undefined>>();
  #knowsAllKeepers = true;

  /** `trusted` lists the running keepers that this node uses, including itself if it is a keeper. */
  constructor(self: string, trusted: readonly string[]) {
    this.#self = self;
    this.#trusted = trusted;
    this.#keepers = new Set(trusted);
  }

  add(node: string, events: readonly EventId[], { holdings, keepers }: Omit<Reply, "gone">): void {
    const known = this.#holdings.get(node) ?? new Map();
    for (const [at, event] of events.entries()) known.set(event, holdings[at]);
    this.#holdings.set(node, known);
    if (node !== this.#self && !this.#trusted.includes(node)) return;
    this.#knowsAllKeepers &&= keepers !== undefined;
    for (const keeper of keepers ?? []) this.#keepers.add(keeper);
  }

  /** Returns the nodes that may have some of these events, and have not replied. */
  silentAbout(events: readonly EventId[]): string[] {
    const nodes = new Set(events.length === 0 ? [] : [...events.map(({ node }) => node), ...this.#keepers]);
    return [...nodes].filter((node) => !this.#holdings.has(node) && !this.gone.has(node));
  }

  receiptOf(event: EventId): Receipt {
    const at = (node: string) => this.#holdings.get(node)?.get(event);
    const hasStored = (node: string) => at(node) === HOLDING.held || at(node) === HOLDING.deleted;
    const others = [...this.#keepers].filter((node) => node !== event.node && !this.gone.has(node));
    const isWriterEnough = this.#knowsAllKeepers && others.length === 0;
    if (this.#trusted.some((node) => hasStored(node) && (node !== event.node || isWriterEnough))) return "kept";
    // Sending a replaced event again would undo the newer value of its key.
    if (this.#trusted.some((node) => at(node) === HOLDING.replaced)) return "kept";
    if (at(this.#self) === HOLDING.held) return "here";
    const lacks = (node: string) => at(node) === HOLDING.lacking;
    const writerLacks = lacks(event.node) || at(event.node) === HOLDING.deleted || this.gone.has(event.node);
    const keepersLack = this.#knowsAllKeepers && this.#trusted.some(lacks) && others.every(lacks);
    return writerLacks && keepersLack ? "absent" : "unknown";
  }
}
