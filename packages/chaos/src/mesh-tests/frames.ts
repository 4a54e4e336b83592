/**
 * Tests the code that encodes frames into a byte stream and decodes them again. The frames must come out unchanged, no
 * matter how the stream is cut into chunks. A stream that ends inside a frame must be reported as truncated.
 */
import { DecodeError } from "@meshwork/base";
import { encodeFrame, FrameDecoder } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { type EndpointPair, openPair, type RawPeer, TEST_TAG } from "./endpoint-pair.js";
import { expectNone, type TestStage } from "./mesh-test.js";

const CASES = 256;
const MAX_FRAME_BYTES = 1 << 20;
/** Frame lengths close to the sizes of a frame header, of the decoder's first buffer and of a single read. */
const LENGTHS = [0, 1, 3, 4, 5, 1_023, 1_024, 1_025, 65_532, 65_536, 70_000];
/** The timeout for an answer. It is so long that even a slow machine does not reach it. */
export const ANSWER_LIMIT_MS = 60_000;

/** The frame encoder and decoder under test. frames.test.ts substitutes deliberately broken implementations. */
export interface Framing {
  readonly encode: (payload: Uint8Array) => Uint8Array;
  readonly decoder: (maxFrameBytes: number) => Pick<FrameDecoder, "push" | "end">;
}

export const FRAMING: Framing = { encode: encodeFrame, decoder: (maxFrameBytes) => new FrameDecoder(maxFrameBytes) };

export async function framerRoundTrip(stage: TestStage): Promise<string> {
  expectNone(roundTripProblems(FRAMING, stage.seed));
  return `${CASES} streams cut at random`;
}

export function roundTripProblems(framing: Framing, seed: number, cases = CASES): string[] {
  const random = new Random(seed, "framer round trip");
  return eachCase(cases, (index) => {
    const payloads = drawPayloads(random);
    const decoder = framing.decoder(MAX_FRAME_BYTES);
    const stream = Buffer.concat(payloads.map((payload) => framing.encode(payload)));
    const frames = drawChunks(stream, random).flatMap((chunk) => decoder.push(chunk));
    if (frames.length !== payloads.length) return `case ${index}: ${payloads.length} frames became ${frames.length}`;
    const wrong = payloads.findIndex((payload, at) => Buffer.compare(payload, frames[at] as Uint8Array) !== 0);
    if (wrong >= 0) return `case ${index}: frame ${wrong} of ${payloads[wrong]?.length} bytes came out different`;
    return decoder.end() === "clean" ? undefined : `case ${index}: a complete stream was reported as truncated`;
  });
}

export async function framerTruncation(stage: TestStage): Promise<string> {
  expectNone(truncationProblems(FRAMING, stage.seed));
  const pair = await openPair();
  try {
    expectNone(await wireTruncationProblems(pair));
  } finally {
    await pair.close();
  }
  return `${CASES} streams cut inside their last frame, and one on a real connection`;
}

export function truncationProblems(framing: Framing, seed: number, cases = CASES): string[] {
  const random = new Random(seed, "framer truncation");
  return eachCase(cases, (index) => {
    const payloads = drawPayloads(random);
    const frames = payloads.map((payload) => framing.encode(payload));
    const last = frames.at(-1) as Uint8Array;
    // In every second test case only the last byte is missing, which is the smallest possible truncation.
    const missing = index % 2 === 0 ? 1 : 1 + random.int(last.length - 1);
    const stream = Buffer.concat(frames);
    const decoder = framing.decoder(MAX_FRAME_BYTES);
    const whole = drawChunks(stream.subarray(0, stream.length - missing), random).flatMap((chunk) =>
      decoder.push(chunk),
    );
    if (whole.length !== payloads.length - 1)
      return `case ${index}: ${missing} bytes short, ${whole.length} of ${payloads.length} frames came out`;
    return decoder.end() === "truncated"
      ? undefined
      : `case ${index}: ${missing} bytes short, but reported as a clean end`;
  });
}

/**
 * Checks that a real endpoint detects a stream that ends inside a frame. The check writes raw bytes, because the normal
 * writer never truncates a frame.
 */
export async function wireTruncationProblems(pair: EndpointPair): Promise<string[]> {
  const heard = new Promise<string>((resolve) => {
    pair.b.handleStreams(TEST_TAG, async ({ recv }) => {
      try {
        const first = await recv.next();
        const second = await recv.next();
        resolve(second === null ? "a clean end" : `a frame of ${second.length} bytes after one of ${first?.length}`);
      } catch (error) {
        resolve(error instanceof DecodeError ? "truncated" : `${error}`);
      }
    });
  });
  const raw: RawPeer = await pair.dialRaw();
  const stream = await raw.link.openUni();
  const frames = [encodeFrame(Buffer.from("whole")), encodeFrame(Buffer.from("cut short")).subarray(0, -1)];
  await stream.write(Buffer.concat([Uint8Array.of(TEST_TAG), ...frames]));
  await stream.finish();
  const outcome = await within(heard, ANSWER_LIMIT_MS, "nothing");
  return outcome === "truncated" ? [] : [`a stream that ended inside a frame gave its reader ${outcome}`];
}

export async function within<T>(work: Promise<T>, ms: number, late: T): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<T>((resolve) => {
    timer = setTimeout(resolve, ms, late);
  });
  return Promise.race([work, timeout]).finally(() => clearTimeout(timer));
}

function eachCase(cases: number, check: (index: number) => string | undefined): string[] {
  const problems: string[] = [];
  for (let index = 0; index < cases; index++) {
    try {
      const problem = check(index);
      if (problem !== undefined) problems.push(problem);
    } catch (error) {
      problems.push(`case ${index}: ${(error as Error).message}`);
    }
  }
  return problems;
}

function drawPayloads(random: Random): Uint8Array[] {
  const draw = () => random.bytes(random.chance(0.5) ? random.pick(LENGTHS) : random.int(3_000));
  return Array.from({ length: 1 + random.int(4) }, draw);
}

/**
 * Cuts the stream into chunks of random size. In 30 % of the calls, the chunks have at most 7 bytes; otherwise they
 * have up to 40,000.
 */
function drawChunks(stream: Uint8Array, random: Random): Uint8Array[] {
  const largest = random.chance(0.3) ? 7 : 40_000;
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < stream.length; ) {
    const end = at + 1 + random.int(largest);
    chunks.push(stream.subarray(at, end));
    at = end;
  }
  return chunks;
}
