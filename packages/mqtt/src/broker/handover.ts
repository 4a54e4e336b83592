/**
 * Passes the subscriptions of a persistent session from one connection to the connection that takes over its client id.
 * The subscriptions stay in the dispatcher's index meanwhile. Removing thousands of them, reading them from the store
 * and adding them again would delay all other clients.
 *
 * `SessionRegistry` owns this object. It holds the subscriptions of at most one session, and only until a microtask
 * releases them.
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
   * Takes over the subscriptions that `pagesFor` returned, so that they stay in the hub's index of subscriptions. From
   * now on, the caller is responsible for removing them.
   */
  accept(pages: Pages | undefined): void {
    if (pages === this.#offered?.pages) this.#offered = undefined;
  }

  #withdraw(): void {
    for (const page of this.#offered?.pages ?? []) for (const subscription of page) this.#index.remove(subscription);
    this.#offered = undefined;
  }
}
