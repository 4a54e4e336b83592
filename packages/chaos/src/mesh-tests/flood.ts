/**
 * Two tests under load:
 * - Flood: 32 concurrent loops send requests to a node for ten seconds over one connection. No request may fail.
 * - Back-pressure: if nobody reads a stream, only that stream's writer may be blocked. The writer's queue must stay
 *   bounded.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type MeshNode, startNode } from "@meshwork/node";
import { DEFAULT_LIMITS } from "@meshwork/transport";
import { type EndpointPair, TEST_TAG } from "./endpoint-pair.js";
import { ANSWER_LIMIT_MS, within } from "./frames.js";
import { expectNone, type TestStage } from "./mesh-test.js";
import { echo, withPair } from "./streams.js";

const WORKERS = 32;
const FLOOD_MS = 10_000;
const BODY = Buffer.alloc(1_024, 7);
/** The flood must complete at least this many round trips. */
const LEAST_ROUND_TRIPS = 2_000;
const HELD_TAG = TEST_TAG + 1;
const FRAME_BYTES = 65_536;
/**
 * The number of frames that the test writes to a stream that nobody reads. They add up to 16 MiB, which is more than
 * all flow-control windows and queues can hold.
 */
const FRAMES = 256;
/** The sender on a stream counts as blocked by back-pressure if it has sent no frame for this long. */
const STILL_MS = 500;
/**
 * The test blocks one stream by not reading it. Meanwhile, an echo request on a second stream must be answered within
 * this time.
 */
const OTHER_WITHIN_MS = 10_000;
const JOIN_MS = 60_000;

export interface FloodFigures {
  readonly roundTrips: number;
  readonly errors: readonly string[];
  readonly wrongReplies: number;
  /** The number of connections that were opened during the flood of requests. */
  readonly connectionsOpened: number;
}

export async function streamFlood(stage: TestStage): Promise<string> {
  const figures = await withTwoNodes((asker, answerer) => flood(asker, answerer, stage));
  expectNone(floodProblems(figures));
  stage.progress(`${figures.roundTrips} round trips; now testing back-pressure`);
  await withPair(async (pair) => expectNone(await backPressureProblems(pair)));
  return `${figures.roundTrips} round trips of ${WORKERS} workers in ${FLOOD_MS / 1_000} s on one connection; an unread stream blocked only its own writer`;
}

export function floodProblems({ roundTrips, errors, wrongReplies, connectionsOpened }: FloodFigures): string[] {
  const problems: string[] = [];
  if (errors.length > 0) problems.push(`${errors.length} errors, the first ${errors[0]}`);
  if (wrongReplies > 0) problems.push(`${wrongReplies} replies differed from the request`);
  if (roundTrips < LEAST_ROUND_TRIPS)
    problems.push(`${roundTrips} round trips instead of at least ${LEAST_ROUND_TRIPS}`);
  if (connectionsOpened > 0) problems.push(`${connectionsOpened} additional connections were opened`);
  return problems;
}

async function flood(asker: MeshNode, answerer: MeshNode, { signal }: TestStage): Promise<FloodFigures> {
  answerer.handle("test.echo", ({ body }) => ({ body }));
  // Open the connection with a first request, so that it does not count as a connection that the flood opened.
  await asker.request(answerer.name, "test.echo", BODY);
  const openedBefore = asker.stats().connectionsOpened;
  const figures = { roundTrips: 0, errors: [] as string[], wrongReplies: 0 };
  const untilMs = performance.now() + FLOOD_MS;
  const work = async () => {
    while (performance.now() < untilMs && !signal.aborted) {
      try {
        const { body } = await asker.request(answerer.name, "test.echo", BODY);
        figures.roundTrips += 1;
        if (Buffer.compare(body, BODY) !== 0) figures.wrongReplies += 1;
      } catch (error) {
        figures.errors.push((error as Error).message);
        if (figures.errors.length > WORKERS) return;
      }
    }
  };
  await Promise.all(Array.from({ length: WORKERS }, work));
  return { ...figures, connectionsOpened: asker.stats().connectionsOpened - openedBefore };
}

/**
 * Checks back-pressure: a stream that nobody reads must block its own writer, while a second stream keeps working.
 * Returns the problems found.
 */
export async function backPressureProblems(
  { a, b }: EndpointPair,
  { stillMs = STILL_MS, otherWithinMs = OTHER_WITHIN_MS } = {},
): Promise<string[]> {
  const maxQueuedBytes = DEFAULT_LIMITS.streamQueueBytes;
  const problems: string[] = [];
  let open: () => void = () => {};
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  let received = 0;
  let disordered = false;
  const read = new Promise<void>((resolve) => {
    b.handleStreams(HELD_TAG, async ({ recv }) => {
      await opened;
      for (let frame = await recv.next(); frame !== null; frame = await recv.next()) {
        if (Buffer.from(frame).readUInt32BE(0) !== received) disordered = true;
        received += 1;
      }
      resolve();
    });
  });
  b.handleStreams(TEST_TAG, echo);
  const writer = await a.openUni(b.id, HELD_TAG);
  let written = 0;
  let mostQueuedBytes = 0;
  const writing = (async () => {
    for (let index = 0; index < FRAMES; index++) {
      const frame = Buffer.alloc(FRAME_BYTES);
      frame.writeUInt32BE(index, 0);
      const handed = writer.write(frame);
      mostQueuedBytes = Math.max(mostQueuedBytes, writer.queuedBytes);
      await handed;
      written += 1;
    }
    await writer.finish();
  })();
  writing.catch(() => {});
  for (let before = -1; written !== before && written < FRAMES; ) {
    before = written;
    await sleep(stillMs);
  }
  if (written === FRAMES) problems.push(`${FRAMES} frames left although the reader did not read`);
  if (mostQueuedBytes > maxQueuedBytes)
    problems.push(`${mostQueuedBytes} bytes were queued, the limit is ${maxQueuedBytes}`);
  if (!(await within(oneEcho(a, b), otherWithinMs, false))) problems.push("another stream was blocked too");
  open();
  const drained = await within(
    Promise.all([read, writing]).then(() => true),
    ANSWER_LIMIT_MS,
    false,
  );
  if (!drained || received !== FRAMES)
    problems.push(`${received} of ${FRAMES} frames arrived after the reader had started to read`);
  if (disordered) problems.push("frames arrived out of order");
  return problems;
}

async function oneEcho(a: EndpointPair["a"], b: EndpointPair["b"]): Promise<boolean> {
  const { send, recv } = await a.openBi(b.id, TEST_TAG);
  await send.write(BODY);
  const reply = await recv.next();
  await send.finish();
  return reply !== null && Buffer.compare(reply, BODY) === 0;
}

/** Starts two members of a mesh in this process and waits until they list each other. */
export async function withTwoNodes<T>(
  work: (asker: MeshNode, answerer: MeshNode) => Promise<T>,
  telemetry?: { readonly url: string; readonly token: string },
): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-test-"));
  const options = { mesh: "test", sharedProcess: true, ...(telemetry === undefined ? {} : { telemetry }) };
  const nodes: MeshNode[] = [];
  try {
    const answerer = await startNode({ ...options, type: "answerer", dataDir: join(directory, "a") });
    nodes.push(answerer);
    const asker = await startNode({ ...options, type: "asker", dataDir: join(directory, "b"), seeds: [answerer.seed] });
    nodes.push(asker);
    const deadlineMs = performance.now() + JOIN_MS;
    while (asker.directory.size < 2 || answerer.directory.size < 2) {
      if (performance.now() > deadlineMs)
        throw new Error(`two nodes did not find each other within ${JOIN_MS / 1_000} s`);
      await sleep(20);
    }
    return await work(asker, answerer);
  } finally {
    await Promise.all(nodes.map((node) => node.close("test")));
    rmSync(directory, { recursive: true, force: true });
  }
}
