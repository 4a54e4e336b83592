/** Reads streams with NATS's own client, as another program would. */
import { type JsMsg, jetstream } from "@nats-io/jetstream";
import { type ConnectionOptions, connect, type NatsConnection } from "@nats-io/transport-node";
import { PATIENT } from "./nats-servers.mjs";
import { eventually } from "./wait.mjs";

/** Resolves with a connection that outlasts restarts of the servers. */
export const connectPatiently = (options: ConnectionOptions): Promise<NatsConnection> =>
  eventually("NATS answers", () => connect({ maxReconnectAttempts: -1, reconnectTimeWait: 100, ...options }));

/** Resolves with all messages that the stream has now. */
export async function messagesOf(nats: NatsConnection, stream: string): Promise<JsMsg[]> {
  const js = jetstream(nats, PATIENT);
  const messages: JsMsg[] = [];
  if ((await (await js.streams.get(stream)).info()).state.messages === 0) return messages;
  for await (const message of await (await js.consumers.get(stream)).consume({ max_messages: 2_000 })) {
    messages.push(message);
    if (message.info.pending === 0) break;
  }
  return messages;
}
