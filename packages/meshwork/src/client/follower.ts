import type { FollowedEvent } from "./api.js";
import { checked, type Schema } from "./schema.js";
import type { Session } from "./session.js";
import type { Watcher } from "./watch.js";

interface Wanted {
  readonly topic: string;
  readonly key: string | undefined;
  readonly from: "disk" | undefined;
  readonly schema: Schema | undefined;
  readonly sinceMs: number;
  readonly listener: (value: unknown, event: FollowedEvent) => unknown;
}

/** Returns a watcher that passes each event of a topic to the listener once, across broken streams. */
export function follower(session: Session, { topic, key, from, schema, sinceMs, listener }: Wanted): Watcher {
  const startedAtMs = performance.now();
  let after: string | undefined;
  /** Only the last event of a batch may have a position. These events have come since, on the running stream. */
  let uncovered: string[] = [];
  /** The next stream repeats these events, in any order. An id is removed when a position covers its event. */
  const shown = new Set<string>();
  return {
    begin() {
      uncovered = [];
      const since = `${Math.ceil(sinceMs + performance.now() - startedAtMs)}ms`;
      return { topic, key, from, after, ...(Number.isFinite(sinceMs) && { since }) };
    },
    async take({ event, position }) {
      if (event !== undefined) {
        const { id, text = "", time, at = time } = event;
        if (!shown.has(id))
          await session.guard(async () => {
            const value = await checked(schema, `the event ${id} of ${topic}`, () => JSON.parse(text));
            // The stream does not wait for the listener, which may itself wait for a table.
            void session.guard(() => listener(value, { id, key: event.key ?? undefined, atMs: at }));
          });
        shown.add(id);
        uncovered.push(id);
      }
      if (position === undefined) return;
      after = position;
      for (const id of uncovered.splice(0)) shown.delete(id);
    },
  };
}
