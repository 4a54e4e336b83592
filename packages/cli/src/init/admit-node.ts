/** Puts an identity and a pass into a data directory, so that the node later starts without a ticket or the authority's file. */
import { type NodeOptions, startNode } from "@meshwork/node";

/**
 * Starts the node briefly, and returns its id. Environment variables are ignored, because the node will later be
 * configured by its settings file.
 */
export async function admitNode(options: NodeOptions): Promise<string> {
  const node = await startNode({ ...options, drainMs: 0 }, { env: {} });
  await node.close("`mesh init` has admitted it");
  return node.id;
}
