/** Enforces the rule `clarify-incarnations` of docs/internals/topic-logs.md, so that a reader gets no event twice. */

import type { MeshError } from "@meshwork/base";
import { encodePosition, Incarnations, type Position } from "@meshwork/log";
import { encodeTopicStarts, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { decodeHas } from "./channel.js";
import type { Keeper } from "./core-types.js";
import type { Replication } from "./replication.js";

/**
 * How long `clarify` keeps asking the keepers about a writer's incarnations. The time is long enough for the mesh to
 * declare an unreachable keeper dead.
 */
const CLARIFY_MS = 20_000;
const CLARIFY_AGAIN_MS = 500;
/** These error codes mean that a node did not answer. */
const NO_ANSWER_CODES: readonly (string | undefined)[] = [
  "MESH_E_UNREACHABLE",
  "MESH_E_TIMEOUT",
  "MESH_E_PEER_LOST",
  undefined,
];

/** Clarifies a position from which a reader is about to get events, and warns if the position stays unclear. */
export async function clarifyRead(
  replicator: Replication,
  position: Position,
  writer: string,
  signal: AbortSignal,
): Promise<void> {
  await clarify(replicator, position, writer, signal);
  if (!position.isClear(writer) && !signal.aborted && !replicator.stopReason) replicator.options.onUnclear?.(writer);
}

/**
 * A reader's position names incarnations of `writer`, and each of them can continue an earlier incarnation. This
 * function asks all keepers for those earlier incarnations, and records them in `position`. Without them, this node
 * cannot tell that the position also covers their events, and the reader would receive those events again.
 *
 * An unreachable keeper is asked repeatedly, until the mesh declares it dead. The function also waits while this node
 * may still discover more keepers. It gives up after `CLARIFY_MS`.
 */
export async function clarify(
  replicator: Replication,
  position: Position,
  writer: string,
  signal: AbortSignal,
): Promise<void> {
  if (replicator.options.omit === "clarify-incarnations") return;
  const { topic, network, clock, mayFindKeepers } = replicator.options;
  const untilMs = clock.nowMs() + CLARIFY_MS;
  const answered = new Set<string>();
  const ask = async ({ id }: Keeper) => {
    const body = encodeTopicStarts({ topic, position: encodePosition(position.onlyWriter(writer)) });
    try {
      const has = { position: await network.request(id, TOPIC_OPERATIONS.starts, body) };
      const known = decodeHas(has, new Incarnations()).seen;
      for (const { incarnation } of known.endsOf(writer))
        position.incarnations.adopt(known.incarnations, writer, incarnation);
    } catch (error) {
      if (NO_ANSWER_CODES.includes((error as MeshError).code)) return;
    }
    answered.add(id);
  };
  for (;;) {
    const left = replicator.keepers.filter(({ id }) => !answered.has(id));
    if (replicator.stopReason || (left.length === 0 && !mayFindKeepers())) return;
    await Promise.all(left.map(ask));
    if (position.isClear(writer) || replicator.stopReason || signal.aborted || clock.nowMs() >= untilMs) return;
    await new Promise<void>((resolve) => replicator.deadlines.after(CLARIFY_AGAIN_MS, resolve));
  }
}
