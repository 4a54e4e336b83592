/** Asks nodes to accept the loss of a topic's events, for `mesh accept-loss NAME`. */

import type { MeshError } from "@meshwork/base";
import { type Loss, type Period, Position } from "@meshwork/log";
import { TOPIC_OPERATIONS } from "@meshwork/protocol";
import type { KeeperRef } from "../../host.js";
import type { Requester } from "../figures/ask-for-status.js";
import { encodeLossRequest, keeperLossesIn } from "./messages.js";

/** A keeper asks the writers and the other keepers before it accepts a loss, and tells the other keepers afterwards. */
const ANSWER_MS = 30_000;

export interface AcceptedLosses {
  /** The losses that this call has accepted. `writer` is the beginning of the writer's id. */
  readonly accepted: readonly (Period & { writer: string; events: number; mayBeAtWriter: boolean })[];
  /** The number of missing events that were not given up, because a running node may have them. */
  readonly repairing: number;
  readonly isArchiveDamaged: boolean;
  /** The nodes that have not accepted anything, each with the reason. */
  readonly failures: readonly { readonly name: string; readonly error: MeshError }[];
}

/** Asks the nodes one after the other, so that a loss which a keeper has passed on is listed only once. */
export async function acceptTopicLoss(
  node: Requester,
  members: readonly KeeperRef[],
  topic: string,
): Promise<AcceptedLosses> {
  const body = encodeLossRequest(topic, { ask: "accept" });
  const [given, coming] = [new Position(), new Position()];
  const accepted: AcceptedLosses["accepted"][number][] = [];
  const failures: AcceptedLosses["failures"][number][] = [];
  let isArchiveDamaged = false;
  const add = ({ events, fromMs, toMs }: Loss, mayBeAtWriter: boolean) => {
    const added = events.without(given).trimmed();
    given.merge(added);
    for (const writer of added.writers)
      accepted.push({ writer, events: added.onlyWriter(writer).distinctCount, fromMs, toMs, mayBeAtWriter });
  };
  for (const { id, name } of members) {
    try {
      const reply = await node.request(id, TOPIC_OPERATIONS.losses, body, { timeoutMs: ANSWER_MS });
      const losses = keeperLossesIn(reply.json(), { seen: new Position(), deleted: new Position() });
      for (const loss of losses.gone) add(loss, false);
      for (const loss of losses.atWriter) add(loss, true);
      for (const { events } of losses.coming) coming.merge(events);
      isArchiveDamaged ||= losses.inArchive.length > 0;
    } catch (error) {
      failures.push({ name, error: error as MeshError });
    }
  }
  return { accepted, repairing: coming.without(given).distinctCount, isArchiveDamaged, failures };
}
