/** Asks other nodes for their status of a topic, such as its size and position. */

import { forEachLimited } from "@meshwork/base";
import { type Position, positionFromText } from "@meshwork/log";
import {
  type ArchiveFigures,
  type DirectoryEntry,
  encodeTopicStatusRequest,
  type GroupFigures,
  isKafkaName,
  type KeeperTrouble,
  type ScrubFigures,
  type SessionFigures,
  TOPIC_OPERATIONS,
  type TopicStatus,
} from "@meshwork/protocol";
import type { Content } from "../../api/types.js";

const ANSWER_MS = 5_000;
/** This many members are asked at the same time. */
const PARALLEL = 16;

export interface Requester {
  request(id: string, operation: string, body: Uint8Array, options: { readonly timeoutMs: number }): Promise<Content>;
}

const isSize = (value: unknown): boolean => typeof value === "number" && value >= 0;

function isArchive(archive: Partial<ArchiveFigures> | null): boolean {
  const { url, objects, bytes, waiting, damagedObjects, error = "", failingMs = 0 } = archive ?? {};
  return (
    typeof url === "string" &&
    typeof error === "string" &&
    [objects, bytes, waiting, damagedObjects, failingMs].every(isSize)
  );
}

function isScrub(scrub: Partial<ScrubFigures> | null): boolean {
  const { found, missingPasses, logs, objects } = scrub ?? {};
  const isProgress = (each: ScrubFigures["logs"]) =>
    each === undefined || [each?.ageMs, each?.share ?? 0].every(isSize);
  return isSize(found) && isSize(missingPasses) && isProgress(logs) && isProgress(objects);
}

function isKafkaGroup(kafka: Partial<GroupFigures["kafka"]> | null): boolean {
  const { group, topic, node } = kafka ?? {};
  return typeof group === "string" && typeof node === "string" && typeof topic === "string" && isKafkaName(topic);
}

const isText = (value: unknown): boolean => typeof value === "string";

function isSession(session: Partial<SessionFigures> | null): boolean {
  const { id, user = "", behind, unconfirmed, awayMs = 0 } = session ?? {};
  return [id, user].every(isText) && [behind, unconfirmed, awayMs].every(isSize);
}

/** Validates each field of a status reply, because a member can send arbitrary data. */
function isStatus(status: Partial<TopicStatus> | null): boolean {
  const { bytes, waiting, position, missing = 0, troubles = [], groups = [], compression, archive } = status ?? {};
  return (
    isSize(bytes) &&
    (status?.scrub === undefined || isScrub(status.scrub)) &&
    isSize(waiting) &&
    isSize(missing) &&
    (archive === undefined || isArchive(archive)) &&
    (compression === undefined || (isSize(compression?.plainBytes) && isSize(compression.framedBytes))) &&
    typeof position === "string" &&
    Array.isArray(groups) &&
    groups.every((group: Partial<GroupFigures> | null) => {
      const { name, done, running, waiting, failed, members, idleMs, oldestMs = 0 } = group ?? {};
      if (group?.kafka !== undefined && !isKafkaGroup(group.kafka)) return false;
      const { filter = "", sink, derive, lost = 0, maybeLost = 0 } = group ?? {};
      const texts = [filter, ...(sink ? [sink.target, sink.node] : []), ...(derive ? [derive.to, derive.node] : [])];
      if (!texts.every(isText) || ![lost, maybeLost].every(isSize)) return false;
      return typeof name === "string" && [done, running, waiting, failed, members, idleMs, oldestMs].every(isSize);
    }) &&
    (status?.sessions === undefined || (Array.isArray(status.sessions) && status.sessions.every(isSession))) &&
    Array.isArray(troubles) &&
    troubles.every((trouble: Partial<KeeperTrouble> | null) => {
      const { keeper, lacks = 0, error = "", retryMs } = trouble ?? {};
      return typeof keeper === "string" && isSize(lacks) && typeof error === "string" && isSize(retryMs);
    })
  );
}

/**
 * Asks each member for its status of the topic. Returns the answers, and the names of the members that gave no valid
 * answer. Both lists are sorted by member name.
 */
export async function askForStatus(node: Requester, members: readonly DirectoryEntry[], topic: string) {
  const body = encodeTopicStatusRequest({ topic });
  const answers: { readonly name: string; readonly status: TopicStatus; readonly position: Position }[] = [];
  const silent: string[] = [];
  await forEachLimited(PARALLEL, members, async ({ id, name }) => {
    try {
      const reply = await node.request(id, TOPIC_OPERATIONS.status, body, { timeoutMs: ANSWER_MS });
      const status = reply.json<TopicStatus>();
      if (!isStatus(status)) throw new TypeError("the answer has an unexpected format");
      answers.push({ name, status, position: positionFromText(status.position) });
    } catch {
      // Count the member as silent. It has not answered, has sent an invalid answer, or runs an old version of meshwork
      // that cannot store events.
      silent.push(name);
    }
  });
  answers.sort((one, other) => (one.name < other.name ? -1 : 1));
  return { answers, silent: silent.sort() };
}
