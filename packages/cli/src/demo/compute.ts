/**
 * The demo's compute node, which has two handlers, `run` and `revenue`.
 *
 * Each demo broker holds a list of entries in memory. `run` fetches one entry from a broker in the same mesh, and
 * replies with the entry's SHA-256 in hex. The request's body is the entry's offset, or empty for the newest entry.
 * `revenue` replies with the number and total value of the orders that the node has read.
 *
 * To generate traffic for the demo, the node also fetches the newest entry, reads new orders, and streams a report to a
 * broker.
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
