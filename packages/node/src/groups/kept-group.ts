/** What a group's leader reads and stores, in the topics of this node. */
import { randomBytes } from "node:crypto";
import { Position, positionToText, writerOf } from "@meshwork/log";
import { failedTopicOf, groupsTopicOf, MeshError, parseTopicKey } from "@meshwork/protocol";
import type { GroupMemberName, GroupState, GroupTopic, LeaderJob } from "@meshwork/replicator";
import type { Directories } from "../directory/directories.js";
import type { KeptTopics } from "../kept-topics/kept-topics.js";
import { isExpired } from "../kept-topics/topic-events.js";
import { encodeFailed, failedJobOf, jobOf } from "./group-events.js";
import { encodeRecordOf, type GroupRecord, GroupRecords, recordKey } from "./group-records.js";

/** How long a new leader waits for other keepers, which may know more. */
const LOAD_MS = 5_000;
const STORE = { copies: 0, timeoutMs: 10_000 };

export interface KeptGroupOptions {
  readonly self: string;
  readonly topics: KeptTopics;
  readonly directories: Directories;
  /** "<mesh>/<topic>" */
  readonly key: string;
  readonly group: string;
  /** A new group begins with the next event. */
  readonly fromNow: boolean;
  readonly kind?: "group" | "alone";
}

export class KeptGroup implements GroupTopic {
  readonly #options: KeptGroupOptions;
  readonly #mesh: string;
  readonly #topic: string;
  readonly #record: string;
  /** Up to here, `load` has read what keepers have noted. */
  #loaded = "";
  /** The latest time of a note. The next one needs a later one, whatever the clocks say, or compaction keeps the wrong one. */
  #latestMs = 0;
  #begunMs = 0;

  constructor(options: KeptGroupOptions) {
    this.#options = options;
    const { mesh, name } = parseTopicKey(options.key);
    this.#mesh = mesh;
    this.#topic = name;
    this.#record = recordKey(options.kind ?? "group", options.group);
  }

  async load(signal: AbortSignal): Promise<GroupState> {
    const { topics, key, fromNow } = this.#options;
    const known = (await this.#records(this.#record, signal)).get(this.#record);
    this.#begunMs = known?.begunMs ?? Math.max(this.#latestMs + 1, Date.now());
    if (known !== undefined) return known;
    const done = new Position();
    if (fromNow) {
      // Asks the other keepers for what they have.
      await this.#last(signal);
      done.merge(await topics.seenOf(key));
    }
    return { done, again: new Position(), members: [] };
  }

  async #records(key: string, signal: AbortSignal): Promise<GroupRecords> {
    const { topics } = this.#options;
    const read = async (how: { readonly timeoutMs: number } | { readonly from: "disk" }) => {
      const records = new GroupRecords();
      const options = { mesh: this.#mesh, key, live: false, looks: true, signal, ...how };
      for await (const event of topics.read(groupsTopicOf(this.#topic), options)) {
        records.add(event);
        this.#latestMs = Math.max(this.#latestMs, event.changedAtMs);
        if (!event.more) this.#loaded = event.position;
      }
      return records;
    };
    try {
      return await read({ timeoutMs: LOAD_MS });
    } catch (error) {
      signal.throwIfAborted();
      // The other keepers do not answer. Their members say what they have done.
      if ((error as MeshError).code === "MESH_E_DATA_DIR") throw error;
      return read({ from: "disk" });
    }
  }

  async #last(signal: AbortSignal): Promise<void> {
    const { topics } = this.#options;
    const options = { mesh: this.#mesh, live: false, last: 1, looks: true, timeoutMs: LOAD_MS, signal };
    try {
      for await (const _ of topics.read(this.#topic, options));
    } catch {
      signal.throwIfAborted();
    }
  }

  async save(state: GroupState, running: number): Promise<void> {
    const { topics, key } = this.#options;
    this.#latestMs = Math.max(this.#latestMs + 1, Date.now());
    const record = encodeRecordOf(this.#record, { ...state, begunMs: this.#begunMs, running }, this.#latestMs);
    await topics.store(groupsTopicOf(key), record, STORE);
  }

  async *read({ done }: GroupState, signal: AbortSignal): AsyncGenerator<LeaderJob> {
    for await (const event of this.#events(this.#topic, { after: positionToText(done), signal })) {
      // Nobody should run it any more.
      if (event.labels !== undefined && isExpired(event.labels)) event.addTo(done);
      else yield jobOf(event);
    }
  }

  /** Whenever somebody sends failed events back, all of them that are not done. */
  async *readAgain({ again }: GroupState, signal: AbortSignal): AsyncGenerator<LeaderJob> {
    const { topics, key, group } = this.#options;
    const requests = this.#events(groupsTopicOf(this.#topic), { key: recordKey("again", group), signal });
    const wanted = new GroupRecords();
    for await (const request of requests) {
      wanted.add(request);
      const record = request.more ? undefined : wanted.get(recordKey("again", group));
      if (record === undefined || again.contains(record.done)) continue;
      const failed = failedTopicOf(this.#topic, group);
      const options = { mesh: this.#mesh, after: positionToText(again), live: false, looks: true, signal };
      for await (const event of topics.read(failed, { ...options, from: "disk" })) {
        const single = new Position();
        event.addTo(single);
        if (!record.done.contains(single)) continue;
        const job = failedJobOf(event);
        const whole = job?.isEmpty === true ? await this.#wholeOf(job, signal) : job;
        if (whole === undefined) event.addTo(again);
        else yield whole;
      }
    }
    signal.throwIfAborted();
    throw new MeshError("MESH_E_CLOSED", key);
  }

  /** An event that was too large for the topic of failed ones is still in its own, unless that has deleted it. */
  async #wholeOf(job: LeaderJob, signal: AbortSignal): Promise<LeaderJob | undefined> {
    const [writer = "", incarnation = "", n] = job.id.split("/");
    const rest = await this.#options.topics.seenOf(this.#options.key);
    rest.remove(writerOf(writer), incarnation, Number(n), Number(n));
    const options = { after: positionToText(rest), live: false, from: "disk", signal } as const;
    for await (const event of this.#options.topics.read(this.#topic, { mesh: this.#mesh, looks: true, ...options })) {
      const { body, headers, bytes, key } = jobOf(event);
      if (event.id === job.id) return { ...job, body, headers, bytes, key };
    }
    return undefined;
  }

  async *others(signal: AbortSignal): AsyncGenerator<GroupRecord> {
    const { self } = this.#options;
    const records = new GroupRecords();
    const options = { key: this.#record, after: this.#loaded, signal };
    for await (const event of this.#events(groupsTopicOf(this.#topic), options)) {
      this.#latestMs = Math.max(this.#latestMs, event.changedAtMs);
      if (event.labels?.body === undefined) throw new MeshError("MESH_E_CLOSED", "the group begins anew");
      if (event.from.id === self) continue;
      records.add(event);
      const record = event.more ? undefined : records.get(this.#record);
      if (record !== undefined) yield record;
    }
  }

  #events(topic: string, options: { readonly after?: string; readonly key?: string; readonly signal: AbortSignal }) {
    return this.#options.topics.read(topic, { mesh: this.#mesh, looks: true, ...options }, { includeExpired: true });
  }

  async setAside(job: LeaderJob, error: string, attempts: number): Promise<void> {
    const { topics, key, group } = this.#options;
    const failed = failedTopicOf(key, group);
    try {
      await topics.store(failed, encodeFailed(job, { error, attempts }), STORE);
    } catch (failure) {
      if ((failure as MeshError).code !== "MESH_E_BODY_TOO_LARGE") throw failure;
      await topics.store(failed, encodeFailed(job, { error, attempts }, true), STORE);
    }
  }

  isGone(name: GroupMemberName): boolean {
    return isMemberGone(this.#options.directories, name);
  }
}

/** Whether the program's node has started again, or is known to be dead. */
export function isMemberGone(directories: Directories, { member, node }: GroupMemberName): boolean {
  const entry = directories.byId(node);
  return entry === undefined ? directories.hasDeparted(node) : entry.record.generation > generationOf(member);
}

/** Names a program of a group. When its node starts again, others know that it is gone. */
export const memberName = (generation: number): string => `${generation}-${randomBytes(8).toString("hex")}`;
const generationOf = (member: string): number => Number.parseInt(member, 10);
