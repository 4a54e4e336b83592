/**
 * Decides which topic a name means in a linked mesh. The name can mean this mesh's own topic, stored at the linked
 * mesh's keepers, or a topic that the linked mesh owns and offers for reading.
 *
 * 1. If this mesh has events under the name, the name means this mesh's own topic. A new offer therefore never changes
 *    the meaning of a name that is in use.
 * 2. Otherwise the name means the offered topic.
 * 3. Without an offer, the name means a new topic of this mesh, if a node of the linked mesh is willing to keep it.
 *    Otherwise reading is refused. That also holds for a node that has appended under the name, which always succeeds.
 *
 * `Topics` owns this class. It caches at most `MAX_OWN` names, and holds no other state except for the waiting calls.
 */

import { dropOldest, MeshError, sleep } from "@meshwork/base";
import { encodePosition, Incarnations, Position } from "@meshwork/log";
import { encodeTopicRead, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { readHas } from "@meshwork/replicator";
import type { EventsHost, KeeperRef } from "../../host.js";
import { whileRepeated } from "../../notices.js";
import { meshOf, nameOf } from "../../topic-keys.js";
import type { TopicFolders } from "../storage/topic-folders.js";
import type { TopicRealms } from "./realms.js";

/**
 * If a linked mesh refuses a request, this node retries for this long before it gives up. The refusal may be temporary:
 * the linked mesh's keeper may be restarting, and a mesh that has just started refuses everybody for up to 10 s.
 */
export const REFUSED_MS = 20_000;
/** All members of a mesh learn of a new offer within this time. */
const OFFER_KNOWN_MS = 3_000;
const RETRY_MS = 1_000;
/** A warning is reported if a read has had no answer from the linked mesh for this long. */
const SILENT_MS = 5_000;
/** How long the first append to a topic waits for the linked mesh to say which mesh owns the topic. */
const FIRST_EVENT_MS = 1_000;
const MAX_OWN = 1_000;
const OFFER = "--offer ";

export interface LinkedTopicsOptions {
  readonly host: EventsHost;
  readonly realms: Pick<TopicRealms, "offeredKeyOf">;
  readonly folders: Pick<TopicFolders, "has">;
}

interface Refusal {
  readonly error: MeshError;
  /**
   * This node retries for this long after its first request to the linked mesh. If the linked mesh still refuses,
   * `error` is thrown.
   */
  readonly limitMs: number;
}

/**
 * What a linked mesh says about the keepers of a topic. `none` means that no node keeps the topic now. `silent` means
 * that no node has answered, or that the linked mesh runs a version of meshwork that is too old to answer.
 */
type Answer = readonly KeeperRef[] | "none" | "silent" | MeshError;

export class LinkedTopics {
  readonly #options: LinkedTopicsOptions;
  /**
   * Caches which topics belong to this mesh although they are stored in a linked mesh. Each entry has the form `<linked
   * mesh>/<topic>`.
   */
  readonly #own = new Set<string>();
  /** The running check of each topic. The topic's appends share it, so that no append overtakes an earlier append. */
  readonly #checks = new Map<string, Promise<void>>();

  constructor(options: LinkedTopicsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#own.size;
  }

  /**
   * Decides which topic a program means when it reads from a linked mesh, and resolves with that topic's internal key.
   * The same topic name can mean a topic that this mesh stores in the linked mesh, or a topic that the linked mesh
   * offers. Rejects if this mesh may read neither topic.
   */
  async keyToRead(key: string, signal: AbortSignal, timeoutMs: number): Promise<string> {
    const { host, realms } = this.#options;
    const offered = realms.offeredKeyOf(key);
    if (offered === undefined || (await this.#isOwn(key))) return key;
    const startedAtMs = host.clock.nowMs();
    for (;;) {
      const meaning = await this.#meaning(key, offered);
      if (typeof meaning === "string") return meaning;
      signal.throwIfAborted();
      const tookMs = host.clock.nowMs() - startedAtMs;
      if (tookMs >= Math.min(timeoutMs, meaning?.limitMs ?? timeoutMs))
        throw meaning?.error ?? unanswered(key, timeoutMs);
      if (tookMs >= SILENT_MS)
        host.report({ kind: "no-keeper", topic: key, isRemote: true }, whileRepeated(host.clock));
      await sleep(host.clock, RETRY_MS, signal);
    }
  }

  /**
   * Call this if a read has found no keeper. Resolves with the linked mesh's refusal if the link allows neither meaning
   * of the name. `keyToRead` does not ask the linked mesh once this node has an event under the name.
   */
  async refusalOf(key: string): Promise<MeshError | undefined> {
    const offered = this.#options.realms.offeredKeyOf(key);
    if (offered === undefined) return undefined;
    const [own, theirs] = await Promise.all([this.#ask(key), this.#ask(offered)]);
    return isNotOffered(own, theirs) ? theirs : undefined;
  }

  /**
   * Rejects if the name refers to a topic that a linked mesh offers only for reading. If that mesh does not answer in
   * time, the append proceeds, and the event waits locally for a keeper. Returns undefined if there is nothing to
   * check.
   */
  checkWritable(key: string): Promise<void> | undefined {
    const offered = this.#options.realms.offeredKeyOf(key);
    if (offered === undefined) return undefined;
    const check = this.#checks.get(key) ?? this.#checkNotOffered(key, offered).finally(() => this.#checks.delete(key));
    this.#checks.set(key, check);
    return check;
  }

  async #checkNotOffered(key: string, offered: string): Promise<void> {
    if (await this.#isOwn(key)) return;
    const answered = new AbortController();
    const late = sleep(this.#options.host.clock, FIRST_EVENT_MS, answered.signal);
    const meaning = await Promise.race([this.#meaning(key, offered), late]);
    answered.abort();
    if (meaning !== offered) return;
    const why = `${nameOf(key)} is a topic of ${meshOf(key)}, which lets this mesh only read it; choose another name`;
    throw new MeshError("MESH_E_NOT_ADMITTED", why);
  }

  async #isOwn(key: string): Promise<boolean> {
    if (!this.#own.has(key) && (await this.#options.folders.has(key))) this.#rememberOwn(key);
    return this.#own.has(key);
  }

  #rememberOwn(key: string): void {
    this.#own.add(key);
    dropOldest(this.#own, MAX_OWN);
  }

  /**
   * Asks the linked mesh whether a topic name refers to this mesh's topic (`key`) or to the linked mesh's topic
   * (`offered`). Resolves with `key` or `offered`, with the linked mesh's refusal, or with undefined if the linked mesh
   * has not given a clear answer yet.
   */
  async #meaning(key: string, offered: string): Promise<string | Refusal | undefined> {
    const [own, theirs] = await Promise.all([this.#ask(key), this.#ask(offered)]);
    const isKept = Array.isArray(own);
    if (isKept && (await this.#hasEvents(key, own))) {
      this.#rememberOwn(key);
      return key;
    }
    if (Array.isArray(theirs) || theirs === "none") return offered;
    if (isKept) return key;
    if (theirs instanceof MeshError)
      return { error: theirs, limitMs: isNotOffered(own, theirs) ? OFFER_KNOWN_MS : REFUSED_MS };
    return own === "none" ? key : undefined;
  }

  async #ask(key: string): Promise<Answer> {
    try {
      return await this.#options.host.members.findKeepers(meshOf(key), nameOf(key));
    } catch (error) {
      const { code } = error as MeshError;
      if (code === "MESH_E_NOT_ADMITTED") return error as MeshError;
      return code === "MESH_E_NO_CANDIDATE" ? "none" : "silent";
    }
  }

  async #hasEvents(key: string, keepers: readonly KeeperRef[]): Promise<boolean> {
    const after = encodePosition(new Position());
    const body = encodeTopicRead({ topic: nameOf(key), after, live: false, isKeeper: true, looks: true });
    for (const { id } of keepers) {
      try {
        const channel = await this.#options.host.network.open(id, TOPIC_OPERATIONS.read, body);
        try {
          return (await readHas(channel, new Incarnations())).seen.writerCount > 0;
        } finally {
          channel.destroy();
        }
      } catch {
        // Try the next keeper.
      }
    }
    return false;
  }
}

/**
 * A refusal can be temporary, because a starting node refuses everybody for a while. But a starting node never gives the
 * reason that the topic is not in the link's offer.
 */
const isNotOffered = (own: Answer, theirs: Answer): theirs is MeshError =>
  own instanceof MeshError && theirs instanceof MeshError && theirs.detail.includes(OFFER);

function unanswered(key: string, timeoutMs: number): MeshError {
  const why = `no node of ${meshOf(key)} has answered for ${timeoutMs} ms, so nobody knows the events of ${nameOf(key)}`;
  return new MeshError("MESH_E_UNREACHABLE", `${why}; { from: "disk" } reads what this node stores`);
}
