/**
 * Reads a stream's messages in order, with many messages in flight. The consumer lives only as long as the read, and
 * needs no acknowledgements. If a message is lost on its way, the read fails, and its caller begins again.
 *
 * A read holds the messages of at most two pulls: those that the caller has got, and those that are arriving.
 */
import { createInbox, type Msg, type MsgHdrsImpl } from "@nats-io/transport-node";
import { unavailable } from "./connection.js";
import { headersOf } from "./header-block.js";
import type { Message, Stream } from "./stream.js";

const PULL_MESSAGES = 4_000;
const PULL_BYTES = 4 * 1024 * 1024;
/** The server ends a pull after this time, which shows that the consumer still exists. */
const EXPIRES_MS = 2_000;
const SILENT_MS = 2 * EXPIRES_MS;
/** These statuses end a pull normally. */
const PULL_ENDED = /^408|^409 (Message Size Exceeds MaxBytes|Batch Completed)/i;

export type Start =
  | { readonly deliver_policy: "by_start_sequence"; readonly opt_start_seq: number }
  | { readonly deliver_policy: "by_start_time"; readonly opt_start_time: string };

export const fromSequence = (opt_start_seq: number): Start => ({ deliver_policy: "by_start_sequence", opt_start_seq });

/** Yields the messages that have arrived, and an empty array whenever a pull has ended without any. It never ends. */
export async function* pull(
  stream: Stream,
  config: Start & { readonly filter_subject?: string; readonly headers_only?: boolean },
): AsyncGenerator<Message[]> {
  const { nats } = stream;
  const consumer = `${stream.name}.${await stream.addConsumer(config)}`;
  const inbox = createInbox((nats as { options?: { inboxPrefix?: string } }).options?.inboxPrefix);
  // A pull must have room for the largest message and for the server's additions.
  const max_bytes = Math.max(PULL_BYTES, 2 * (nats.info?.max_payload ?? 0));
  const request = JSON.stringify({ batch: PULL_MESSAGES, max_bytes, expires: EXPIRES_MS * 1e6 });
  let arrived: Message[] = [];
  let [pulls, wanted, delivered] = [0, 0, 0];
  let failure: unknown;
  let wake = (): void => {};

  const receive = (message: Msg): void => {
    if (message.reply) {
      // The reply subject ends with the stream's sequence, the consumer's sequence and the time. Its longer form
      // begins with a domain and an account.
      const tokens = message.reply.split(".");
      const at = tokens.length === 9 ? 5 : 7;
      if (Number(tokens[at + 1]) !== ++delivered) failure ??= unavailable("a message from NATS was lost on its way");
      if (failure !== undefined) return;
      const { subject, data: body } = message;
      arrived.push({
        sequence: Number(tokens[at]),
        subject,
        timeNs: tokens[at + 2]!,
        headers: headersOf(message),
        body,
      });
      wanted--;
    } else if (message.subject === `${inbox}.${pulls}`) {
      const { status } = message.headers as MsgHdrsImpl;
      if (PULL_ENDED.test(status)) wanted = 0;
      else failure ??= unavailable(`JetStream has ended the read of ${stream.name}: ${status}`);
    }
  };
  const subscription = nats.subscribe(`${inbox}.*`, {
    callback: (error, message) => {
      if (error === null) receive(message);
      else failure ??= error;
      wake();
    },
  });
  void subscription.closed.then(() => {
    failure ??= unavailable("the connection to NATS is closed");
    wake();
  });
  const pullMore = (): void => {
    wanted = PULL_MESSAGES;
    nats.publish(`${stream.api}.CONSUMER.MSG.NEXT.${consumer}`, request, { reply: `${inbox}.${++pulls}` });
  };
  const hasNews = (): boolean => arrived.length > 0 || wanted <= 0 || failure !== undefined;

  try {
    for (pullMore(); ; ) {
      while (!hasNews()) {
        const isWoken = await new Promise<boolean>((resolve) => {
          const timer = setTimeout(resolve, SILENT_MS, false);
          wake = () => {
            wake = () => {};
            clearTimeout(timer);
            resolve(true);
          };
        });
        // A large message may still be on a slow uplink. The answer to a ping arrives after it.
        if (!isWoken) await Promise.race([nats.flush(), subscription.closed]);
        if (!isWoken && !hasNews()) throw unavailable(`JetStream sends nothing from ${stream.name}`);
      }
      if (failure !== undefined) throw failure;
      const messages = arrived;
      arrived = [];
      if (wanted <= 0) pullMore();
      yield messages;
    }
  } finally {
    subscription.unsubscribe();
    if (!nats.isClosed()) nats.publish(`${stream.api}.CONSUMER.DELETE.${consumer}`, "", { reply: inbox });
  }
}
