/** Implements `node.read`, by turning the caller's options into a query on the topic. */

import { MeshError, type Share } from "@meshwork/base";
import type { Position, ReadOffset } from "@meshwork/log";
import { DESPITE_LOSS } from "@meshwork/protocol";
import type { ReadTopicOptions } from "../api/types.js";
import type { EventsHost } from "../host.js";
import { BatchIterator } from "../topics/reading/batch-iterator.js";
import type { ReadQuery, Tracking } from "../topics/reading/query.js";
import type { ReadEvent } from "../topics/reading/read-event.js";
import type { Topics } from "../topics/topics.js";
import { badOption, checkedFilter, checkedTimeout, positionAfter, reportUnknown } from "../values/arguments.js";
import { checkedSignal } from "../values/user-values.js";

const OPTIONS = [
  "mesh",
  "after",
  "last",
  "since",
  "until",
  "by",
  "live",
  "from",
  "looks",
  "key",
  "timeoutMs",
  "signal",
];

/**
 * An internal option that makes `read` return expired events too. `mesh` commands set it when they need the position of
 * an event that may have expired.
 */
export const INCLUDE_EXPIRED: unique symbol = Symbol.for("meshwork.includeExpired");

/** Describes a client, such as an HTTP client, on whose behalf the node reads. */
export interface ReadClient extends Tracking {
  /**
   * The read records its current log file and byte offset in this object. The client passes the same object each time
   * that it resumes, so that the read continues there without a search.
   */
  readonly offset?: ReadOffset | undefined;
  /** The read's memory and CPU time are charged to this share. */
  readonly share?: Share | undefined;
  /**
   * The client's position, which the caller has already validated. The read starts after this position. This field
   * overrides the option `after` of `node.read`.
   */
  readonly after?: Position | undefined;
}

/**
 * Starts a read. If an argument is invalid, this function does not throw. Instead, the iterator's first `next` rejects.
 * A program can thus catch all errors of a read with one `try` around its `for await` loop.
 */
export function readTopic(
  topics: Topics,
  name: string,
  options: ReadTopicOptions,
  { offset, share, after, ...tracking }: ReadClient = {},
): BatchIterator<ReadEvent> {
  try {
    const { key } = topics.get(name, options.mesh);
    const query = checkedQuery(topics.host, options);
    return topics.readings.events(key, {
      ...query,
      ...(after && { after }),
      offset,
      share,
      tracking: options.looks ? undefined : tracking,
    });
  } catch (error) {
    return new BatchIterator(failing(error));
  }
}

async function* failing(error: unknown): AsyncGenerator<never> {
  yield await Promise.reject(error);
}

export function checkedQuery(host: EventsHost, options: ReadTopicOptions): ReadQuery {
  // Accept null, which a program gets from its database before it has stored a position.
  const after = positionAfter(options.after ?? undefined);
  reportUnknown(host, "read", options, OPTIONS);
  const { last, since, until, by, from, live = until === undefined && by !== "at" } = options;
  if (by !== undefined && by !== "time" && by !== "at") throw badOption("by", by, '"time" or "at"');
  if (by === "at" && (live || last !== undefined))
    throw new MeshError("MESH_E_BAD_OPTION", 'by: "at" does not go with live: true or last');
  if (from !== undefined && from !== "disk") throw badOption("from", from, '"disk"');
  if (last !== undefined && !(Number.isSafeInteger(last) && last >= 0)) throw badOption("last", last, "a whole number");
  const [sinceMs, untilMs] = [checkedTime("since", since, Math.ceil), checkedTime("until", until, Math.floor)];
  // A live read could never end, because a writer that is offline may still deliver events from before `until`.
  if (until !== undefined && (live || last !== undefined))
    throw new MeshError("MESH_E_BAD_OPTION", "until does not go with live: true or last");
  const signal = checkedSignal(options.signal);
  const timeoutMs = checkedTimeout(options.timeoutMs);
  const includeExpired = INCLUDE_EXPIRED in options;
  const [key, failsOnLoss] = [checkedFilter(options.key), !(DESPITE_LOSS in options)];
  return { after, last, sinceMs, untilMs, by, from, live, signal, timeoutMs, includeExpired, key, failsOnLoss };
}

function checkedTime(name: string, time: ReadTopicOptions["since"], round: (ms: number) => number): number | undefined {
  const ms = time === undefined ? undefined : round(Number(time));
  if (ms === undefined || (Number.isSafeInteger(ms) && ms >= 0)) return ms;
  throw badOption(name, time, "a date, or Unix time in ms");
}
