/**
 * Tests streams between two real endpoints. An echo must return what was written. A stream that asks for an unknown
 * protocol must be rejected without harm to its connection.
 */

import { Random } from "@meshwork/protocol/testing";
import { CloseCode, type InboundStream, LinkError, type Transport } from "@meshwork/transport";
import { type EndpointPair, openPair, TEST_TAG } from "./endpoint-pair.js";
import { ANSWER_LIMIT_MS, within } from "./frames.js";
import { expectNone, type TestStage } from "./mesh-test.js";

const ECHO_FRAMES = 40;
const ECHO_FRAME_BYTES = 60_000;
/** Each stream starts with a byte that says which protocol the stream carries. No protocol uses these values. */
const UNKNOWN_TAGS = [0x00, 0x06, 0x42, 0x80, 0xff];

export async function biStreamEcho(stage: TestStage): Promise<string> {
  return withPair(async (pair) => {
    expectNone(await echoProblems(pair, stage.seed));
    return `${ECHO_FRAMES} frames of up to ${ECHO_FRAME_BYTES} bytes each way`;
  });
}

/** A stream handler that sends each frame back, written as a typical application would write it. */
export async function echo({ recv, send }: InboundStream): Promise<void> {
  for (let frame = await recv.next(); frame !== null; frame = await recv.next()) await send?.write(frame);
  await send?.finish();
}

export async function echoProblems(
  { a, b }: EndpointPair,
  seed: number,
  serve = echo,
  timeoutMs = ANSWER_LIMIT_MS,
): Promise<string[]> {
  b.handleStreams(TEST_TAG, serve);
  a.handleStreams(TEST_TAG, serve);
  return [...(await echoThrough(a, b, seed, timeoutMs)), ...(await echoThrough(b, a, seed + 1, timeoutMs))];
}

async function echoThrough(from: Transport, to: Transport, seed: number, timeoutMs: number): Promise<string[]> {
  const random = new Random(seed, "echo");
  const sent = Array.from({ length: ECHO_FRAMES }, () => random.bytes(random.int(ECHO_FRAME_BYTES)));
  const exchange = async () => {
    const { send, recv } = await from.openBi(to.id, TEST_TAG);
    const writing = (async () => {
      for (const frame of sent) await send.write(frame);
      await send.finish();
    })();
    // Avoid an unhandled rejection. If reading the echo fails, `writing` is never awaited, and it rejects when the
    // connection closes.
    writing.catch(() => {});
    const received: Uint8Array[] = [];
    for (let frame = await recv.next(); frame !== null; frame = await recv.next()) received.push(frame);
    await writing;
    return received;
  };
  const received = await within<Uint8Array[] | undefined>(exchange(), timeoutMs, undefined);
  if (received === undefined) return [`the echo did not end within ${timeoutMs / 1_000} s`];
  if (received.length !== sent.length) return [`${sent.length} frames were sent, ${received.length} came back`];
  const wrong = sent.findIndex((frame, at) => Buffer.compare(frame, received[at] as Uint8Array) !== 0);
  return wrong < 0 ? [] : [`frame ${wrong} came back different`];
}

export async function unknownTag(): Promise<string> {
  return withPair(async (pair) => {
    expectNone(await unknownTagProblems(pair));
    return `${UNKNOWN_TAGS.length} tags rejected with code ${CloseCode.unknownTag} and counted; the connection keeps working`;
  });
}

export async function unknownTagProblems(pair: EndpointPair): Promise<string[]> {
  const { b } = pair;
  const problems: string[] = [];
  const { link } = await pair.dialRaw();
  const before = b.counters.unknownTags;
  for (const tag of UNKNOWN_TAGS) {
    const { send, recv } = await link.openBi();
    await send.write(Uint8Array.of(tag, ...Buffer.from("a string")));
    const refusal = recv.read(1_024).then(
      (bytes) => (bytes === null ? "a clean end" : `${bytes.length} bytes`),
      (error: unknown) => (error instanceof LinkError && error.code === "reset" ? error.streamCode : `${error}`),
    );
    const outcome = await within<string | number | undefined>(refusal, ANSWER_LIMIT_MS, "nothing");
    if (outcome !== CloseCode.unknownTag) problems.push(`tag 0x${tag.toString(16)} was answered with ${outcome}`);
  }
  const counted = b.counters.unknownTags - before;
  if (counted !== UNKNOWN_TAGS.length) problems.push(`${UNKNOWN_TAGS.length} unknown tags, ${counted} counted`);
  return [...problems, ...(await servesStill(pair))];
}

/** A rejected stream must not harm the connection or its other streams. */
async function servesStill(pair: EndpointPair): Promise<string[]> {
  const problems = await echoProblems(pair, 1);
  return problems.map((problem) => `after the rejections: ${problem}`);
}

export async function withPair<T>(work: (pair: EndpointPair) => Promise<T>): Promise<T> {
  const pair = await openPair();
  try {
    return await work(pair);
  } finally {
    await pair.close();
  }
}
