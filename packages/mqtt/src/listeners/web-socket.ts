/** Serves MQTT over WebSocket on the node's HTTP port, because browsers cannot open plain TCP connections. */
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { ClientError, type OnRefused, type Places, serveWebSockets, type Upgrade } from "@meshwork/clients";
import type { RealHost } from "@meshwork/node/parts";
import { type WebSocket, WebSocketServer } from "ws";
import { LimitError } from "../limits.js";
import { Reason } from "../packets/packet.js";
import type { Framing, Incoming } from "./incoming.js";

const WEB_SOCKET_PATH = "/mqtt";
const SUBPROTOCOLS = ["mqtt", "mqttv3.1"];
/**
 * A WebSocket frame may be this many times as large as the largest allowed MQTT packet, because some clients put
 * several packets into a frame. A slightly oversized packet also fits into such a frame, so the hub can answer it with
 * an MQTT error.
 */
const PACKETS_OF_FRAME = 2;
const FRAME_HEAD_BYTES = 6;
/** A pong frame takes about this much memory until the client reads it. */
const PONG_BYTES = 600;
/** The approximate memory overhead of one buffered WebSocket fragment, or of one chunk from the socket. */
const PIECE_BYTES = 250;
/** Common WebSocket libraries split a message into fragments of at least this size. */
const USUAL_FRAGMENT_BYTES = 4 * 1024;
/** The approximate CPU time that the WebSocket library needs for one frame. */
const FRAME_MS = 0.001;

/**
 * The WebSockets that are paused because their MQTT user has used up its CPU time. They stay paused even if their
 * stream asks for more data.
 */
const waitingForTime = new WeakSet<WebSocket>();

/** Serves MQTT over WebSocket on the node's HTTP port. Returns false if the node has no HTTP port. */
export function acceptWebSockets(
  host: RealHost,
  places: Places,
  packetBytes: number,
  onIncoming: (incoming: Incoming) => void,
  onRefused: OnRefused,
): boolean {
  const maxFragments = Math.max(64, Math.ceil(packetBytes / USUAL_FRAGMENT_BYTES) + 1);
  const server = new WebSocketServer({
    maxFragments,
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    maxPayload: PACKETS_OF_FRAME * packetBytes,
    handleProtocols: (offered) => SUBPROTOCOLS.find((protocol) => offered.has(protocol)) ?? false,
  });
  const serve = ({ request, socket, head, client, isOpenTo, trust }: Upgrade) => {
    const offered = (request.headers["sec-websocket-protocol"] ?? "").split(",").map((name) => name.trim());
    if (!SUBPROTOCOLS.some((protocol) => offered.includes(protocol)))
      throw new ClientError("MESH_E_INVALID_INPUT", `${WEB_SOCKET_PATH} needs the WebSocket subprotocol mqtt`);
    const place = places.add(socket);
    if (place === undefined) return;
    server.handleUpgrade(request, socket, head, (webSocket) => {
      const address = socket.remoteAddress ?? "";
      webSocket.on("error", ({ code }: NodeJS.ErrnoException) => {
        if (code === "WS_ERR_UNSUPPORTED_MESSAGE_LENGTH")
          onRefused(address, new LimitError(Reason.packetTooLarge, "its WebSocket frame is too large", "packetBytes"));
      });
      const stream = streamOf(webSocket);
      onIncoming({
        stream,
        framing: framingOf(webSocket, socket, stream, maxFragments),
        address,
        isLocal: false,
        ...(client !== undefined && { client }),
        isOpenTo,
        trust: (user, isReplacing) => {
          trust();
          return place.trust(user, isReplacing);
        },
      });
      // A client may send only a limited number of bytes before it logs in. Count them at the TCP socket, because the
      // WebSocket's stream does not see incomplete frames.
      place.limit(socket);
    });
  };
  return serveWebSockets(host, { path: WEB_SOCKET_PATH, serve });
}

function framingOf(webSocket: WebSocket, socket: Socket, stream: Duplex, maxFragments: number): Framing {
  let completeBytes = socket.bytesRead;
  let controlFrames = 0;
  let reads = 0;
  let framesOfRead = 0;
  webSocket.on("message", () => {
    framesOfRead++;
    // Update `completeBytes` only once per read from the socket, because one read can bring ten thousand messages.
    if (reads > 0) completeBytes = socket.bytesRead;
    reads = 0;
  });
  const onControl = ({ length }: Buffer) => {
    framesOfRead++;
    completeBytes += FRAME_HEAD_BYTES + length;
    if (completeBytes >= socket.bytesRead) reads = 0;
    controlFrames = webSocket.bufferedAmount > 0 ? controlFrames + 1 : 0;
  };
  webSocket.on("ping", onControl).on("pong", onControl);
  return {
    bufferedBytes: () => {
      const unsent = webSocket.bufferedAmount && PONG_BYTES * controlFrames;
      const unfinished = Math.max(0, socket.bytesRead - completeBytes);
      // The WebSocket library does not report how many fragments it buffers, so assume the worst case, in which all
      // fragments have the minimum size.
      const pieces = reads + Math.min(maxFragments, Math.floor(unfinished / FRAME_HEAD_BYTES));
      return unfinished + PIECE_BYTES * pieces + unsent + stream.readableLength;
    },
    onRead: (listener, spend) =>
      socket.prependListener("data", () => {
        reads++;
        framesOfRead = 0;
        const turn = listener();
        if (turn === undefined || waitingForTime.has(webSocket)) return;
        waitingForTime.add(webSocket);
        webSocket.pause();
        void turn.then(() => {
          waitingForTime.delete(webSocket);
          // Charge the CPU time of the next socket read to the MQTT user in advance, because the processing of a read
          // cannot be interrupted. The time is estimated from the previous read. Without this charge, the user would
          // still seem to have CPU time left, and all its paused sockets would resume in the same turn of the event
          // loop.
          spend(FRAME_MS * framesOfRead);
          if (stream.readableLength < stream.readableHighWaterMark) webSocket.resume();
        });
      }),
  };
}

/** Turns a WebSocket into a byte stream, because MQTT packets may begin and end anywhere in a frame. */
function streamOf(webSocket: WebSocket): Duplex {
  const stream = new Duplex({
    // As with a TCP socket, the writable side ends automatically when the peer has ended.
    allowHalfOpen: false,
    read: () => waitingForTime.has(webSocket) || webSocket.resume(),
    write: (chunk: Buffer, _, done) => webSocket.send(chunk, done),
    final: (done) => {
      webSocket.close();
      done();
    },
    destroy: (error, done) => {
      webSocket.terminate();
      done(error);
    },
  });
  stream.on("error", () => {});
  /**
   * Combine all frames from one socket read into one chunk. Otherwise a client that sends each byte as a frame would
   * create one chunk per byte.
   */
  const frames: Buffer[] = [];
  const flush = () => {
    if (frames.length === 0) return;
    const bytes = frames.length === 1 ? frames[0] : Buffer.concat(frames);
    frames.length = 0;
    if (!stream.destroyed && !stream.push(bytes)) webSocket.pause();
  };
  const afterFrames = (end: () => void) => {
    flush();
    end();
  };
  webSocket.on("message", (data: Buffer, isBinary) => {
    // The MQTT standard requires closing the connection when a text frame arrives.
    if (!isBinary) afterFrames(() => stream.destroy());
    else if (data.length > 0 && frames.push(data) === 1) process.nextTick(flush);
  });
  webSocket.on("error", (error) => afterFrames(() => stream.destroy(error)));
  webSocket.on("close", () => afterFrames(() => stream.push(null)));
  return stream;
}
