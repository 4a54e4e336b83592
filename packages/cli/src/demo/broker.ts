/**
 * The demo's broker, which holds a bounded list of entries in memory. The handler `produce` appends the request's body
 * to the list, and replies with the new entry's offset as decimal text. The handler `fetch` takes an offset, or an
 * empty body for the newest entry, and replies with that entry. The broker also appends the messages of the topic
 * `prices`.
 *
 * For each `produce`, the broker asks a node of the type `registry` in its own mesh for a schema. If no registry
 * answers, the broker stores the entry anyway.
 */
import type { MeshNode } from "@meshwork/node";
import { type Behaviour, INNER_TIMEOUT_MS, requestAny } from "./behaviour.js";
import { RecordLog } from "./record-log.js";

export const PRICES_TOPIC = "prices";

export function broker(node: MeshNode, log = new RecordLog()): Behaviour {
  const produce = node.handle("produce", async ({ body, signal, remainingMs }) => {
    const timeoutMs = Math.max(1, Math.min(INNER_TIMEOUT_MS, remainingMs() / 2));
    await requestAny(node, node.mesh, "registry", "schema", "record", { timeoutMs, signal }).catch(() => undefined);
    return { body: String(log.append(body)) };
  });
  const fetch = node.handle("fetch", ({ body }) => {
    const text = Buffer.from(body).toString("utf8").trim();
    if (text === "") return { body: log.newest() ?? new Uint8Array(0) };
    if (!/^\d{1,15}$/.test(text))
      throw new TypeError(`fetch takes an offset such as 41, not ${JSON.stringify(text.slice(0, 40))}`);
    return { body: log.read(Number(text)) };
  });
  const prices = node.subscribe(PRICES_TOPIC, ({ body }) => void log.append(body));
  return { handlers: [produce, fetch, () => prices.close()], operations: [] };
}
