/**
 * Follows the console's event log for `mesh events --follow`, even across restarts of the console. Each event is
 * delivered once, in order.
 *
 * The console streams updates, and each update holds at most the newest 100 events. If events are missing between two
 * updates, this module fetches them separately. If the console no longer stores them, this module reports how many were
 * missed. After a restart, the console has a new `run` id and numbers its events from 1 again.
 */

import { MeshError } from "@meshwork/base";
import type { EventView } from "@meshwork/console/api-types";
import { streamEvents } from "@meshwork/console/client";
import type { ConsoleClient } from "../../console-client/console-client.js";
import { ReportedError } from "../../terminal/failure.js";

/** The largest `limit` that every version of the console accepts. */
const MAX_EVENTS = 1_000;
/** A stream that is silent for this long counts as broken. The console sends a ping every 2 s. */
const SILENT_MS = 10_000;

export interface FollowerOptions {
  /** Selects the past events that `onEvent` receives before any new events. */
  readonly past: EventQuery;
  readonly onEvent: (event: EventView) => void;
  /** Receives status messages for the user, for example that the console has restarted. */
  readonly onNote: (note: string) => void;
}

export interface EventQuery {
  /** Selects only this many of the newest events. */
  readonly limit: number;
  readonly maxAgeMs?: number | undefined;
  readonly mesh?: string | undefined;
  readonly node?: string | undefined;
}

export class EventFollower {
  readonly #options: FollowerOptions;
  #run: string | undefined;
  /** The id of the last event that was delivered to `onEvent`. Ids start again from 1 when the console restarts. */
  #lastId = 0;

  constructor(options: FollowerOptions) {
    this.#options = options;
  }

  /** Runs until the stream ends or `signal` aborts. Throws if the console cannot be reached or the connection breaks. */
  async follow(client: ConsoleClient, signal: AbortSignal, onConnected: () => void): Promise<void> {
    const body = await client.stream("/api/stream?only=events", signal);
    try {
      for await (const { id, data } of streamEvents(body, SILENT_MS)) {
        onConnected();
        // The part of `id` before the dash identifies the current run of the console, and changes when the console
        // restarts. `events` is missing if the message is only a ping.
        const [run = ""] = id.split("-");
        const { events = [] } = JSON.parse(data) as { readonly events?: readonly EventView[] };
        await this.#handleMessage(client, run, [...events].reverse());
      }
    } catch (error) {
      if (error instanceof MeshError || error instanceof ReportedError) throw error;
      throw new MeshError("MESH_E_NO_CONSOLE", `${client.url}: ${(error as Error).message}`, { cause: error });
    }
  }

  async #handleMessage(client: ConsoleClient, run: string, events: readonly EventView[]): Promise<void> {
    if (this.#run === undefined) await this.#passOnPast(client, events.at(-1)?.id ?? 0);
    else if (this.#run !== run) {
      this.#lastId = 0;
      this.#options.onNote("the console restarted; its event list starts again with the nodes that it found");
    }
    this.#run = run;
    const unseen = events.filter(({ id }) => id > this.#lastId);
    const next = unseen[0];
    if (next !== undefined && next.id > this.#lastId + 1) await this.#passOnMissing(client, next.id);
    for (const event of unseen) this.#passOn(event);
  }

  /**
   * Delivers the stored events that match the query `past` to `onEvent`. All other stored events are marked as seen, so
   * that they are not delivered later as new events.
   */
  async #passOnPast(client: ConsoleClient, newestId: number): Promise<void> {
    for (const event of await fetchEvents(client, this.#options.past, this.#options.onNote)) this.#passOn(event);
    this.#lastId = Math.max(this.#lastId, newestId);
  }

  async #passOnMissing(client: ConsoleClient, nextId: number): Promise<void> {
    const stored = await fetchEvents(client, { limit: MAX_EVENTS });
    const missing = stored.filter(({ id }) => id > this.#lastId && id < nextId);
    const missed = nextId - 1 - this.#lastId - missing.length;
    if (missed > 0) this.#options.onNote(`${missed} events are missing: the console no longer stores them`);
    for (const event of missing) this.#passOn(event);
  }

  #passOn(event: EventView): void {
    this.#lastId = event.id;
    this.#options.onEvent(event);
  }
}

/**
 * Fetches events from the console, and returns them with the oldest first. A limit above `MAX_EVENTS` asks for as many
 * events as the console gives, so `onNote` is told if the answer reaches the console's limit.
 */
export async function fetchEvents(
  client: ConsoleClient,
  query: EventQuery,
  onNote?: (note: string) => void,
): Promise<readonly EventView[]> {
  let { limit } = query;
  const answer = client.call("GET /api/events", { query }).catch((error: unknown) => {
    if (limit <= MAX_EVENTS || (error as { code?: unknown }).code !== "MESH_E_INVALID_INPUT") throw error;
    limit = MAX_EVENTS;
    return client.call("GET /api/events", { query: { ...query, limit } });
  });
  const { events } = await answer;
  if (query.limit > MAX_EVENTS && events.length >= limit)
    onNote?.(`only the newest ${limit} events are shown; to see older ones, select fewer with --about or --mesh`);
  return events.reverse();
}
