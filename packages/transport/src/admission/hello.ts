/**
 * The hello exchange that opens a `/meshwork/1` connection. The dialler opens the first bidirectional stream and sends
 * its hello. The acceptor answers with its own hello on the same stream.
 *
 * If a node's mesh has an authority, the node sends the mesh's charter after its hello. The receiver reads that charter
 * only if it may be newer than the receiver's own charter. Each end then uses the newest charter to decide whether to
 * admit the other end. The acceptor decides before it sends its hello, so a refused peer learns nothing about it.
 *
 * A connection whose hello is malformed is closed with `protocolViolation`. If no hello arrives in time, the connection
 * is closed with `helloTimeout`.
 */
import { DecodeError, MeshError } from "@meshwork/base";
import { decodeHello, encodeFrame, encodeHello, type Hello } from "@meshwork/protocol";
import { type Clock, withTimeout } from "../clock.js";
import { closeToken } from "../close-tokens.js";
import type { TransportCounters } from "../counters.js";
import type { TransportLimits } from "../limits.js";
import { type LinkBiStream, type LinkConnection, LinkError } from "../link/link.js";
import { StreamReader } from "../streams/stream-reader.js";
import { CloseCode } from "../types.js";
import type { Gatekeeper, Judgement } from "./gatekeeper.js";
import { refusalOf, refusedBy, refusedPeer } from "./refusals.js";

export interface HelloExchange {
  readonly link: LinkConnection;
  /**
   * Returns this node's hello, which is the first message on a connection. The function is called right before the
   * hello is sent, because a charter received from the peer can change the hello.
   */
  readonly own: () => Hello;
  readonly gate: Gatekeeper;
  /** Decides whether the peer may connect. */
  readonly judge: (hello: Hello) => Judgement;
  readonly clock: Clock;
  readonly limits: TransportLimits;
  readonly counters: TransportCounters;
}

export interface Greeting {
  readonly hello: Hello;
  readonly judgement: Judgement;
}

/** Returns the peer's hello. If it is missing, invalid or refused, closes the connection and rejects with a MeshError. */
export async function exchangeHello(exchange: HelloExchange): Promise<Greeting> {
  const { link, clock, limits } = exchange;
  const work = link.direction === "outbound" ? offer(exchange) : answer(exchange);
  try {
    return await withTimeout(
      clock,
      work,
      limits.helloTimeoutMs,
      () => new MeshError("MESH_E_TIMEOUT", `no hello from ${link.remoteId} within ${limits.helloTimeoutMs} ms`),
    );
  } catch (error) {
    if (error instanceof DecodeError) {
      link.close(CloseCode.protocolViolation, closeToken(CloseCode.protocolViolation));
      throw new MeshError("MESH_E_PROTOCOL", `invalid hello from ${link.remoteId}: ${error.message}`, { cause: error });
    }
    // If the peer has closed the connection, do not close it here too. The peer's close reason may not have arrived
    // yet, and a local close would hide it.
    const hasEnded = error instanceof LinkError && error.code === "closed";
    if (!hasEnded) link.close(CloseCode.helloTimeout, closeToken(CloseCode.helloTimeout));
    const refusal = refusalOf(await link.closed);
    throw refusal === undefined ? error : refusedBy(link.remoteId, refusal);
  }
}

async function offer(exchange: HelloExchange): Promise<Greeting> {
  const stream = await exchange.link.openBi();
  await send(stream, exchange);
  return receive(stream, exchange);
}

async function answer(exchange: HelloExchange): Promise<Greeting> {
  const { link } = exchange;
  const stream = await link.acceptBi();
  if (stream === null)
    throw new MeshError("MESH_E_UNREACHABLE", `${link.remoteId} closed the connection before its hello`);
  const greeting = await receive(stream, exchange);
  await send(stream, exchange);
  return greeting;
}

/**
 * Sends this node's handshake message (the hello) and the charters in one write. A peer with an older version of
 * meshwork stops the stream once it has read the hello, so a second write could fail.
 */
async function send(stream: LinkBiStream, { own, gate, counters }: HelloExchange): Promise<void> {
  const bytes = Buffer.concat([encodeHello(own()), ...gate.charters()].map(encodeFrame));
  await stream.send.write(bytes);
  counters.count("sent", "hello", 1, bytes.length);
  await stream.send.finish();
}

async function receive(
  stream: LinkBiStream,
  { link, gate, judge, limits, counters }: HelloExchange,
): Promise<Greeting> {
  const reader = new StreamReader(stream.recv, {
    maxFrameBytes: limits.helloMaxBytes,
    onReceived: (_frames, bytes) => counters.count("received", "hello", 1, bytes),
  });
  const frame = await reader.next();
  if (frame === null) throw new DecodeError("the stream ended before the hello");
  const hello = decodeHello(frame);
  await receiveCharters(reader, hello, gate);
  reader.stop(CloseCode.shutdown);
  const judgement = judge(hello);
  if (judgement.refused !== undefined) {
    link.close(CloseCode.notAdmitted, judgement.refused);
    throw refusedPeer(link.remoteId, judgement.refused);
  }
  return { hello, judgement };
}

async function receiveCharters(reader: StreamReader, { credentials = [] }: Hello, gate: Gatekeeper): Promise<void> {
  if (!credentials.some((credential) => gate.mayBeNewer(credential))) return;
  for (const { charterSerial } of credentials) {
    if (charterSerial === 0) continue;
    const charter = await reader.next();
    if (charter === null) return;
    gate.learnCharter(charter);
  }
}
