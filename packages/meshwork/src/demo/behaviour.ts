/** The behaviour of a demo type: the handlers that it registers on its node, and the operations that its traffic runs in turn. */
import type { MeshNode, RequestOptions } from "@meshwork/node";
import type { Operation } from "./traffic.js";

export interface Behaviour {
  /** Functions that remove the registered handlers. */
  readonly handlers: readonly (() => void)[];
  readonly operations: readonly Operation[];
}

/**
 * The timeout of a request that a handler makes. It is well below the caller's 5 s, so that the reply can still report
 * the inner request's error.
 */
export const INNER_TIMEOUT_MS = 2_000;

/**
 * Sends a request to any live node of this mesh and type. Returns undefined if this node's directory lists none. It checks this before it
 * sends, so that a mesh without registries, which is not an error, causes no failed span.
 */
export async function requestAny(
  node: MeshNode,
  mesh: string,
  type: string,
  operation: string,
  body: Uint8Array | string,
  options: RequestOptions,
): Promise<Uint8Array | undefined> {
  if (!node.directory.entries({ mesh, type }).some((entry) => entry.id !== node.id)) return undefined;
  const reply = await node.request({ mesh, type }, operation, body, options);
  return reply.body;
}
