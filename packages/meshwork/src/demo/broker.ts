/**
 * The demo's broker. `produce` appends the body to a bounded in-memory log and replies with the record's offset as
 * decimal text. `fetch` takes an offset, or an empty body for the newest record, and replies with the record. The
 * broker also stores the messages of the topic `prices`. For each `produce`, it asks a registry of its own mesh for the
 * schema. If no registry answers, the broker stores the record anyway.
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
