/**
 * Asks a writer where its log ends now, so that the keeper can derive a watermark from the answer. The request uses the
 * operation `mesh.topic.status`. A single byte in the request's field `starts` tells the writer to answer with its
 * log's end and its clock's time. A writer that runs an earlier version ignores that byte. It answers with a position
 * that lists all events it has of the topic, and with no time.
 */

import { attempt, MeshError } from "@meshwork/base";
import { gateOf, Position, positionToText, writerOf } from "@meshwork/log";
import { encodeTopicStatusRequest, TOPIC_OPERATIONS } from "@meshwork/protocol";
import type { DeviceMarks } from "../topics/devices.js";
import { LOG_END } from "../topics/losses/messages.js";
import { ownLogEnd } from "../topics/status.js";
import type { Topics } from "../topics/topics.js";
import { devicesIn, fieldsIn, isTime, MAX_END_CHARS, undatedIn } from "./records.js";

/**
 * When a keeper asks where a writer's log ends, a writer that runs an earlier version does not report its clock's time.
 * Its watermark is then the time of the request minus this margin. The margin is needed because the answer omits events
 * that already have a timestamp but are still being written. The watermark must lie before those timestamps.
 */
const RUNNING_WRITE_MS = 1_000;

export interface LogEnd {
  /** When the keeper sent the request, by the keeper's clock. */
  readonly askedMs: number;
  /** All events that the writer has appended before this time are in `end`. */
  readonly untilMs: number;
  readonly end: Position;
  /** Like `Watermark.undated`. */
  readonly undated?: string | undefined;
  readonly devices?: DeviceMarks | undefined;
}

/**
 * Decodes the position at which a writer's log ends. A node limits the size of the positions that it accepts, and the
 * limit normally grows with what the node stores of the topic. But the keeper of the roster may not store the writer's
 * topic, so this function uses the size limit for an empty topic.
 */
export const endIn = (text: string): Position => gateOf({ seen: new Position(), deleted: new Position() }).admit(text);

/** Joins two reports of undated events, because a writer that was restored from a backup has forgotten some. */
export function allUndated(latest: string | undefined, earlier: string | undefined): string | undefined {
  if (latest === undefined || earlier === undefined || latest === earlier) return latest ?? earlier;
  const joined = attempt(() => {
    const all = endIn(latest);
    all.merge(endIn(earlier));
    return positionToText(all);
  });
  return undatedIn(joined) ?? latest;
}

/**
 * Asks a writer, which may be this node, where its log ends. The watermark uses the earlier of the writer's and the
 * keeper's time, so that a fast clock cannot make a topic complete too early.
 */
export async function askLogEnd(topics: Topics, id: string, topic: string): Promise<LogEnd> {
  const { clock, network, self } = topics.host;
  const askedMs = Math.floor(clock.wallMs());
  const body = encodeTopicStatusRequest({ topic, logEnd: LOG_END.plain });
  const {
    nowMs = askedMs - RUNNING_WRITE_MS,
    position,
    undated,
    devices,
  } = id === self.id
    ? await ownLogEnd(topics, topics.realms.keyOf(topic))
    : (fieldsIn(await network.request(id, TOPIC_OPERATIONS.status, body)) ?? {});
  if (typeof position !== "string" || !isTime(nowMs)) throw new MeshError("MESH_E_PROTOCOL", "not the end of a log");
  const end = endIn(position).onlyWriter(writerOf(id));
  if (positionToText(end).length > MAX_END_CHARS)
    throw new MeshError("MESH_E_PROTOCOL", "the end of a log is too long");
  return {
    askedMs,
    untilMs: Math.min(askedMs, nowMs),
    end,
    undated: undatedIn(undated),
    devices: devicesIn(devices, askedMs),
  };
}
