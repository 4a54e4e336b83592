/**
 * Passes the subscriptions of a persistent session from a client's old connection to a new connection with the same
 * client id. Meanwhile, they stay in the hub's index of subscriptions. Removing thousands of them, reading them from
 * the store and adding them again would delay all other clients.
 *
 * `SessionRegistry` owns this object. The object holds the subscriptions of at most one session. Unless a new
 * connection takes them at once, a microtask removes them from the index.
 */
import type { Session } from "../sessions/session.js";
import type { Subscribed } from "../sessions/subscription-set.js";
import type { Subscriptions } from "./subscriptions.js";

type Pages = readonly (readonly Subscribed[])[];

export class Handover {
  readonly #index: Subscriptions<Session>;
  #offered: { readonly clientId: string; readonly pages: Pages } | undefined;

  constructor(index: Subscriptions<Session>) {
    this.#index = index;
  }

  /**
   * Call this when a session closes. Its subscriptions are removed from the hub's index of subscriptions, unless a new
   * session accepts them at once.
   */
  offer({ clientId, subscriptions }: Session): void {
    this.#withdraw();
    this.#offered = { clientId, pages: subscriptions.pages() };
    queueMicrotask(() => this.#withdraw());
  }

  pagesFor(clientId: string): Pages | undefined {
    return this.#offered?.clientId === clientId ? this.#offered.pages : undefined;
  }

  /**
   * Call this when a new connection takes over the subscriptions of the client's old connection. Pass the result of
   * `pagesFor`. The subscriptions then stay in the hub's index, and the caller is responsible for removing them.
   */
  accept(pages: Pages | undefined): void {
    if (pages === this.#offered?.pages) this.#offered = undefined;
  }

  #withdraw(): void {
    for (const page of this.#offered?.pages ?? []) for (const subscription of page) this.#index.remove(subscription);
    this.#offered = undefined;
  }
}
