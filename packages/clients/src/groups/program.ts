/**
 * Represents an HTTP client's program as a worker of a group. The program belongs to the group while its stream is
 * open. An event stays assigned to the program until the program reports a result, the time limit passes, or the stream
 * ends.
 *
 * A program that misses a time limit receives no further events, because it may hang. The node ends the stream once the
 * program has answered its remaining events. If the program was only slow, it then reconnects and gets events again.
 *
 * A `Program` lives as long as its stream, and holds at most `parallel` events.
 */

import type { Share } from "@meshwork/base";
import { eventJson, type Groups, type HostClock, type Joining, type Topic } from "@meshwork/events";
import type { GroupJob, GroupResult } from "@meshwork/protocol";
import type { EventCheck } from "../access/permissions.js";
import { framed } from "../topics/event-lines.js";
import type { EventStream } from "../topics/event-streams.js";
import type { HeldEvent, HeldEvents } from "./held-events.js";

/**
 * How long the node tries to tell a group that a client's program is leaving. If that fails, the group notices by
 * itself that the program has gone.
 */
const LEAVE_MS = 30_000;
/** The approximate memory of one running job, excluding the event's body. */
const JOB_BYTES = 2 * 1024;
const PORTION_CHARS = 64 * 1024;

export interface ProgramOptions {
  readonly clock: HostClock;
  readonly groups: Groups;
  readonly topic: Topic;
  readonly joining: Omit<Joining, "onJob">;
  readonly stream: EventStream;
  /**
   * The client's share of the node's resources. The memory for the events that are assigned to the client's program is
   * reserved from this share.
   */
  readonly share: Share;
  readonly held: HeldEvents;
  /**
   * Converts an event's id into its key in `held`, the collection of events that are currently assigned to clients'
   * programs.
   */
  readonly nameOf: (id: string) => string;
  /** The client's name. */
  readonly client: string;
  readonly limitMs: number | undefined;
  /** Throws if the client may not see an event. The program then gets no further events, and its stream ends. */
  readonly check?: EventCheck | undefined;
}

export class Program {
  readonly #options: ProgramOptions;
  readonly #own = new Set<HeldEvent>();
  readonly #leave: (timeoutMs: number) => Promise<void>;
  /** Rejects if this node is not allowed to join the group. */
  readonly joined: Promise<unknown>;
  #isLeaving = false;
  #hasLeader = false;
  /**
   * The jobs that wait to be sent. A job is encoded only when the client is ready, because its JSON line can be six
   * times as large as its event.
   */
  readonly #unsent: GroupJob[] = [];
  #isSending = false;

  constructor(options: ProgramOptions) {
    this.#options = options;
    const { groups, topic, joining, stream } = options;
    const { worker, joined, leave } = groups.join(topic, {
      ...joining,
      onJob: (job, answer) => this.#take(job, answer),
      onJoined: () => {
        this.#hasLeader = true;
      },
      onLost: () => {
        this.#hasLeader = false;
        try {
          topic.checkReadable();
        } catch {
          // This node has lost its permission to read the topic, so end the client's stream. The client gets the
          // permission error when it reconnects.
          stream.end();
        }
      },
      onLeft: () => stream.end(),
    });
    this.joined = joined;
    this.#leave = leave;
    stream.signal.addEventListener("abort", () => {
      const hasEvents = this.#own.size > 0;
      for (const event of this.#own) event.end(undefined);
      if (hasEvents) worker.abandon();
      void this.#leave(LEAVE_MS);
    });
  }

  #take(job: GroupJob, answer: (result: Omit<GroupResult, "id">) => void): void {
    const { clock, stream, share, held, nameOf, client, limitMs } = this.#options;
    const { id, attempt, body } = job;
    if (stream.signal.aborted) return void answer({ isBack: true });
    const memory = this.#mayHave(job) ? share.tryHold("memory", JOB_BYTES + body.length) : undefined;
    if (memory === undefined) {
      answer({ isBack: true });
      return void this.#takeNoMore();
    }
    const name = nameOf(id);
    let cancelLimit: (() => void) | undefined;
    const event: HeldEvent = {
      client,
      bytes: body.length,
      attempt,
      hasLeader: () => this.#hasLeader,
      end: (result) => {
        if (!this.#own.delete(event)) return;
        cancelLimit?.();
        memory.release();
        held.delete(name, event);
        if (result !== undefined) answer(result);
        this.#endIfDone();
      },
    };
    this.#own.add(event);
    held.add(name, event);
    if (limitMs !== undefined)
      cancelLimit = clock.inBackground(limitMs, () => {
        this.#takeNoMore();
        event.end({ error: `not confirmed within ${limitMs / 1_000} s` });
      });
    void this.#send(job);
  }

  #mayHave({ headers }: GroupJob): boolean {
    try {
      this.#options.check?.(Object.fromEntries(headers));
      return true;
    } catch {
      return false;
    }
  }

  #takeNoMore(): void {
    this.#isLeaving = true;
    void this.#leave(Number.POSITIVE_INFINITY);
    this.#endIfDone();
  }

  #endIfDone(): void {
    if (this.#isLeaving && this.#own.size === 0) this.#options.stream.end();
  }

  /** Queues a job to be sent to the client. Jobs that arrive together are sent in one write. */
  async #send(job: GroupJob): Promise<void> {
    const { stream, share } = this.#options;
    this.#unsent.push(job);
    if (this.#isSending) return;
    this.#isSending = true;
    while (this.#unsent.length > 0) {
      await share.turn();
      if (stream.signal.aborted) break;
      await stream.write(this.#nextPortion());
      await stream.taken();
    }
    this.#isSending = false;
  }

  #nextPortion(): string {
    const { groups, topic, stream } = this.#options;
    let text = "";
    while (this.#unsent.length > 0 && text.length < PORTION_CHARS) {
      const job = this.#unsent.shift()!;
      text += framed(eventJson(groups.eventOf(topic, job), `,"attempt":${job.attempt}`), stream.format, undefined);
    }
    return text;
  }
}
