/**
 * Asks a topic's keepers which events they have, and returns a position that lists these events. A reader that wants
 * only new events starts at that position.
 */

import { MeshError, type Share } from "@meshwork/base";
import { askForStatus } from "@meshwork/events";
import { Position } from "@meshwork/log";
import { keepsTopic } from "@meshwork/protocol";
import type { HttpHost } from "../host.js";

export const noKeeper = (mesh: string, topic: string): MeshError =>
  new MeshError("MESH_E_TIMEOUT", `no keeper of ${topic} in ${mesh} answers`);

/** Throws MESH_E_TIMEOUT if no keeper answers. */
export async function keptSoFar(host: HttpHost, mesh: string, topic: string, share: Share): Promise<Position> {
  const keepers = host.members.entries(mesh).filter(({ record }) => keepsTopic(record.keeps, topic));
  // Limit the concurrent queries of each client. A keeper has one queue for all queries from this node, so one client
  // could otherwise fill that queue and block the other clients.
  const slot = await share.queue("topicFigures", 1);
  share.checkOpen();
  const { answers } = await askForStatus(host, keepers, topic).finally(() => slot.release());
  if (answers.length === 0) throw noKeeper(mesh, topic);
  const all = new Position();
  for (const { position } of answers) all.merge(position);
  return all;
}
