/**
 * The demo's compute node, which has two handlers. `run` fetches a record from the in-memory log of a broker in the
 * same mesh, and replies with the record's SHA-256 in hex. The request's body is the record's offset, or empty for the
 * newest record. `revenue` replies with the number and total value of the orders that the node has read. As demo
 * traffic, the node fetches the newest record, reads new orders, and streams a report to a broker.
 */
import { createHash } from "node:crypto";
import type { MeshNode } from "@meshwork/node";
import { type Behaviour, INNER_TIMEOUT_MS, requestAny } from "./behaviour.js";
import { sendReports } from "./files.js";
import { OrderReader } from "./orders.js";

export function compute(node: MeshNode): Behaviour {
  const run = node.handle("run", async ({ body, signal, remainingMs }) => {
    const timeoutMs = Math.max(1, Math.min(INNER_TIMEOUT_MS, remainingMs()));
    const record = await requestAny(node, node.mesh, "broker", "fetch", body, { timeoutMs, signal });
    return {
      body: createHash("sha256")
        .update(record ?? body)
        .digest("hex"),
    };
  });
  const fetchNewest = async (signal: AbortSignal) =>
    (await requestAny(node, node.mesh, "broker", "fetch", "", { timeoutMs: INNER_TIMEOUT_MS, signal })) !== undefined;
  const reader = new OrderReader(node);
  const revenue = node.handle("revenue", () => ({ body: JSON.stringify(reader.revenue) }));
  return { handlers: [run, revenue], operations: [fetchNewest, reader.read, sendReports(node)] };
}
