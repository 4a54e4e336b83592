/** Opens TCP sockets and raw QUIC streams, on which a test can send arbitrary bytes to a node. */
import { once } from "node:events";
import { connect } from "node:net";
import type { LinkConnection } from "@meshwork/transport";

export interface Wire {
  /** Resolves when the other end has taken the bytes, or has gone. */
  write(bytes: Uint8Array): Promise<void>;
  readonly isClosed: boolean;
  close(): void;
}

/**
 * Opens a connection. `isRead` says whether the test's client reads the node's answers. Resolves with undefined if the
 * node accepts no further connection.
 */
export type Open = (isRead: boolean) => Promise<Wire | undefined>;

/**
 * Connects over TCP from `localAddress`, so that each of the test's clients has its own IP address, as on a real
 * network.
 */
export const overTcp =
  (port: number, localAddress: string): Open =>
  async (isRead) => {
    const socket = connect({ port, host: "127.0.0.1", localAddress }).on("error", () => {});
    if (!(await once(socket, "connect").catch(() => false))) return undefined;
    if (isRead) socket.resume();
    return {
      write: (bytes) => new Promise((resolve) => socket.write(bytes, () => resolve())),
      get isClosed() {
        return socket.destroyed;
      },
      close: () => void (socket.destroyed || socket.resetAndDestroy()),
    };
  };

export const overQuic =
  (link: () => Promise<LinkConnection>, tag: number, isOneWay = false): Open =>
  async (isRead) => {
    const connection = await link().catch(() => undefined);
    const opening = isOneWay ? connection?.openUni().then((send) => ({ send, recv: undefined })) : connection?.openBi();
    const stream = await opening?.catch(() => undefined);
    if (stream === undefined) return undefined;
    const { send, recv } = stream;
    const wire = {
      isClosed: false,
      write: async (bytes: Uint8Array) => {
        try {
          await send.write(bytes);
        } catch {
          wire.close();
        }
      },
      close: () => {
        wire.isClosed = true;
        send.reset(0).catch(() => {});
        recv?.stop(0);
      },
    };
    const readAll = async () => {
      while ((await recv!.read(65_536)) !== null);
    };
    if (isRead && recv !== undefined) void readAll().then(wire.close, wire.close);
    await wire.write(Uint8Array.of(tag));
    return wire;
  };
