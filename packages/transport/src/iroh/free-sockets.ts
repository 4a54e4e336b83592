/** Waits until the sockets of a closed endpoint are free, because the program may want the same port again. */
import { createSocket } from "node:dgram";
import { setTimeout as sleep } from "node:timers/promises";
import { findCollector } from "../collector.js";
import { parseSocketAddress } from "./addresses.js";

const LIMIT_MS = 1_000;
const PAUSE_MS = 10;
const ROUNDS_PER_COLLECTION = 10;

/**
 * Returns how long `close` waits for iroh. If a dial has had no answer, iroh keeps its sockets for three more seconds.
 * Only an endpoint with a fixed port waits that long, because any other endpoint can start again on another port.
 */
export const closeLimitMs = (bind = ""): number =>
  bind.split(",").some((socket) => parseSocketAddress(socket.trim())?.port) ? 3_500 : 1_500;

/** Resolves when the sockets, given as `ip:port`, can be bound again, or after a second at the latest. */
export async function untilFree(sockets: readonly string[], beforeRound = async (_round: number) => {}): Promise<void> {
  const deadlineMs = performance.now() + LIMIT_MS;
  for (let round = 0; performance.now() < deadlineMs; round++) {
    await beforeRound(round);
    if ((await Promise.all(sockets.map(isFree))).every(Boolean)) return;
    await sleep(PAUSE_MS);
  }
}

/**
 * Waits until the sockets of a closed endpoint are free, if that endpoint used iroh's npm package. Such an endpoint's
 * sockets stay open until its native objects have been garbage-collected, which may take minutes. So this function
 * triggers a collection.
 */
export function collectUntilFree(sockets: readonly string[]): Promise<void> {
  return untilFree(sockets, async (round) => {
    // Repeat the garbage collection now and then, because some objects may still have been referenced during the
    // previous collection.
    if (round % ROUNDS_PER_COLLECTION !== 0) return;
    await collectSoon();
    await sleep(PAUSE_MS);
  });
}

let collection: Promise<void> | undefined;

/**
 * Schedules a full garbage collection. Endpoints that close together share one collection, because it takes up to a
 * second in a process with gigabytes of objects.
 */
function collectSoon(): Promise<void> {
  collection ??= sleep(0).then(() => {
    collection = undefined;
    // Collect asynchronously. A synchronous collection would keep objects that are on the stack, or that have survived
    // an earlier collection.
    return findCollector()({ type: "major", execution: "async" });
  });
  return collection;
}

/** Checks whether a socket address is free by binding it for a moment. */
function isFree(text: string): Promise<boolean> {
  const socket = parseSocketAddress(text);
  if (socket === undefined) return Promise.resolve(true);
  return new Promise((resolve) => {
    const probe = createSocket(socket.family === 4 ? { type: "udp4" } : { type: "udp6", ipv6Only: true });
    probe.once("error", () => probe.close(() => resolve(false)));
    probe.bind({ port: socket.port, address: socket.ip, exclusive: true }, () => probe.close(() => resolve(true)));
  });
}
