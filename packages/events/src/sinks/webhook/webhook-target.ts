/**
 * The target of a sink that sends events to an HTTP server, at least once and in order. It does no I/O itself, so it
 * also runs in the simulator. `WebhookLedger` stores its position and its dead letters.
 *
 * 1. Each call of the sink makes at most one request, so a crash repeats at most that request.
 * 2. If the receiver refuses a batch, the next batch has half as many events. Only a single event becomes a dead letter.
 * 3. After any other failure, the sink sends the same request again, for as long as it takes.
 * 4. An idle sink checks that it can connect. It sends no request, because a receiver may take any request for an event.
 *
 * @module @meshwork/events/webhook
 */
import { createHash } from "node:crypto";
import { MeshError, unlessAborted, withTimeout } from "@meshwork/base";
import { jobOf } from "../../groups/jobs.js";
import type { LeaderJob } from "../../groups/source.js";
import { WEBHOOK_PREFIX } from "../../groups/webhook-name.js";
import { SINK_PROBLEMS } from "../../problems/sink-problems.js";
import type { SentEvent, WebhookLedger } from "../../programs/webhook-ledger.js";
import {
  type Checkpoint,
  KeeperAway,
  type PlannedTarget,
  SetupError,
  type SinkBatch,
  type SinkConnection,
  TargetDown,
  type TargetHost,
  TryLater,
} from "../target.js";
import { doubtMs, errorOf, hintFor, retryAfterMs, verdictOf, type WebhookAnswer } from "./answers.js";
import { batchRequestFor, requestFor, signed, type WebhookRequest } from "./requests.js";

export { isWebhookName, WEBHOOK_PREFIX } from "../../groups/webhook-name.js";
export type { WebhookAnswer, WebhookRequest };

const SINGLE = { events: 1, lingerMs: 0 };
/** With its fields, a batch of small events stays below 1 MiB, which is the default limit of nginx. */
const BATCH = { events: 1_000, bytes: 256 * 1024 };
/** A request ends this long before the deadline of the sink's call, which would also end the lease. */
const RESERVE_MS = 2_000;
/** An idle sink connects to its receiver at this interval. */
const PROBE_MS = 60_000;

/** Sends one request, and rejects if there is no answer. The request ends when the signal aborts. */
export type Post = (request: WebhookRequest, signal: AbortSignal) => Promise<WebhookAnswer>;

export interface WebhookSettings {
  readonly name: string;
  /** The receiver's host and port. The rest of the address may be a secret. */
  readonly host: string;
  readonly isBatched: boolean;
  /** Returns the keys that sign the next request. */
  readonly keys: () => readonly Uint8Array[];
  /** Opens a pool of connections, which closes when the signal aborts. */
  readonly connect: (signal: AbortSignal) => Post;
  /** Opens a connection and closes it again. Rejects if that fails. */
  readonly probe?: (signal: AbortSignal) => Promise<void>;
  /** Adds to the hint for a refused login or signature. */
  readonly explain?: (hint: string) => string;
}

export const webhookNameFor = (address: string): string =>
  WEBHOOK_PREFIX + createHash("sha256").update(address).digest("hex").slice(0, 8);

/** What a sink remembers of its receiver's refusals. It outlives a connection. */
interface Refusals {
  lettersInRow: number;
  /** The event that is being tried again although it was refused, and the time of its first refusal. */
  doubted: { readonly id: string; readonly sinceMs: number } | undefined;
}

export function webhookTarget(settings: WebhookSettings): PlannedTarget {
  const { name, isBatched } = settings;
  const label = `${settings.host}/${name}`;
  return {
    ...{ label, noun: "webhook", missedIn: "the field missed", isShared: true, ownRecord: name },
    limits: isBatched ? BATCH : SINGLE,
    open: (host) => {
      const { events, topic, sinceMs } = host;
      const refusals = { lettersInRow: 0, doubted: undefined };
      const onNeighbour = (other: string) =>
        host.problems.raise(
          SINK_PROBLEMS["webhook-begins-anew"],
          other,
          `${name} is new and begins with the first event, although ${other} has sent events to the same host. If only the address has changed, stop the sink, and end the address with #${other.slice(WEBHOOK_PREFIX.length)}`,
        );
      return async (signal) => {
        // `mesh sink` may run inside a node of an earlier version.
        if (!("webhookLedger" in events))
          throw new SetupError("the running node is too old for a webhook", "restart the node");
        if (events.host.leaf !== undefined)
          throw new SetupError("a leaf cannot run the sink of a webhook", "run it on a full member");
        try {
          const ledger = events.webhookLedger(topic, { name, label, sinceMs, onNeighbour }, signal);
          return new Connection(settings, host, ledger, refusals, settings.connect(signal));
        } catch (error) {
          throw error instanceof MeshError ? new SetupError(error.detail, "choose another topic or name") : error;
        }
      };
    },
  };
}

class Connection implements SinkConnection {
  maxEvents: number | undefined;
  readonly #settings: WebhookSettings;
  readonly #host: TargetHost;
  readonly #ledger: WebhookLedger;
  readonly #refusals: Refusals;
  readonly #post: Post;
  #reachedAtMs = Number.NEGATIVE_INFINITY;

  constructor(settings: WebhookSettings, host: TargetHost, ledger: WebhookLedger, refusals: Refusals, post: Post) {
    this.#settings = settings;
    this.#host = host;
    this.#ledger = ledger;
    this.#refusals = refusals;
    this.#post = post;
  }

  async checkpoint(): Promise<Checkpoint> {
    const found = await this.#ledger.checkpoint();
    if (found !== undefined) return found;
    throw new KeeperAway(`no keeper of ${this.#host.topic.name} answers`, "start one, because it has the position");
  }

  async store(batch: SinkBatch, timeoutMs: number): Promise<boolean> {
    const { events } = batch;
    if (!this.#ledger.isAt(batch.from)) return false;
    const { maxEvents = BATCH.events } = this;
    // If the request fails, the next batch has the same events, and therefore the same id.
    this.maxEvents = events.length;
    const refusal = await this.#send(events, timeoutMs);
    if (refusal === undefined) {
      this.maxEvents = Math.max(maxEvents, 2 * events.length);
      this.#refusals.lettersInRow = 0;
    } else if (events.length > 1) {
      this.maxEvents = Math.ceil(events.length / 2);
      return false;
    } else {
      this.#checkDoubt(events[0]!.id, refusal);
      await this.#deadLetter(jobOf(events[0]!), refusal);
      this.#refusals.lettersInRow++;
    }
    await this.#ledger.advance(batch.from, batch.to, events.at(-1)!);
    return true;
  }

  async probe(timeoutMs: number): Promise<void> {
    const { probe } = this.#settings;
    if (probe && this.#host.clock.nowMs() - this.#reachedAtMs >= PROBE_MS) await this.#reach(probe, timeoutMs);
  }

  get hasRetries(): boolean {
    return this.#ledger.hasRetries;
  }

  async retry(timeoutMs: number): Promise<void> {
    const retry = await this.#ledger.nextRetry();
    if (retry === undefined || !this.#ledger.isCurrent) return;
    const { job, event } = retry;
    const refusal = event && (await this.#send([event], timeoutMs));
    if (event === undefined)
      this.#host.problems.raise(
        SINK_PROBLEMS["sink-event-refused"],
        "retries",
        `the event ${job.id} cannot be sent again, because its topic has deleted it`,
      );
    if (refusal !== undefined) await this.#deadLetter(job, refusal);
    await this.#ledger.settle(retry);
  }

  setFailing(isFailing: boolean): void {
    // `mesh sink` may run inside a node of an earlier version, whose ledger lacks this method.
    this.#ledger.setFailing?.(isFailing);
  }

  finish(): Promise<void> {
    return this.#ledger.finish();
  }

  /** Resolves with the answer if the receiver refuses the events for good. Throws `TryLater` after other failures. */
  async #send(events: readonly SentEvent[], timeoutMs: number): Promise<WebhookAnswer | undefined> {
    const { clock } = this.#host.events;
    const { isBatched, keys, explain = (hint) => hint } = this.#settings;
    const request = isBatched ? batchRequestFor(events) : requestFor(events[0]!);
    const answer = await this.#reach(
      (signal) => this.#post(signed(request, keys(), clock.wallMs()), signal),
      timeoutMs,
    );
    const verdict = verdictOf(answer);
    if (verdict !== "later") return verdict === "refused" ? answer : undefined;
    const { status } = answer;
    const afterMs = retryAfterMs(answer, clock.wallMs());
    const pause = afterMs > 0 ? `, and asks for a pause of ${Math.ceil(afterMs / 1_000)} s` : "";
    const hint = status === 401 || status === 403 ? explain(hintFor(status)) : hintFor(status);
    // A receiver that limits the rate of requests works as it should.
    throw new (status === 429 ? TryLater : TargetDown)(`the receiver answered ${status}${pause}`, hint, afterMs);
  }

  /** Throws `TargetDown` if the receiver does not answer. */
  async #reach<T>(contact: (signal: AbortSignal) => Promise<T>, timeoutMs: number): Promise<T> {
    const limitMs = timeoutMs - RESERVE_MS;
    const result = await withTimeout(this.#host.events.clock, limitMs, async (signal) => {
      try {
        return await unlessAborted(contact(signal), signal);
      } catch (error) {
        if (error instanceof MeshError) throw new TargetDown(error.detail, error.hint);
        const why = signal.aborted ? `has not answered for ${Math.round(limitMs / 1_000)} s` : "cannot be reached";
        const cause = signal.aborted ? "" : `: ${(error as Error).message}`;
        throw new TargetDown(`the receiver ${why}${cause}`, "check the address, and that the receiver runs");
      }
    });
    this.#reachedAtMs = this.#host.clock.nowMs();
    return result;
  }

  /** Throws `TryLater` while the refusal may be the fault of a setting, and not of this event. */
  #checkDoubt(id: string, { status }: WebhookAnswer): void {
    const refusals = this.#refusals;
    const nowMs = this.#host.clock.nowMs();
    if (refusals.doubted?.id !== id) refusals.doubted = { id, sinceMs: nowMs };
    if (nowMs - refusals.doubted.sinceMs >= doubtMs(refusals.lettersInRow)) return;
    throw new TryLater(
      `the receiver has refused ${refusals.lettersInRow + 1} events in a row, the last with ${status}`,
      "check the address and the secret, because the sink now stores dead letters ever more slowly",
    );
  }

  async #deadLetter(job: LeaderJob, answer: WebhookAnswer): Promise<void> {
    await this.#ledger.deadLetter(job, errorOf(answer));
    const [topic, { name }] = [this.#host.topic.name, this.#settings];
    this.#host.problems.raise(
      SINK_PROBLEMS["sink-event-refused"],
      "dead letters",
      `the receiver answered ${answer.status}, so the event ${job.id} is a dead letter; mesh groups failed ${topic} ${name} lists all of them, and mesh groups retry ${topic} ${name} sends them again`,
    );
  }
}
