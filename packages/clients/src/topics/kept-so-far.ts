/** What the keepers of a topic have now, for readers that begin with the next event. */

import { askForStatus } from "@meshwork/events";
import { Position } from "@meshwork/log";
import type { MeshNode } from "@meshwork/node";
import { keepsTopic, MeshError } from "@meshwork/protocol";

/** Throws MESH_E_TIMEOUT if no keeper answers. */
export async function keptSoFar(node: MeshNode, mesh: string, topic: string): Promise<Position> {
  const keepers = node.directory.entries({ mesh }).filter(({ record }) => keepsTopic(record.keeps, topic));
  const { answers } = await askForStatus(node, keepers, topic);
  if (answers.length === 0) throw new MeshError("MESH_E_TIMEOUT", `no keeper of ${topic} in ${mesh} answers`);
  const all = new Position();
  for (const { position } of answers) all.merge(position);
  return all;
}
