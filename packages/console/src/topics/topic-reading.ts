/** Reads a topic for the console. The option `looks` tells the keepers not to list the console as a reader. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { MeshError } from "@meshwork/base";
import type { MeshNode, ReadTopicOptions, TopicEvent } from "@meshwork/node";
import { DESPITE_LOSS } from "@meshwork/protocol";
import type { TopicRef } from "../ports/repairs.js";
import { keepersOf } from "./topic-keepers.js";

/** The time limit for reading events in one request. A client of the console's API waits longer for an answer. */
export const READ_MS = 5_000;
/** A read yields to the event loop after this time, so that the console stays responsive. */
const TURN_MS = 10;

/** The console shows the events that are left after a loss. The topic's alert tells the operator about the others. */
export const LOOKING = { live: false, looks: true, [DESPITE_LOSS]: true };

/**
 * Reads a topic, and replaces a timeout with an error that names the likely cause. That cause is that a read first
 * waits until this node's own events have reached a keeper. The wait can be long if the keepers' disks are full.
 */
export async function* lookAt(node: MeshNode, { mesh, topic }: TopicRef, options: ReadTopicOptions) {
  keepersOf(node, mesh, topic);
  try {
    yield* node.read(topic, { mesh, ...LOOKING, ...options });
  } catch (error) {
    if ((error as Error).name !== "TimeoutError") throw error;
    throw new MeshError(
      "MESH_E_TIMEOUT",
      `no keeper of ${topic} sent events within ${READ_MS / 1_000} s; perhaps events of the console's node wait for a keeper`,
    );
  }
}

/** Calls `take` with each event, until the events end or `take` has enough. Yields to the event loop regularly. */
export async function forEachEvent(
  events: AsyncIterable<TopicEvent>,
  take: (event: TopicEvent) => "enough" | undefined,
): Promise<void> {
  let turnAtMs = performance.now();
  for await (const event of events) {
    if (take(event) === "enough") return;
    if (performance.now() - turnAtMs < TURN_MS) continue;
    await nextTurn();
    turnAtMs = performance.now();
  }
}
