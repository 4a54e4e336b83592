/**
 * Reports the topics that the node has failed to open or to list, and remembers them for the next attempt.
 *
 * `Topics` owns this object. It holds at most one key for each topic that counts against the node's limit of topics.
 */
import type { MeshError } from "@meshwork/base";
import type { EventsHost } from "../../host.js";
import { TopicDeleted } from "./removals.js";
import type { Replicas } from "./replicas.js";

/** Stands for the listing of the topics, in place of a topic's key. */
export const ALL_TOPICS = "";

export class UnopenedTopics {
  readonly #host: EventsHost;
  readonly #replicas: Replicas;
  readonly #keys = new Set<string>();

  constructor(host: EventsHost, replicas: Replicas) {
    this.#host = host;
    this.#replicas = replicas;
  }

  get keys(): ReadonlySet<string> {
    return this.#keys;
  }

  failed(key: string, error: MeshError): void {
    if (error instanceof TopicDeleted || error.code === "MESH_E_CLOSED") return void this.#keys.delete(key);
    this.#keys.add(key);
    const lasts = () => this.#keys.has(key) && this.#replicas.ready(key) === undefined;
    this.#host.report({ kind: "topic-unopened", topic: key, error }, lasts);
  }

  opened(key: string): void {
    this.#keys.delete(key);
  }
}
