/**
 * Sends a burst of messages to a stream, without waiting between them. The stream stores the burst only if the subject
 * still ends with the message that the sink expects, and it never stores a message without the messages before it.
 *
 * The first message has the condition. The further messages are tied to it in one of two ways:
 *
 * - An atomic batch is stored as a whole, or not at all.
 * - In a chain, each message names the id of the message before it, and is refused unless that is the stream's last
 *   message. Each replica checks this for itself, and replicas may disagree after a restart. So only a stream with one
 *   replica gets chains.
 *
 * The ids are new for each burst, so nothing depends on the stream's window for duplicates.
 */
import { randomBytes } from "node:crypto";
import { errors, type MsgHdrs, type NatsConnection } from "@nats-io/transport-node";
import { Frames } from "./frames.js";
import { blockOf, line } from "./header-block.js";
import { answerMs, type Refusal, type Stream, type StreamConfig } from "./stream.js";

export const EXPECTED_HEADER = "Nats-Expected-Last-Subject-Sequence";
/** A server takes at most this many messages in an atomic batch, unless it is configured otherwise. */
export const MAX_BATCH_MESSAGES = 1_000;
/**
 * A long chain keeps the server busy while the sink reads its next events. Older servers drop messages if 10,000 of
 * them wait for one stream.
 */
export const MAX_CHAIN_MESSAGES = 5_000;
/** The headers that `sendBurst` adds take at most this many bytes, besides the stream's name. */
export const CONTROL_BYTES = 180;
/** JetStream's codes for a wrong last id, and for a wrong last sequence. */
const CONFLICTS = [10070, 10071, 10164];
const NO_STREAM: Refusal = { code: 503, description: "no stream takes the subject" };
const NOT_OF_STREAM: Refusal = { code: 503, description: "a program other than JetStream answers on the subject" };

export interface Outgoing {
  /** The message's header lines. */
  readonly lines: string;
  readonly linesBytes: number;
  readonly body: Uint8Array;
}

/** With "none", each message needs a burst of its own. */
export type Tie = "batch" | "chain" | "none";

export function tiesFor(config: StreamConfig, version: string | undefined): readonly Tie[] {
  if (config.num_replicas === 1) return config.allow_atomic ? ["batch", "chain"] : ["chain"];
  return config.allow_atomic && hasSafeBatches(version) ? ["batch"] : ["none"];
}

/**
 * Chooses the tie that has been faster. A chain costs the server less, unless the server syncs each message or others
 * publish in between. Neither can be seen in the stream's settings.
 */
export class TieChoice {
  readonly #msPerMessage: Record<Tie, number> = { batch: 0, chain: 0, none: 0 };

  among(ties: readonly Tie[]): Tie {
    return ties.reduce((best, tie) => (this.#msPerMessage[tie] < this.#msPerMessage[best] ? tie : best));
  }

  /** A refused burst counts as one message. The other ties improve a little, so that they get another try. */
  record(tie: Tie, tookMs: number, sent: number, answer: number | BurstRefusal): void {
    // A batch would have been refused too, because the server checks a batch at its end, but a chain at its start.
    if (tie === "chain" && typeof answer !== "number" && !answer.isPartial) return;
    const messages = typeof answer === "number" ? sent : 1;
    for (const other of ["batch", "chain"] as const) this.#msPerMessage[other] *= 0.995;
    const before = this.#msPerMessage[tie];
    this.#msPerMessage[tie] = before === 0 ? tookMs / messages : 0.75 * before + (0.25 * tookMs) / messages;
  }
}

/** Earlier servers, such as 2.12.3, can panic when a replica catches up on atomic batches. */
export function hasSafeBatches(version = "0"): boolean {
  const [major = 0, minor = 0, patch = 0] = version.split(/[.-]/).map(Number);
  return major > 2 || minor > 14 || (minor === 14 && patch > 2) || (minor === 12 && patch > 11);
}

/** Whether the refusal means that somebody else has published in between. */
export const isConflict = ({ err_code = 0 }: Refusal): boolean => CONFLICTS.includes(err_code);

export interface BurstRefusal extends Refusal {
  /** True if the stream has stored the first messages of a chain. */
  readonly isPartial: boolean;
}

/** Resolves with the sequence of the last message, or with the first refusal. */
export async function sendBurst(
  { nats, name }: Stream,
  subject: string,
  messages: readonly Outgoing[],
  { tie, expected, bytes }: { readonly tie: Tie; readonly expected: number; readonly bytes: number },
): Promise<number | BurstRefusal> {
  const id = randomBytes(6).toString("base64url");
  const last = messages.length - 1;
  const answers: Promise<number | Refusal>[] = [];
  const frames = new Frames(nats, subject);
  for (const [at, { lines, linesBytes, body }] of messages.entries()) {
    // These lines come first, because some servers take the first occurrence of a name, even within another header.
    let control = at === 0 ? line(EXPECTED_HEADER, expected) + line("Nats-Expected-Stream", name) : "";
    if (last > 0 && tie === "batch") {
      control += `Nats-Batch-Id: ${id}\r\nNats-Batch-Sequence: ${at + 1}\r\n`;
      if (at === last) control += line("Nats-Batch-Commit", 1);
    } else if (last > 0) {
      control += `Nats-Msg-Id: ${id}.${at}\r\n`;
      if (at > 0) control += `Nats-Expected-Last-Msg-Id: ${id}.${at - 1}\r\n`;
    }
    if (at > 0 && at < last) frames.add(control, lines, linesBytes, body);
    else {
      frames.send();
      answers.push(publishAndWait(nats, subject, body, blockOf(control + lines), bytes));
    }
  }
  const [first = 0, end = first] = await Promise.all(answers);
  if (typeof first !== "number") return { ...first, isPartial: false };
  if (typeof end !== "number") return { ...end, isPartial: first > 0 };
  return end > 0 ? end : { ...NOT_OF_STREAM, isPartial: true };
}

/**
 * Resolves with the message's sequence, with 0 for a message of an unfinished batch, or with the stream's refusal.
 * `bytes` says how much has to travel before the answer can come.
 */
export async function publishAndWait(
  nats: NatsConnection,
  subject: string,
  body: Uint8Array,
  headers: MsgHdrs,
  bytes: number,
): Promise<number | Refusal> {
  try {
    const reply = await nats.request(subject, body, { headers, timeout: answerMs(bytes) });
    if (reply.data.length === 0) return 0;
    const { seq = 0, error } = reply.json<{ seq?: number; error?: Refusal }>();
    return error ?? seq;
  } catch (error) {
    if (error instanceof errors.RequestError && error.isNoResponders()) return NO_STREAM;
    throw error;
  }
}
