/** Reads a topic for the console. The option `looks` tells the keepers not to list the console as a reader. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { MeshError, timeLimit } from "@meshwork/base";
import type { MeshNode, ReadTopicOptions, TopicEvent } from "@meshwork/node";
import { DESPITE_LOSS } from "@meshwork/protocol";
import type { TopicRef } from "../ports/repairs.js";
import { keepersOf } from "./topic-keepers.js";

/** The time limit for reading events in one request. A client of the console's API waits longer for an answer. */
export const READ_MS = 5_000;
/** A read yields to the event loop after this time, so that the console stays responsive and its timers fire. */
const TURN_MS = 10;

/** A request that sums up events, as a chart does, reads at most this much. */
export const READ_LIMITS = { events: 500_000, bytes: 100e6, timeMs: READ_MS };

interface Range extends ReadTopicOptions {
  readonly signal: AbortSignal;
  /** Is called after the last event if the read lacks lost events whose loss nobody has accepted. */
  readonly onLoss?: (lost: NonNullable<MeshError["lost"]>) => void;
}
type Take = (event: TopicEvent) => "enough" | undefined;

/** Reads a topic for one request, as `takeInTime` describes. */
export async function lookAt(node: MeshNode, ref: TopicRef, range: Range, take: Take, limitMs = READ_MS) {
  keepersOf(node, ref.mesh, ref.topic);
  return takeInTime((signal) => eventsOf(node, ref, { ...range, signal }), take, { ...ref, ...range, limitMs });
}

/**
 * Calls `take` with the events of `read`, for at most `limitMs`. `isCut` says that the time has run out after some
 * events. If it runs out before the first event, the error names the likely cause: a read first waits until this node's
 * own events have reached a keeper, which takes long if the keepers' disks are full.
 */
export async function takeInTime(
  read: (signal: AbortSignal) => AsyncIterable<TopicEvent>,
  take: Take,
  request: Pick<Range, "signal" | "onLoss"> & { readonly topic: string; readonly limitMs: number },
) {
  const { topic, limitMs } = request;
  const signal = timeLimit(limitMs, request.signal);
  let hasEvents = false;
  try {
    await takeEach(read(signal), signal, (event) => {
      hasEvents = true;
      return take(event);
    });
    return { isCut: false };
  } catch (error) {
    const { name, lost } = error as MeshError;
    if (lost !== undefined && request.onLoss !== undefined) {
      request.onLoss(lost);
      return { isCut: false };
    }
    if (name !== "TimeoutError") throw error;
    if (hasEvents) return { isCut: true };
    const why = "perhaps events of the console's node wait for a keeper";
    throw new MeshError("MESH_E_TIMEOUT", `no keeper of ${topic} sent events within ${limitMs / 1_000} s; ${why}`);
  }
}

/** Reads a topic without a time limit. */
export function forEachEvent(node: MeshNode, ref: TopicRef, range: Omit<Range, "onLoss">, take: Take): Promise<void> {
  return takeEach(eventsOf(node, ref, range), range.signal, take);
}

/** Without `onLoss`, the read just ends with the events that are left. The topic's alert tells of the lost events. */
function eventsOf(node: MeshNode, { mesh, topic }: TopicRef, { onLoss, ...range }: Range) {
  const looking = { mesh, live: false, looks: true, ...(onLoss === undefined && { [DESPITE_LOSS]: true }) };
  return node.read(topic, { ...looking, ...range });
}

/**
 * Calls `take` with each event, until the events end or `take` has enough. Rejects as soon as the signal aborts. The
 * read itself would first deliver all events that it has already received, which can be hundreds of thousands.
 */
function takeEach(events: AsyncIterable<TopicEvent>, signal: AbortSignal, take: Take): Promise<void> {
  const takeAll = async () => {
    let turnAtMs = performance.now();
    for await (const event of events) {
      if (signal.aborted || take(event) === "enough") return;
      if (performance.now() - turnAtMs < TURN_MS) continue;
      await nextTurn();
      turnAtMs = performance.now();
    }
  };
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const stop = () => reject(signal.reason);
    signal.addEventListener("abort", stop);
    void takeAll()
      .then(resolve, reject)
      .finally(() => signal.removeEventListener("abort", stop));
  });
}
