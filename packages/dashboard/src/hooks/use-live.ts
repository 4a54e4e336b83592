/**
 * Defines the session, a React context that main.tsx provides to all components. It holds the data that the console
 * streams, the API client, and where each node is drawn on the map of the mesh.
 */
import type { Delta, Snapshot } from "@meshwork/console/api-types";
import { createContext, useContext, useSyncExternalStore } from "react";
import type { CellAllocator } from "../layout/cell-allocator.js";
import type { SlotAllocator } from "../layout/slot-allocator.js";
import type { ApiClient } from "../state/api-client.js";
import { connectionState } from "../state/connection.js";
import type { LiveData } from "../state/live-state.js";
import type { StreamStore, StreamStoreOptions, StreamView } from "../state/stream-store.js";

export interface ConsoleSession {
  readonly live: StreamStore<LiveData, Snapshot, Delta>;
  readonly api: ApiClient;
  readonly slots: SlotAllocator;
  readonly cells: CellAllocator;
  /**
   * The options with which a part of the page can open its own stream of updates from the console, in addition to the
   * page's main stream.
   */
  readonly stream: StreamStoreOptions;
  /** Makes all tabs of this browser forget the token. */
  readonly logOut: () => void;
}

export const SessionContext = createContext<ConsoleSession | null>(null);

export function useSession(): ConsoleSession {
  const session = useContext(SessionContext);
  if (session === null) throw new Error("no session above this component");
  return session;
}

export function useLive(): StreamView<LiveData> {
  const { live } = useSession();
  return useSyncExternalStore(live.subscribe, live.view);
}

/** The page's monotonic time, updated once a second. All ages are computed from it. */
export function useNow(): number {
  return useSyncExternalStore(ticker.subscribe, ticker.now);
}

/**
 * Returns the live data from the console's main event stream, the state of that stream's connection, and the page's
 * monotonic time.
 */
export function useConnection() {
  const view = useLive();
  const nowMs = useNow();
  return { ...view, nowMs, state: connectionState(view.phase, view.lastEventAtMs, nowMs) };
}

/**
 * The page's monotonic clock. It notifies subscribers once a second, so that displayed ages keep growing even if the
 * console sends no update.
 */
const TICK_MS = 1_000;

class Ticker {
  readonly #listeners = new Set<() => void>();
  #timer: ReturnType<typeof setInterval> | undefined;
  #nowMs = performance.now();

  readonly now = (): number => this.#nowMs;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    this.#nowMs = performance.now();
    this.#timer ??= setInterval(() => this.#tick(), TICK_MS);
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0) return;
      clearInterval(this.#timer);
      this.#timer = undefined;
    };
  };

  #tick(): void {
    this.#nowMs = performance.now();
    for (const listener of [...this.#listeners]) listener();
  }
}

export const ticker = new Ticker();
