/** Asks one keeper which events it has. Each question uses a stream of its own, which ends with the answer. */
import { encodePosition, Incarnations, Position } from "@meshwork/log";
import { encodeTopicGive, encodeTopicRead, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { encodeForRequest, readHas } from "./channel.js";
import type { KeeperHas } from "./core-types.js";
import { withChannel } from "./opening.js";
import { refusalIn } from "./refusals.js";
import type { Replication } from "./replication.js";

const ANSWER_MS = 5_000;

interface Asking {
  /** Ends the question. Without a signal, the question ends after `ANSWER_MS`, or when the replicator stops. */
  readonly signal?: AbortSignal;
  /** A question about this node's own events tells the keeper the incarnations of this position. */
  readonly own?: Position;
  /** The answer's incarnations are added to this list. By default, they are kept apart from those of the log. */
  readonly incarnations?: Incarnations;
}

interface KeeperReply {
  /** Undefined if the keeper has not answered. `error` then says why. */
  readonly has?: KeeperHas;
  readonly error?: unknown;
  /** True if this node lacks the right to ask. */
  readonly isRefused: boolean;
}

/**
 * Asks a keeper which events it has, and never rejects. Asking about this node's own events needs the right to write,
 * and asking about all events needs the right to read.
 */
export async function askKeeper(
  { options: { topic, log, network }, deadlines }: Replication,
  keeper: string,
  about: "own events" | "all events",
  { signal, own = new Position(), incarnations = new Incarnations(log.seen.incarnations) }: Asking = {},
): Promise<KeeperReply> {
  const timeout = new AbortController();
  const cancel = signal === undefined ? deadlines.after(ANSWER_MS, () => timeout.abort()) : undefined;
  try {
    // A keeper begins each push and each read by saying which events it has.
    const [operation, body] =
      about === "own events"
        ? [TOPIC_OPERATIONS.give, encodeTopicGive({ topic, position: encodeForRequest(own) })]
        : [
            TOPIC_OPERATIONS.read,
            encodeTopicRead({ topic, after: encodePosition(log.seen), live: false, isKeeper: true }),
          ];
    const opening = network.open(keeper, operation, body);
    const has = await withChannel(opening, signal ?? timeout.signal, (channel) => readHas(channel, incarnations, log));
    return { has, isRefused: false };
  } catch (error) {
    return { error, isRefused: refusalIn(error) !== undefined };
  } finally {
    cancel?.();
  }
}
