/**
 * A browser whose stream breaks connects again with its first address, and with the last `id` that it has got. With
 * `?last=0` or `?since=1m`, that address means a later point by then. So such a stream begins with an `id`.
 */

import { positionToText } from "@meshwork/log";
import type { MeshNode, ReadTopicOptions } from "@meshwork/node";
import { eventsOf } from "@meshwork/node/parts";
import type { Share } from "@meshwork/protocol";
import { keptSoFar } from "./kept-so-far.js";

const SINCE = /^since:(\d{1,15})$/;

type Beginning = { readonly after?: string; readonly since?: number };

/** An id is a position, or `since:` and a Unix time in ms. */
export function beginningOf(id: string): Beginning {
  const [, sinceMs] = SINCE.exec(id) ?? [];
  return sinceMs === undefined ? { after: id } : { since: Number(sinceMs) };
}

/** Resolves with undefined if the stream begins with events at once, or if its address always means the same. */
export async function firstIdOf(
  node: MeshNode,
  topic: string,
  options: ReadTopicOptions,
  share: Share,
): Promise<string | undefined> {
  const { mesh = node.mesh, last, since } = options;
  if (last === undefined) return since === undefined ? undefined : `since:${since}`;
  const nowMs = Date.now();
  const events = eventsOf(node);
  const kept = await keptSoFar(node, mesh, topic, share).catch(() => undefined);
  if (kept === undefined) return last === 0 ? `since:${nowMs}` : undefined;
  kept.merge(await events.topic(topic, mesh).position(share));
  const hasEvents = async () => {
    for await (const _ of events.read(topic, { ...options, last: 1, live: false, looks: true }, { share })) return true;
    return false;
  };
  if (last > 0 && (await hasEvents().catch(() => true))) return undefined;
  return positionToText(kept) || "since:0";
}
