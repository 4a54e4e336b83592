/**
 * Publishes how far a sink or a `derive` has got. Each of them keeps its real position elsewhere, and never resumes
 * from this copy. The copy is stored like the cursor of a named reader, so keepers report the backlog even while the
 * consumer is stopped or cut off.
 *
 * 1. The copy never lists an event that the consumer has not finished. It may lag, so a backlog errs on the high side.
 * 2. Publishing never delays or fails the consumer. A failed write is repeated.
 *
 * The consumer owns this object, which holds the position that was published last, and ends it with `close`.
 */
import { createHash } from "node:crypto";
import { Serial, within } from "@meshwork/base";
import { Position } from "@meshwork/log";
import { groupsTopicOf, isOperationName } from "@meshwork/protocol";
import { fateOf } from "../groups/election.js";
import { type ConsumerAbout, MAX_NAME_CHARS, type WorkerRef } from "../state/record-format.js";
import type { RecordStore } from "../state/record-store.js";
import type { GroupRecord } from "../state/records.js";
import { tenantOf } from "../topic-keys.js";
import type { Topic } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";
import { shown } from "./kafka-progress.js";
import { loadReader, replaceProgress } from "./reader-store.js";

/** The least pause between two writes. It grows by a millisecond for each byte, which allows 86 MB a day. */
const PAUSE_MS = 1_000;
const LEAF_PAUSE_MS = 60_000;
const RETRY_MS = 10_000;
/** The record is loaded again after this time, because another node or an operator may have changed it. */
const RELOAD_MS = 60_000;
/** Neither a load nor the last write waits longer than this for the keepers. */
const PATIENCE_MS = 2_000;

export interface Publication {
  readonly kind: "sink" | "derive";
  /** People know the consumer by this name: a sink's target, or the derived topic. */
  readonly label: string;
  /** Tells apart two consumers with the same label, such as sinks into `localhost` on two machines. */
  readonly place?: string | undefined;
}

interface Progress extends Pick<ConsumerAbout, "completeUntilMs"> {
  readonly done: Position;
}

type Published = Pick<GroupRecord, "done" | "members" | "about">;

export class PublishedProgress {
  readonly #topics: Topics;
  readonly #topic: Topic;
  readonly #publication: Publication;
  readonly #writes = new Serial(() => this.#write());
  readonly #end = new AbortController();
  #current: (() => Promise<Progress | undefined>) | undefined;
  #store: RecordStore | undefined;
  #published: Published | undefined;
  #loadedAtMs = 0;
  #pauseMs = 0;
  #isDue = false;
  /** Undefined until the consumer has tried its target. */
  #isFailing: boolean | undefined;
  #isClosing = false;
  /** Set during a write, and during the pause after it. */
  #cancelPause: (() => void) | undefined;

  /** Lists the consumer at once. If the mesh does not know the consumer yet, all events count as its backlog. */
  constructor(topics: Topics, topic: Topic, publication: Publication) {
    this.#topics = topics;
    this.#topic = topic;
    this.#publication = publication;
    this.#publishSoon();
  }

  /** A topic of a linked mesh has no companion for the record, and neither has a topic with a very long name. */
  static isPossible({ realms }: Topics, { key, name }: Topic): boolean {
    return tenantOf(key) === undefined && !realms.isRemote(key) && isOperationName(groupsTopicOf(name));
  }

  /** Call this when the consumer has moved. `current` is called for the next write, and may find nothing to publish. */
  changed(current: () => Promise<Progress | undefined>): void {
    this.#current = current;
    this.#publishSoon();
  }

  /** Publishes whether the consumer's target fails. */
  setFailing(isFailing: boolean): void {
    if (isFailing === this.#isFailing) return;
    this.#isFailing = isFailing;
    this.#publishSoon();
  }

  #publishSoon(): void {
    this.#isDue = true;
    if (this.#cancelPause !== undefined || this.#isClosing) return;
    this.#cancelPause = () => {};
    const { clock, leaf } = this.#topics.host;
    void this.#writes.request().then(() => {
      if (this.#isClosing) return;
      this.#cancelPause = clock.inBackground(Math.max(this.#pauseMs, leaf ? LEAF_PAUSE_MS : PAUSE_MS), () => {
        this.#cancelPause = undefined;
        if (this.#isDue) this.#publishSoon();
      });
    });
  }

  async #write(): Promise<void> {
    const current = this.#current;
    [this.#isDue, this.#current] = [false, undefined];
    try {
      const store = await this.#loaded();
      const before = this.#published;
      const progress = await current?.();
      const { done = before?.done ?? new Position(), ...more }: Partial<Progress> = progress ?? {};
      const { kind, label } = this.#publication;
      const { members, node } = this.#runner(before);
      const isFailing = (!this.#isClosing && (this.#isFailing ?? before?.about?.isFailing)) || undefined;
      const about = {
        ...(progress ? more : before?.about),
        [kind]: shown(label.slice(-MAX_NAME_CHARS)),
        node,
        isFailing,
      };
      if (this.#end.signal.aborted) return;
      const isSame = textOf(before) === textOf({ members, about });
      store.about = about;
      this.#pauseMs = (await replaceProgress(store, { done, members }, before?.done, isSame)) ?? this.#pauseMs;
      this.#published = { done, members, about };
    } catch {
      [this.#store, this.#isDue, this.#pauseMs] = [undefined, true, RETRY_MS];
      this.#current ??= current;
    }
  }

  /** Says where the consumer runs. If the record names another running node, such as a standby's partner, it stays. */
  #runner(before: Published | undefined): { members: readonly WorkerRef[]; node: string | undefined } {
    const { self, members } = this.#topics.host;
    const [named] = before?.members ?? [];
    if (named !== undefined && named.node !== self.id && fateOf(members, named) === "alive")
      return { members: [named], node: before!.about?.node };
    const entry = members.byId(self.id);
    const own = { name: `${entry?.record.generation ?? 0}-${this.#publication.kind}`, node: self.id, graceMs: 0 };
    return { members: this.#isClosing ? [] : [own], node: entry?.name ?? self.id };
  }

  async #loaded(): Promise<RecordStore> {
    const { clock, leaf } = this.#topics.host;
    const isFresh = leaf !== undefined || this.#isClosing || clock.nowMs() - this.#loadedAtMs < RELOAD_MS;
    if (this.#store !== undefined && isFresh) return this.#store;
    const reader = {
      topic: this.#topic,
      name: recordNameOf(this.#publication),
      copyMs: undefined,
      skipsCopy: () => true,
    };
    const { signal } = this.#end;
    const { store, known } = await loadReader(this.#topics, reader, { timeoutMs: PATIENCE_MS, signal }).catch(() =>
      loadReader(this.#topics, reader, { from: "disk", signal }),
    );
    [this.#store, this.#published, this.#loadedAtMs] = [store, known, clock.nowMs()];
    return store;
  }

  /** Publishes the last position, and that the consumer no longer runs here. Never rejects. */
  async close(): Promise<void> {
    this.#isClosing = true;
    this.#cancelPause?.();
    await within(this.#topics.host.clock, PATIENCE_MS, this.#writes.request());
    this.#end.abort();
  }
}

const textOf = ({ members, about = {} }: Partial<Published> = {}): string =>
  JSON.stringify([members, about], ["name", "node", "completeUntilMs", "isFailing"]);

/** Earlier versions show the record's name, so it includes the end of the label. */
export function recordNameOf({ kind, label, place = "" }: Publication): string {
  const stem = label.toLowerCase().replace(/[^a-z0-9]/g, "-");
  const digest = createHash("sha256").update(`${place} ${label}`).digest("hex");
  return `${kind}-${stem.slice(-12)}-${digest.slice(0, 12)}`;
}
