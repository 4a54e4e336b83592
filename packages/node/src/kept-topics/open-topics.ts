/**
 * The topics that a node uses. Those without events leave no trace on its disk, and are gone with their last reader and writer.
 *
 * Owner: KeptTopics, which ends it with `close`. Bounds: 1,000 topics of meshes in which the node takes part, as many of linked ones, and open streams.
 */
import { statfsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { Log, type LogOptions, makeDirectory, NodeDisk } from "@meshwork/log";
import { allSettled, isTopicName, MeshError } from "@meshwork/protocol";
import type { KeepLimits } from "../api/kept-topic-types.js";
import { diskFiguresOf } from "../stats/disk-figures.js";
import { textOf } from "../values/user-values.js";
import type { KeptTopic } from "./kept-topic.js";
import { checkOwner, realmOf, type TopicRealms, tenantOf } from "./topic-realms.js";

const MAX_TOPICS = 1_000;

export interface OpenTopicsOptions {
  readonly logs: TopicLogs;
  readonly create: (key: string) => Promise<KeptTopic>;
  /** Of the topic's name, as signatures name it now. */
  readonly signedNameOf: (key: string) => string;
}

export class OpenTopics {
  readonly #options: OpenTopicsOptions;
  readonly #topics = new Map<string, Promise<KeptTopic>>();
  /** Those whose logs are open. */
  readonly #opened = new Map<string, KeptTopic>();
  /** Those with a directory, or that will have one when the promise resolves. */
  readonly #stored = new Map<string, Promise<void>>();
  /** Those that have one. */
  readonly #prepared = new Set<string>();
  readonly #users = new Map<string, number>();
  #isClosed = false;

  constructor(options: OpenTopicsOptions) {
    this.#options = options;
  }

  get opened(): readonly KeptTopic[] {
    return [...this.#opened.values()];
  }

  /** The same as `open`, for programs that append very many events. Undefined for topics of linked meshes, and if there is something to wait for. */
  ready(key: string): KeptTopic | undefined {
    const topic = this.#prepared.has(key) ? this.#opened.get(key) : undefined;
    // Only topics of linked meshes have other names in signatures, which can change.
    return topic?.log.topic === key ? topic : undefined;
  }

  /** For a topic that has events here, or will get some. */
  async open(key: string): Promise<KeptTopic> {
    // All wait alike, so that the first events of a topic stay in order.
    await (this.#stored.get(key) ?? this.#prepare(key));
    const topic = await this.#get(key);
    if (topic.log.topic === this.#options.signedNameOf(key)) return topic;
    // The link is with another mesh by now. Its events need a directory of their own.
    await this.#options.logs.prepare(key);
    await this.#close(key);
    return this.#get(key);
  }

  #prepare(key: string): Promise<void> {
    const isOfGuests = tenantOf(key) !== undefined;
    const others = [...this.#stored.keys()].filter((other) => (tenantOf(other) !== undefined) === isOfGuests);
    if (others.length >= MAX_TOPICS)
      return Promise.reject(new MeshError("MESH_E_OVERLOADED", `a node stores the events of ${MAX_TOPICS} topics`));
    const prepared = this.#options.logs.prepare(key);
    this.#stored.set(key, prepared);
    prepared.then(
      () => this.#prepared.add(key),
      () => this.#stored.delete(key),
    );
    return prepared;
  }

  /** Undefined if this node has no events of the topic. */
  async existing(key: string): Promise<KeptTopic | undefined> {
    return (await this.#options.logs.has(key)) ? this.open(key) : this.#topics.get(key);
  }

  /** For readers and writers. Returns what ends the use, too. */
  async use(key: string): Promise<{ readonly topic: KeptTopic; readonly end: () => void }> {
    this.#users.set(key, (this.#users.get(key) ?? 0) + 1);
    const end = () => {
      const left = this.#users.get(key)! - 1;
      if (left > 0) this.#users.set(key, left);
      else this.#users.delete(key);
      if (left === 0 && !this.#stored.has(key)) void this.#close(key);
    };
    try {
      if (await this.#options.logs.has(key)) return { topic: await this.open(key), end };
      return { topic: await this.#get(key), end };
    } catch (error) {
      end();
      throw error;
    }
  }

  #get(key: string): Promise<KeptTopic> {
    if (this.#isClosed) return Promise.reject(new MeshError("MESH_E_CLOSED", `the topic ${key}`));
    const known = this.#topics.get(key);
    if (known !== undefined) return known;
    const opening = this.#options.create(key);
    this.#topics.set(key, opening);
    opening.then(
      (topic) => this.#topics.has(key) && this.#opened.set(key, topic),
      // The next call tries again.
      () => this.#topics.delete(key),
    );
    return opening;
  }

  async #close(key: string): Promise<void> {
    const topic = this.#topics.get(key);
    this.#topics.delete(key);
    this.#opened.delete(key);
    await (await topic)?.close();
  }

  /** Stores what was appended before. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await allSettled([...this.#topics.keys()].map((key) => this.#close(key)));
  }
}

interface TopicLogsOptions {
  readonly dataDir: string;
  readonly realms: Pick<TopicRealms, "signedNameOf" | "ownerOf">;
}

/** The directories of topics below a node's data directory. The path is the topic's key. */
export class TopicLogs {
  readonly #options: TopicLogsOptions;
  readonly #directory: string;

  constructor(options: TopicLogsOptions) {
    this.#options = options;
    this.#directory = join(options.dataDir, "topics");
  }

  directoryOf(key: string): string {
    return join(this.#directory, key);
  }

  async open(key: string, options: Omit<LogOptions, "disk" | "topic">): Promise<Log> {
    const topic = this.#options.realms.signedNameOf(key);
    if (await this.has(key)) this.#checkOwner(key);
    return this.#explaining(key, () => Log.open({ ...options, disk: new NodeDisk(this.directoryOf(key)), topic }));
  }

  /** To be called before the first event. Throws MESH_E_DATA_DIR if the logs belong to another mesh that had this name. */
  async prepare(key: string): Promise<void> {
    this.#checkOwner(key);
    await this.#explaining(key, async () => makeDirectory(this.directoryOf(key), 0o700));
  }

  #checkOwner(key: string): void {
    const owner = this.#options.realms.ownerOf(key);
    if (owner !== undefined) checkOwner(join(this.#directory, realmOf(key)), owner, "MESH_E_DATA_DIR");
  }

  async #explaining<T>(key: string, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      throw new MeshError("MESH_E_DATA_DIR", `${this.directoryOf(key)}: ${textOf(error)}`, { cause: error });
    }
  }

  async has(key: string): Promise<boolean> {
    return (await namesIn(this.directoryOf(key))).length > 0;
  }

  async stored(): Promise<string[]> {
    const meshes = await namesIn(this.#directory);
    return (await Promise.all(meshes.map((mesh) => this.storedIn(mesh)))).flat();
  }

  /** The topics of one realm, and of the linked meshes in it. */
  async storedIn(realm: string): Promise<string[]> {
    const names = await namesIn(join(this.#directory, realm));
    const tenants = names.filter((name) => name.startsWith("@")).map((name) => this.storedIn(`${realm}/${name}`));
    const topics = names.filter(isTopicName).map((topic) => `${realm}/${topic}`);
    if (tenantOf(realm) === undefined) return [...topics, ...(await Promise.all(tenants)).flat()];
    // Earlier versions made a directory for each topic that a linked mesh had only looked for.
    const hasEvents = await Promise.all(topics.map((topic) => this.has(topic)));
    return topics.filter((_, at) => hasEvents[at]);
  }
}

async function namesIn(directory: string): Promise<string[]> {
  try {
    return await readdir(directory);
  } catch {
    return [];
  }
}

/** How large logs and their files may become. Small devices have small disks, and only whole files can be deleted. */

const MAX_OWN_BYTES = 1024 ** 3;
const MAX_OWN_SHARE = 0.25;
const MAX_FILE_BYTES = 64 * 1024 ** 2;
/** A file begins with a position, which can have 400 kB. */
const MIN_FILE_BYTES = 1024 ** 2;
/** The newest file of a log stays as it is, so old values there stay, too. */
const COMPACT_FILE_BYTES = 2 * 1024 ** 2;
/** Of a log with a limit. */
const FILES = 8;

/** What a node may store of its own events until a keeper has them. */
export function ownBytesOn(directory: string): number {
  try {
    const { sizeBytes = Number.POSITIVE_INFINITY } = diskFiguresOf(statfsSync(directory)) ?? {};
    return Math.min(MAX_OWN_BYTES, MAX_OWN_SHARE * sizeBytes);
  } catch {
    // Where nobody can tell, writing will.
    return MAX_OWN_BYTES;
  }
}

/** `limits`: those of a keeper. */
export function fileBytesFor(ownBytes: number, limits: KeepLimits | undefined): number {
  if (limits?.compact) return COMPACT_FILE_BYTES;
  const bytes = limits === undefined ? ownBytes : (limits.bytes ?? 4 * ownBytes);
  return Math.min(MAX_FILE_BYTES, Math.max(MIN_FILE_BYTES, bytes / FILES));
}
