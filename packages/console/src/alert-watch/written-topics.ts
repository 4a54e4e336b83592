/**
 * Finds the topics that get events from sites that are online. Such a topic depends on its keepers now, whereas a topic
 * whose writers are all offline does not.
 */
import { patternOf } from "@meshwork/protocol";
import type { NodeRow } from "../live/node-row.js";
import type { ConsoleModel } from "../model/model.js";
import { currentOf } from "../status/node-status.js";

/**
 * Returns a function that says whether a site that is online writes `mesh/topic`. `rows` are the live nodes. The search
 * runs at the first call, because only the outage of a shop needs it.
 */
export function writtenTopics(model: ConsoleModel, rows: readonly NodeRow[], nowMs: number): (key: string) => boolean {
  let written: ReadonlySet<string> | undefined;
  return (key) => {
    written ??= new Set([...keysOf(model, rows, nowMs)].flatMap((each) => [each, patternOf(each)]));
    return written.has(key);
  };
}

/** A site writes a topic if a keeper has its events, if it has events for a keeper, or if it is a declared writer. */
function* keysOf({ rosters, outages }: ConsoleModel, rows: readonly NodeRow[], nowMs: number): Generator<string> {
  for (const { id, mesh, status } of rows)
    for (const { topic, lastWriters = [], waiting } of currentOf(status.answer, nowMs) ?? [])
      if (lastWriters.some((writer) => outages.isOnline(writer)) || (waiting > 0 && outages.isOnline(id!)))
        yield `${mesh}/${topic}`;
  for (const { mesh, sites } of rosters.copies)
    for (const { id, writes } of sites)
      if (writes.length > 0 && outages.isOnline(id)) yield* writes.map((topic) => `${mesh}/${topic}`);
}
