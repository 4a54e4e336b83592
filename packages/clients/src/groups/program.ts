/**
 * A program beside this node that works in a group. Its stream is its place there: it has each event until it answers, its time is over, or the stream ends.
 *
 * A program that is late gets no further events: it may hang. Its stream ends when it has answered the others, so that a program that was only slow comes back.
 *
 * Owner: the stream. Bound: `parallel` events.
 */
import type { Groups, Joining, Topic } from "@meshwork/events";
import type { GroupJob, GroupResult } from "@meshwork/protocol";
import { framed, lineOf } from "../topics/event-lines.js";
import type { EventStream } from "../topics/event-streams.js";
import type { HeldEvent, HeldEvents } from "./held-events.js";

/** After this time, the group knows by itself that the program has gone. */
const LEAVE_MS = 30_000;

export interface ProgramOptions {
  readonly groups: Groups;
  readonly topic: Topic;
  readonly joining: Omit<Joining, "onJob">;
  readonly stream: EventStream;
  /** Resolves when this stream may send its next portion. */
  readonly turn: () => Promise<void>;
  readonly held: HeldEvents;
  /** What an event is called there. */
  readonly nameOf: (id: string) => string;
  /** The client's name. */
  readonly client: string;
  readonly limitMs: number | undefined;
}

export class Program {
  readonly #options: ProgramOptions;
  readonly #own = new Set<HeldEvent>();
  readonly #leave: (timeoutMs: number) => Promise<void>;
  /** Rejects if the node may not take part. */
  readonly joined: Promise<unknown>;
  #isLeaving = false;
  #hasLeader = false;
  #text = "";
  #isSending = false;

  constructor(options: ProgramOptions) {
    this.#options = options;
    const { groups, topic, joining, stream } = options;
    const { member, joined, leave } = groups.join(topic, {
      ...joining,
      onJob: (job, answer) => this.#take(job, answer),
      onJoined: () => {
        this.#hasLeader = true;
      },
      onLost: () => {
        this.#hasLeader = false;
      },
      onLeft: () => stream.end(),
    });
    this.joined = joined;
    this.#leave = leave;
    stream.signal.addEventListener("abort", () => {
      const hasEvents = this.#own.size > 0;
      for (const event of this.#own) event.end(undefined);
      if (hasEvents) member.abandon();
      void this.#leave(LEAVE_MS);
    });
  }

  #take(job: GroupJob, answer: (result: Omit<GroupResult, "id">) => void): void {
    const { groups, topic, stream, held, nameOf, client, limitMs } = this.#options;
    const { id, attempt, body } = job;
    if (stream.signal.aborted) return void answer({ isBack: true });
    if (!held.hasRoomFor(body.length)) {
      answer({ isBack: true });
      return void this.#takeNoMore();
    }
    const name = nameOf(id);
    let timer: NodeJS.Timeout | undefined;
    const event: HeldEvent = {
      client,
      bytes: body.length,
      attempt,
      hasLeader: () => this.#hasLeader,
      end: (result) => {
        if (!this.#own.delete(event)) return;
        clearTimeout(timer);
        held.delete(name, event);
        if (result !== undefined) answer(result);
        this.#endIfDone();
      },
    };
    this.#own.add(event);
    held.add(name, event);
    if (limitMs !== undefined)
      timer = setTimeout(() => {
        this.#takeNoMore();
        event.end({ error: `not confirmed within ${limitMs / 1_000} s` });
      }, limitMs).unref();
    const n = Number(id.slice(id.lastIndexOf("/") + 1));
    const line = lineOf({ ...groups.eventOf(topic, job), n, missed: 0 }, "none");
    void this.#send(framed(`${line.slice(0, -1)},"attempt":${attempt}}`, stream.format, undefined));
  }

  #takeNoMore(): void {
    this.#isLeaving = true;
    void this.#leave(Number.POSITIVE_INFINITY);
    this.#endIfDone();
  }

  #endIfDone(): void {
    if (this.#isLeaving && this.#own.size === 0) this.#options.stream.end();
  }

  /** Events that come together travel together. */
  async #send(text: string): Promise<void> {
    const { stream, turn } = this.#options;
    this.#text += text;
    if (this.#isSending) return;
    this.#isSending = true;
    while (this.#text !== "") {
      await turn();
      const portion = this.#text;
      this.#text = "";
      if (stream.signal.aborted) break;
      await stream.write(portion);
      await stream.taken;
    }
    this.#isSending = false;
  }
}
