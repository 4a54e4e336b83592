/**
 * Sends the message of a `POST /api/send` request. When the `mesh` command runs as a leaf, it has no console, and
 * calls this function directly.
 */
import type { z } from "@hono/zod-openapi";
import type { MeshNode } from "@meshwork/node";
import type { SendRequest, SendResult } from "../schemas/schemas.js";

export async function sendMessage(
  node: MeshNode,
  order: z.output<typeof SendRequest>,
  signal: AbortSignal,
): Promise<z.output<typeof SendResult>> {
  const { to, operation, oneWay, timeoutMs } = order;
  const bytes: Uint8Array | string =
    order.dataBase64 === undefined ? (order.data ?? "") : Buffer.from(order.dataBase64, "base64");
  const target =
    typeof to === "string"
      ? to
      : {
          mesh: to.mesh,
          type: to.type,
          ...(to.pick !== undefined && { pick: to.pick }),
          ...(isOnlyMatch(node, to) && { includeSelf: true }),
        };
  const blank = { replyBytes: null, replyBase64: null, replyText: null, roundTripMs: null, path: null, traceId: null };
  if (oneWay) {
    await node.send(target, operation, bytes, { timeoutMs, signal });
    return { ...blank, from: node.name, to: typeof to === "string" ? nameOf(node, to) : null, operation, oneWay };
  }
  const reply = await node.request(target, operation, bytes, { timeoutMs, signal });
  return {
    from: node.name,
    to: reply.from.name,
    operation,
    oneWay,
    replyBytes: reply.body.length,
    replyBase64: Buffer.from(reply.body).toString("base64"),
    replyText: textOf(reply.body),
    roundTripMs: reply.roundTripMs,
    path: reply.path ?? null,
    traceId: reply.traceId,
  };
}

/**
 * Whether this node is the only member of the selected type. A selector normally excludes the calling node, but
 * `mesh send` runs inside any node of the machine, which may be the node that the user wants to reach.
 */
function isOnlyMatch(node: MeshNode, { mesh, type }: { readonly mesh: string; readonly type: string }): boolean {
  // A leaf does not know the other members, because its directory lists only the leaf itself.
  if (mesh !== node.mesh || type !== node.type || node.stats().leaf !== undefined) return false;
  return node.directory.entries({ mesh, type }).every(({ id }) => id === node.id);
}

/**
 * Resolves a target to its full name. Returns `target` unchanged if the directory does not list it. That happens if the
 * console can call the target's mesh but does not observe it.
 */
function nameOf({ directory }: MeshNode, target: string): string {
  try {
    return directory.resolve(target).name;
  } catch {
    return target;
  }
}

function textOf(bytes: Uint8Array): string | null {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    return null;
  }
}
