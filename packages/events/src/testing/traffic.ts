import type { VirtualNode } from "./virtual-node.js";

export interface Message {
  readonly kind: "call" | "sent" | "received";
  readonly peer: string;
  readonly bytes: number;
}

/** Records the requests and streams that a node begins from now on, and each chunk on those streams. */
export function recordTraffic({ network }: VirtualNode): Message[] {
  const messages: Message[] = [];
  const [open, request] = [network.open.bind(network), network.request.bind(network)];
  const record = <T extends Uint8Array>(kind: Message["kind"], peer: string, content: T): T => {
    messages.push({ kind, peer, bytes: content.length });
    return content;
  };
  network.request = (to, operation, body, timeoutMs) => request(to, operation, record("call", to, body), timeoutMs);
  network.open = async (to, operation, body) => {
    const channel = await open(to, operation, record("call", to, body));
    const [write, read] = [channel.write.bind(channel), channel.read.bind(channel)];
    channel.write = (bytes) => write(record("sent", to, bytes));
    channel.read = (take) => read((chunk) => take(record("received", to, chunk)));
    return channel;
  };
  return messages;
}

export const bytesOf = (messages: readonly Message[], kind: Message["kind"]): number =>
  messages.reduce((sum, message) => sum + (message.kind === kind ? message.bytes : 0), 0);
