/** Reads the jobs of a group from this node's topics, and stores the group's state and its failed events. */
import { Position, writerOf } from "@meshwork/log";
import { failedTopicOf, groupsTopicOf, MeshError } from "@meshwork/protocol";
import { RecordStore } from "../state/record-store.js";
import { type GroupRecord, GroupRecords, type MemberRef, recordKey } from "../state/records.js";
import type { ReadQuery } from "../topics/reading/query.js";
import { isExpired, type ReadEvent } from "../topics/reading/read-event.js";
import { appendTo } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";
import { isMemberGone } from "./election.js";
import { encodeFailed, failedJobOf, jobOf } from "./jobs.js";
import type { GroupSource, GroupState, LeaderJob } from "./source.js";

/** A new leader waits this long for other keepers, which may know more about the group. */
const LOAD_MS = 5_000;

export interface TopicSourceOptions {
  readonly topics: Topics;
  /** The key of the topic. */
  readonly key: string;
  readonly group: string;
  /** Whether a new group begins with the next event instead of the first one. */
  readonly fromNow: boolean;
}

export class TopicSource implements GroupSource {
  readonly #options: TopicSourceOptions;
  readonly #recordKey: string;
  readonly #store: RecordStore;

  constructor(options: TopicSourceOptions, kind: "group" | "alone" = "group") {
    const { topics, key, group } = options;
    const records = topics.at(groupsTopicOf(key));
    this.#options = options;
    this.#recordKey = recordKey(kind, group);
    this.#store = new RecordStore({ records, key: this.#recordKey, clock: topics.host.clock, copies: 0 });
  }

  async load(signal: AbortSignal): Promise<GroupState> {
    const known = await this.#store.load({ timeoutMs: LOAD_MS, signal }).catch((error: MeshError) => {
      signal.throwIfAborted();
      if (error.code === "MESH_E_DATA_DIR") throw error;
      // The other keepers do not answer. The members will report what they have done.
      return this.#store.load({ from: "disk", signal });
    });
    if (known !== undefined) return known;
    const done = new Position();
    if (this.#options.fromNow) done.merge(await this.#endOfTopic(signal));
    return { done, again: new Position(), members: [] };
  }

  async #endOfTopic(signal: AbortSignal): Promise<Position> {
    const { topics, key } = this.#options;
    try {
      // This read makes the node catch up with the other keepers.
      for await (const _ of this.#events(key, { last: 1, timeoutMs: LOAD_MS, signal }));
    } catch {
      signal.throwIfAborted();
    }
    return topics.at(key).position();
  }

  save({ done, again, members }: GroupState, running: number): Promise<void> {
    return this.#store.save(done, { again, members, running });
  }

  async *read({ done }: GroupState, signal: AbortSignal): AsyncGenerator<LeaderJob> {
    const { topics, key } = this.#options;
    for await (const event of this.#events(key, { after: done, live: true, includeExpired: true, signal })) {
      if (event.labels !== undefined && isExpired(event.labels, topics.host.clock)) event.addTo(done);
      else yield jobOf(event);
    }
  }

  async *readAgain({ again }: GroupState, signal: AbortSignal): AsyncGenerator<LeaderJob> {
    const { key, group } = this.#options;
    const requests = new GroupRecords();
    const query = { key: recordKey("again", group), live: true, includeExpired: true, signal };
    for await (const request of this.#events(groupsTopicOf(key), query)) {
      requests.add(request);
      const wanted = request.more ? undefined : requests.get(query.key)?.done;
      if (wanted !== undefined && !again.contains(wanted)) yield* this.#failedJobs(wanted, again, signal);
    }
    signal.throwIfAborted();
    throw new MeshError("MESH_E_CLOSED", key);
  }

  /** Returns the wanted failed events that have not run again yet. */
  async *#failedJobs(wanted: Position, again: Position, signal: AbortSignal): AsyncGenerator<LeaderJob> {
    const { key, group } = this.#options;
    for await (const event of this.#events(failedTopicOf(key, group), { after: again, from: "disk", signal })) {
      const single = new Position();
      event.addTo(single);
      if (!wanted.contains(single)) continue;
      const job = failedJobOf(event);
      const whole = job?.isEmpty === true ? await this.#withContent(job, signal) : job;
      if (whole === undefined) event.addTo(again);
      else yield whole;
    }
  }

  /** An event that was too large for the topic of failed events is read from its own topic, if it is still there. */
  async #withContent(job: LeaderJob, signal: AbortSignal): Promise<LeaderJob | undefined> {
    const { topics, key: topic } = this.#options;
    const [writer = "", incarnation = "", n] = job.id.split("/");
    const others = await topics.at(topic).position();
    others.remove(writerOf(writer), incarnation, Number(n), Number(n));
    for await (const event of this.#events(topic, { after: others, from: "disk", signal })) {
      const { body, headers, bytes, key } = jobOf(event);
      if (event.id === job.id) return { ...job, body, headers, bytes, key };
    }
    return undefined;
  }

  async *others(signal: AbortSignal): AsyncGenerator<GroupRecord> {
    const records = new GroupRecords();
    for await (const event of this.#store.later(signal)) {
      if (event.labels?.body === undefined) throw new MeshError("MESH_E_CLOSED", "the group begins anew");
      if (event.from.id === this.#options.topics.host.self.id) continue;
      records.add(event);
      const record = event.more ? undefined : records.get(this.#recordKey);
      if (record !== undefined) yield record;
    }
  }

  #events(key: string, query: ReadQuery): AsyncIterable<ReadEvent> {
    return this.#options.topics.readings.events(key, query);
  }

  async deadLetter(job: LeaderJob, error: string, attempts: number): Promise<void> {
    const { topics, key, group } = this.#options;
    const failed = topics.at(failedTopicOf(key, group));
    try {
      await appendTo(failed, encodeFailed(job, { error, attempts }));
    } catch (failure) {
      if ((failure as MeshError).code !== "MESH_E_BODY_TOO_LARGE") throw failure;
      await appendTo(failed, encodeFailed(job, { error, attempts }, true));
    }
  }

  isGone(member: MemberRef): boolean {
    return isMemberGone(this.#options.topics.host.members, member);
  }
}
