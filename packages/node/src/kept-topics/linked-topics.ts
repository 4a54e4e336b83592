/**
 * Says which topic a name means in a linked mesh, because there may be two: one of this mesh, which keepers there store for it, and one of theirs, which
 * their link offers.
 *
 * 1. If this mesh has events under the name, it means those. So no offer takes a name away from a program that uses it.
 * 2. Otherwise it means the offered topic.
 * 3. Without an offer, it means a new topic of this mesh if somebody there keeps one for it. If not, reading is refused.
 *
 * Owner: KeptTopics. Bound: `MAX_OWN` names, and the reads that wait for an answer.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { encodePosition, Incarnations, Position } from "@meshwork/log";
import { dropOldest, encodeTopicRead, MeshError, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { type Network, readHas } from "@meshwork/replicator";
import { meshOf, topicOf } from "../pubsub/topic-gossip.js";
import type { TopicRealms } from "./topic-realms.js";
import type { KeeperRef } from "./writer-passes.js";

/** A linked mesh that has just started refuses everybody for up to 10 s, and a keeper of this mesh's topics may start again. */
export const REFUSED_MS = 20_000;
/** All members learn of a new offer within this time. */
const SURE_MS = 3_000;
const AGAIN_MS = 1_000;
const SILENT_MS = 5_000;
/** The first event of a topic waits no longer for an answer. */
const FIRST_EVENT_MS = 1_000;
const MAX_OWN = 1_000;
const OFFER = "--offer ";

export interface LinkedTopicsOptions {
  readonly realms: Pick<TopicRealms, "offeredKeyOf">;
  readonly network: Network;
  readonly findKeepers: (mesh: string, topic: string) => Promise<readonly KeeperRef[]>;
  /** Whether this node has events of the topic. */
  readonly has: (key: string) => Promise<boolean>;
  /** A program waits, and nobody has answered yet. */
  readonly onNoKeeper: (key: string) => void;
}

interface Refusal {
  readonly error: MeshError;
  /** How long it has to last. */
  readonly limitMs: number;
}

/** `none`: nobody keeps it now. `silent`: nobody has answered, or the other mesh has an earlier version. */
type Answer = readonly KeeperRef[] | "none" | "silent" | MeshError;

export class LinkedTopics {
  readonly #options: LinkedTopicsOptions;
  /** Topics of this mesh, as this node has found out. */
  readonly #own = new Map<string, true>();

  constructor(options: LinkedTopicsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#own.size;
  }

  /** `key`: as this mesh's own topic. Resolves with the key of the topic that a reader means. Rejects if it may read none of this name. */
  async keyToRead(key: string, signal: AbortSignal, timeoutMs: number): Promise<string> {
    const offered = this.#options.realms.offeredKeyOf(key);
    if (offered === undefined || (await this.#isKnown(key))) return key;
    const startedAtMs = performance.now();
    for (;;) {
      const meaning = await this.#meaning(key, offered);
      if (typeof meaning === "string") return meaning;
      signal.throwIfAborted();
      const tookMs = performance.now() - startedAtMs;
      if (tookMs >= Math.min(timeoutMs, meaning?.limitMs ?? timeoutMs))
        throw meaning?.error ?? unanswered(key, timeoutMs);
      if (tookMs >= SILENT_MS) this.#options.onNoKeeper(key);
      await pause(AGAIN_MS, signal);
    }
  }

  /** Rejects if the name means a topic that this mesh can only read. Without an answer, the event waits on this disk for a keeper. */
  async checkWritable(key: string): Promise<void> {
    const offered = this.#options.realms.offeredKeyOf(key);
    if (offered === undefined || (await this.#isKnown(key))) return;
    const late = pause(FIRST_EVENT_MS).then(() => undefined);
    if ((await Promise.race([this.#meaning(key, offered), late])) !== offered) return;
    const why = `${topicOf(key)} is a topic of ${meshOf(key)}, which lets this mesh only read it; choose another name`;
    throw new MeshError("MESH_E_NOT_ADMITTED", why);
  }

  async #isKnown(key: string): Promise<boolean> {
    if (!this.#own.has(key) && (await this.#options.has(key))) this.#learn(key);
    return this.#own.has(key);
  }

  #learn(key: string): void {
    this.#own.set(key, true);
    dropOldest(this.#own, MAX_OWN);
  }

  /** The key that the name means, or the refusal. Undefined: not known yet. */
  async #meaning(key: string, offered: string): Promise<string | Refusal | undefined> {
    const [own, theirs] = await Promise.all([this.#ask(key), this.#ask(offered)]);
    const isKept = Array.isArray(own);
    if (isKept && (await this.#hasEvents(key, own))) {
      this.#learn(key);
      return key;
    }
    if (Array.isArray(theirs) || theirs === "none") return offered;
    if (isKept) return key;
    if (theirs instanceof MeshError) {
      // Only a node that admits guests names the offer.
      const isSure = own instanceof MeshError && theirs.detail.includes(OFFER);
      return { error: theirs, limitMs: isSure ? SURE_MS : REFUSED_MS };
    }
    return own === "none" ? key : undefined;
  }

  async #ask(key: string): Promise<Answer> {
    try {
      return await this.#options.findKeepers(meshOf(key), topicOf(key));
    } catch (error) {
      const { code } = error as MeshError;
      if (code === "MESH_E_NOT_ADMITTED") return error as MeshError;
      return code === "MESH_E_NO_CANDIDATE" ? "none" : "silent";
    }
  }

  async #hasEvents(key: string, keepers: readonly KeeperRef[]): Promise<boolean> {
    const after = encodePosition(new Position());
    const body = encodeTopicRead({ topic: topicOf(key), after, live: false, isKeeper: true, looks: true });
    for (const { id } of keepers) {
      try {
        const channel = await this.#options.network.open(id, TOPIC_OPERATIONS.read, body);
        try {
          return (await readHas(channel, new Incarnations())).seen.writerCount > 0;
        } finally {
          channel.destroy();
        }
      } catch {
        // Another keeper may know it.
      }
    }
    return false;
  }
}

function unanswered(key: string, timeoutMs: number): MeshError {
  const why = `no node of ${meshOf(key)} has answered for ${timeoutMs} ms, so nobody knows the events of ${topicOf(key)}`;
  return new MeshError("MESH_E_UNREACHABLE", `${why}; { from: "disk" } reads what this node stores`);
}

const pause = (ms: number, signal?: AbortSignal): Promise<void> =>
  sleep(ms, undefined, { signal, ref: false }).catch(() => {});
