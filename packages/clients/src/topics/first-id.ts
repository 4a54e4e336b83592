/**
 * Computes the first `id` of a stream of server-sent events. A browser reconnects with its original URL and the last
 * `id` that it has received. Without an `id`, a relative start such as `?last=0` or `?since=1m` would be evaluated
 * again, and the browser would miss events. A stream with a relative start therefore begins with an `id` that records
 * the absolute starting point.
 */

import type { Share } from "@meshwork/base";
import type { ReadEvent } from "@meshwork/events";
import { Position, positionToText } from "@meshwork/log";
import type { ReadTopicOptions, TopicEvent } from "@meshwork/node";
import type { HttpHost } from "../host.js";
import { keptSoFar } from "./kept-so-far.js";

const SINCE = /^since:(\d{1,15})(?::(.+))?$/;

type Beginning = { readonly after?: string; readonly since?: number };

/**
 * Converts the `id` of a server-sent event to the starting point of a read. The id is either a position or `since:<Unix
 * time in ms>`, which a colon and a position may follow.
 */
export function beginningOf(id: string): Beginning {
  const [, sinceMs, after] = SINCE.exec(id) ?? [];
  return sinceMs === undefined ? { after: id } : { since: Number(sinceMs), ...(after && { after }) };
}

/**
 * Returns a function that gives the id with which a stream resumes after an event. Call this when the stream begins. If
 * no keeper has chosen the stream's beginning yet, the position alone would return the history of all other writers.
 */
export function idsOf({ clock }: HttpHost, sinceMs: number | undefined): (event: TopicEvent) => string {
  const startMs = Math.floor(clock.wallMs());
  return (event) =>
    (event as ReadEvent).isEarly
      ? `since:${sinceMs ?? Math.min(startMs, event.time)}:${event.position}`
      : event.position;
}

/**
 * Resolves with an `id` to send at the start of a stream of server-sent events, so that a browser that reconnects
 * resumes from the same point. Resolves with undefined if no such id is needed. That is the case if events, which have
 * their own ids, follow at once, or if the request uses neither `last` nor `since`.
 */
export async function firstIdOf(
  host: HttpHost,
  topic: string,
  options: ReadTopicOptions,
  share: Share,
): Promise<string | undefined> {
  const { mesh = host.self.mesh, last, since } = options;
  if (last === undefined) return since === undefined ? undefined : `since:${since}`;
  const nowMs = host.clock.wallMs();
  const { events } = host;
  const kept =
    options.from === "disk" ? new Position() : await keptSoFar(host, mesh, topic, share).catch(() => undefined);
  if (kept === undefined) return last === 0 ? `since:${nowMs}` : undefined;
  kept.merge(await events.topic(topic, mesh).position(share));
  const hasEvents = async () => {
    for await (const _ of events.read(topic, { ...options, last: 1, live: false, looks: true }, { share })) return true;
    return false;
  };
  if (last > 0 && (await hasEvents().catch(() => true))) return undefined;
  return positionToText(kept) || "since:0";
}
