/**
 * Decides how a tab may watch the node. A browser opens only six connections to a server, so six streams would block
 * every sale. The visible tabs therefore announce themselves to each other, and only the first three keep a stream open.
 */
import type { Session } from "./session.js";

const MAX_STREAMS = 3;
const ANNOUNCE_MS = 2_000;

export class Tabs {
  /** A tab that follows events gets a stream before the tabs that only have tables. */
  isUrgent = false;
  readonly #id = Math.random();
  /** The other visible tabs by their ids. A tab is removed when it has missed two announcements. */
  readonly #others = new Map<number, { readonly rank: number; readonly heardAtMs: number }>();
  readonly #closing = new AbortController();
  #channel: BroadcastChannel | undefined;

  /** Calls `onChange` when `mode` has changed. */
  constructor(session: Session, onChange: () => void) {
    if (typeof document === "undefined") return;
    let { mode } = this;
    const review = (): void => {
      if (mode !== this.mode) onChange();
      mode = this.mode;
    };
    const announce = session.repeat(async () => {
      for (const [id, { heardAtMs }] of this.#others)
        if (performance.now() - heardAtMs > 2.5 * ANNOUNCE_MS) this.#others.delete(id);
      if (!document.hidden) this.#channel?.postMessage([this.#id, this.#rank]);
      review();
      return ANNOUNCE_MS;
    });
    document.addEventListener("visibilitychange", announce, { signal: this.#closing.signal });
    this.#channel = new BroadcastChannel(`meshwork ${session.options.url}`);
    this.#channel.onmessage = ({ data: [id, rank] }) => {
      if (!this.#others.has(id)) announce();
      this.#others.set(id, { rank, heardAtMs: performance.now() });
      review();
    };
  }

  get #rank(): number {
    return this.#id + (this.isUrgent ? 0 : 1);
  }

  get mode(): "stream" | "poll" | "hidden" {
    if (globalThis.document?.hidden) return "hidden";
    return [...this.#others.values()].filter(({ rank }) => rank < this.#rank).length < MAX_STREAMS ? "stream" : "poll";
  }

  /** The pause between two polls grows with the number of tabs, so that the polls together leave a connection free. */
  get pollPauseMs(): number {
    return this.#others.size * 500;
  }

  close(): void {
    this.#closing.abort();
    this.#channel?.close();
  }
}
