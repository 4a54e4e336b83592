/**
 * Collects what the console and `mesh topics` show of this node's topics.
 *
 * Owner: Events. Bound: one source each for groups, HTTP and MQTT.
 */
import { positionToText } from "@meshwork/log";
import { isGroupsTopic, type TopicFigures, type TopicStatus } from "@meshwork/protocol";
import { figuresOf, mostImportant, type TopicUsers } from "./figures/topic-figures.js";
import { meshOf, realmOf } from "./keys.js";
import type { Topics } from "./topics.js";

/** Tells who uses the topic with this key. */
export type StatusSource = (key: string) => TopicUsers | Promise<TopicUsers>;

export class Status {
  readonly #topics: Topics;
  readonly #sources = new Set<StatusSource>();

  constructor(topics: Topics) {
    this.#topics = topics;
  }

  /** Returns a function that removes the source. */
  add(source: StatusSource): () => void {
    this.#sources.add(source);
    return () => this.#sources.delete(source);
  }

  async #usersOf(key: string): Promise<TopicUsers> {
    return Object.assign({}, ...(await Promise.all([...this.#sources].map((source) => source(key)))));
  }

  async of(key: string): Promise<TopicStatus> {
    const keeps = this.#topics.kept.has(key);
    const replica = await this.#topics.replicas.existing(key);
    if (replica === undefined) return { keeps, bytes: 0, waiting: 0, position: "" };
    const { log, unconfirmed, troubles } = replica;
    await replica.awaitConfirmation();
    const position = positionToText(log.seen);
    const { groups = [] } = keeps ? await this.#usersOf(key) : {};
    const status = { keeps, bytes: log.bytes, waiting: keeps ? 0 : unconfirmed.count, position, troubles, groups };
    const isProven = keeps && this.#topics.realms.isClosed(realmOf(key));
    return isProven ? { ...status, writerTypes: await this.#writerTypesOf(key) } : status;
  }

  /** A rule applies to the companions, too. Readers write the records of groups, so those do not count. */
  async #writerTypesOf(key: string): Promise<readonly string[]> {
    const { folders, replicas, rules, passes } = this.#topics;
    const isPart = (each: string) => each === key || (!isGroupsTopic(each) && rules.ownerOf(each) === key);
    const writers = new Set<string>();
    for (const each of (await folders.keysIn(realmOf(key))).filter(isPart))
      for (const writer of (await replicas.open(each)).log.held.writers) writers.add(writer);
    return passes.typesOf(key, writers);
  }

  /** Returns the figures of the topics of the node's own mesh. */
  async figures(): Promise<readonly TopicFigures[]> {
    const { host, folders, replicas } = this.#topics;
    const keys = (await folders.keys()).filter((key) => meshOf(key) === host.self.mesh && !isGroupsTopic(key));
    // A log that cannot be opened has been reported to the operator.
    const opened = await Promise.all(keys.map((key) => replicas.open(key).catch(() => undefined)));
    const shown = opened.filter((replica) => replica !== undefined);
    await Promise.all(shown.map((replica) => replica.awaitConfirmation()));
    const all: TopicFigures[] = [];
    for (const replica of shown) all.push(await figuresOf(replica, await this.#usersOf(replica.key), host.clock));
    return mostImportant(all);
  }
}
