/**
 * Asks one keeper which events it has. The query uses its own stream, separate from the streams of normal replication.
 * A node asks this before it deletes events because of their age.
 */
import { encodePosition, Incarnations, Position } from "@meshwork/log";
import { encodeTopicGive, encodeTopicRead, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { readHas } from "./channel.js";
import { withChannel } from "./opening.js";
import { refusalIn } from "./refusals.js";
import type { Replicator } from "./replicator.js";
import type { KeeperHas } from "./topic-core.js";

const ANSWER_MS = 5_000;

/**
 * Asks a keeper which events it has. Asking about this node's own events needs the right to write, and asking about all
 * events needs the right to read. Resolves with "refused" if this node lacks that right. Resolves with undefined if
 * the keeper does not answer, or if the replicator stops.
 */
export async function askKeeper(
  { options, deadlines }: Replicator,
  keeper: string,
  about: "own events" | "all events",
): Promise<KeeperHas | "refused" | undefined> {
  const { topic, log, network } = options;
  const end = new AbortController();
  const cancel = deadlines.after(ANSWER_MS, () => end.abort());
  try {
    const read = () => encodeTopicRead({ topic, after: encodePosition(log.seen), live: false, isKeeper: true });
    const opening =
      about === "all events"
        ? network.open(keeper, TOPIC_OPERATIONS.read, read())
        : network.open(
            keeper,
            TOPIC_OPERATIONS.give,
            encodeTopicGive({ topic, position: encodePosition(new Position()) }),
          );
    return await withChannel(opening, end.signal, (channel) =>
      readHas(channel, new Incarnations(log.seen.incarnations)),
    );
  } catch (error) {
    return refusalIn(error) === undefined ? undefined : "refused";
  } finally {
    cancel();
  }
}
