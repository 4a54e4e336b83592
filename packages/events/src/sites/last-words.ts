/** Builds the message in which a stopping node tells a keeper of the roster where its logs end. */

import { attempt } from "@meshwork/base";
import { positionToText } from "@meshwork/log";
import { nameOf } from "../topic-keys.js";
import { emptyEndOf, writtenBy } from "../topics/status.js";
import type { Replica } from "../topics/storage/replica.js";
import type { Topics } from "../topics/topics.js";
import { isOfPrograms } from "./holdings.js";
import { type LastEnd, type LastWords, MAX_LAST_END_CHARS, MAX_TOPICS } from "./rounds.js";

/** The devices of more topics might not fit into the request. */
const MAX_WITH_DEVICES = 10;

/**
 * Builds the message that says where this node's logs end. `replicas` are this node's copies of the topics that it had
 * open when it closed.
 */
export async function lastWordsOf(topics: Topics, mesh: string, replicas: readonly Replica[]): Promise<LastWords> {
  const { host, folders } = topics;
  const nowMs = Math.floor(host.clock.wallMs());
  const written = replicas.filter(
    (replica) => isOfPrograms(mesh, replica.key) && writtenBy(replica.log, host.self.id).writerCount > 0,
  );
  const ends = written
    .filter(({ log }) => log.isEndKnown)
    .map(
      ({ key, log, stamps }) => [nameOf(key), positionToText(writtenBy(log, host.self.id)), stamps?.undated] as const,
    )
    .filter(([, end, undated = ""]) => end.length + undated.length <= MAX_LAST_END_CHARS)
    .slice(0, MAX_TOPICS);
  const opened = new Set(replicas.filter(({ log }) => log.isEndKnown).map(({ key }) => key));
  const stored = await folders.keys().catch(() => undefined);
  const hasUnopened = stored?.some((key) => isOfPrograms(mesh, key) && !opened.has(key)) ?? true;
  const words = { nowMs, ends, isAll: ends.length === written.length && !hasUnopened };
  if (mesh !== host.self.mesh) return words;
  // A node that cannot read its list of clients promises nothing.
  return attempt(() => withDevices(topics, words)) ?? { nowMs, ends: [], isAll: false };
}

function withDevices({ devices, host: { self } }: Topics, words: LastWords): LastWords {
  const declared = new Set([...devices.declared.values()].flat());
  if (declared.size === 0) return words;
  const ends = [...declared].slice(0, MAX_WITH_DEVICES).flatMap((topic): LastEnd[] => {
    const [, end, undated] = words.ends.find(([name]) => name === topic) ?? [];
    if (end === undefined && !words.isAll) return [];
    return [[topic, end ?? emptyEndOf(self.id), undated, devices.marksOf(`${self.mesh}/${topic}`)]];
  });
  return {
    ...{ nowMs: words.nowMs, ends: words.ends.filter(([topic]) => !declared.has(topic)), isAll: false },
    withDevices: { ends, isAll: words.isAll && ends.length === declared.size },
  };
}
