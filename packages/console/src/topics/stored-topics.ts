/**
 * Finds out which events are stored in a node's data directory, without changing the directory. The node does not have
 * to be running.
 */
import { readdir } from "node:fs/promises";
import { basename, dirname, join, sep } from "node:path";
import { type Disk, encodePosition, Log, NodeDisk, Position } from "@meshwork/log";
import type { MeshNode } from "@meshwork/node";
import { channelOf } from "@meshwork/node/parts";
import { encodeTopicRead, keepsTopic, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { readHas } from "@meshwork/replicator";

export interface StoredTopic {
  /** The mesh whose nodes keep the topic. */
  readonly mesh: string;
  readonly topic: string;
  readonly events: Position;
}

export async function storedTopics(dataDir: string): Promise<StoredTopic[]> {
  const root = join(dataDir, "topics");
  const files = await readdir(root, { recursive: true }).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return [];
    throw error;
  });
  const directories = new Set(files.filter((file) => /^\d+\.log$/.test(basename(file))).map(dirname));
  const topics: StoredTopic[] = [];
  for (const directory of [...directories].sort()) {
    const [mesh = "", ...topic] = directory.split(sep);
    topics.push({ mesh, topic: topic.join("/"), events: await eventsIn(join(root, directory)) });
  }
  return topics;
}

export const countOf = (topics: readonly StoredTopic[]): number =>
  topics.reduce((sum, { events }) => sum + events.count, 0);

async function eventsIn(directory: string): Promise<Position> {
  const log = await Log.open({ disk: readOnly(new NodeDisk(directory)), topic: "", id: "", sign: unable });
  try {
    const events = new Position();
    // `log.read` adds each event that it reads to the position `events`.
    for await (const _ of log.read(events));
    return events;
  } finally {
    await log.close();
  }
}

/** Wraps a disk so that nothing is written to it. A log would otherwise repair its files when it opens them. */
function readOnly(disk: Disk): Disk {
  return {
    list: () => disk.list(),
    open: async (name) => {
      const file = await disk.open(name);
      return {
        size: () => file.size(),
        modifiedMs: () => file.modifiedMs(),
        read: (from, length, into) => file.read(from, length, into),
        close: () => file.close(),
        truncate: async () => {},
        write: async () => unable(),
      };
    },
    remove: async () => {},
    create: async () => unable(),
  };
}

const unable = () => {
  throw new Error("this log is only read");
};

const MAX_ASKED = 10;
const TIMEOUT_MS = 5_000;

/**
 * Returns the names of the keepers that have a copy of all the given events. `owner` is the id of the node in whose
 * data directory the events were found. That node is not asked. Keepers that do not answer in time are left out.
 */
export async function keepersWith(
  node: MeshNode,
  { mesh, topic, events }: StoredTopic,
  owner: string,
): Promise<string[]> {
  const keepers = node.directory
    .entries({ mesh })
    .filter(({ id, record }) => id !== owner && keepsTopic(record.keeps, topic))
    .slice(0, MAX_ASKED);
  const complete = keepers.map(async ({ id, name }) =>
    (await hasAll(node, id, topic, events).catch(() => false)) ? [name] : [],
  );
  return (await Promise.all(complete)).flat().sort();
}

async function hasAll(node: MeshNode, keeper: string, topic: string, events: Position): Promise<boolean> {
  const after = encodePosition(events, Number.POSITIVE_INFINITY);
  const body = encodeTopicRead({ topic, after, live: false, isKeeper: true });
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const stream = await node.openStream(keeper, TOPIC_OPERATIONS.read, { body, signal });
  try {
    return (await readHas(channelOf(stream), events.incarnations)).held.contains(events);
  } finally {
    stream.destroy();
  }
}
