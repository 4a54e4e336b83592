/** An HTTP server that receives webhooks, and checks their signatures with the library of Standard Webhooks. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { Webhook } from "standardwebhooks";
import { freePort } from "../../kit/free-port.mjs";
import { temporaryDirectory } from "../../kit/leftovers.mjs";
import type { Copy, TargetAdapter } from "../adapter.js";

const SECRET = `whsec_${randomBytes(32).toString("base64")}`;

/** The library's `verify` would also check the timestamp's age, but one sink of the suite lives in the next day. */
const signatureOf = (id: string, timestamp: string, body: Buffer): string =>
  new Webhook(SECRET).sign(id, new Date(1_000 * Number(timestamp)), body);

export const adapter: TargetAdapter = {
  isAtLeastOnce: true,
  needsRewind: true,
  eventsPerKill: 50,
  async start() {
    const [port, secretFile] = [await freePort(), join(temporaryDirectory(), "hook.key")];
    writeFileSync(secretFile, `${SECRET}\n`, { mode: 0o600 });
    const received = new Map<string, Copy[]>();
    const server = createServer(async (request, response) => {
      const body = await buffer(request).catch(() => undefined);
      if (body === undefined) return;
      const headers = request.headers as Record<string, string>;
      const { "webhook-id": id = "", "webhook-timestamp": timestamp = "", "mesh-key": key } = headers;
      if (headers["webhook-signature"] !== signatureOf(id, timestamp, body) || headers["idempotency-key"] !== id)
        return void response.writeHead(401).end();
      const topic = request.url!.slice(1);
      if (!received.has(topic)) received.set(topic, []);
      received.get(topic)!.push({
        ...{ id, body, time: Number(headers["mesh-time"]), key: key && decodeURIComponent(key) },
        expires: "mesh-expires" in headers ? Number(headers["mesh-expires"]) : undefined,
        headers: JSON.parse(headers["mesh-headers"] ?? "{}"),
        isDeletion: headers["mesh-is-deletion"] === "true",
      });
      response.writeHead(204).end();
    });
    const comeBack = async () => void (await once(server.listen(port, "127.0.0.1"), "listening"));
    const goDown = async () => {
      const closed = once(server.close(), "close");
      server.closeAllConnections();
      await closed;
    };
    await comeBack();
    return {
      ...{ goDown, comeBack, stop: goDown },
      envFor: (topic) => ({ MESH_SINK_URL: `http://127.0.0.1:${port}/${topic}`, MESH_SINK_SECRET_FILE: secretFile }),
      read: async (topic) => [...(received.get(topic) ?? [])],
      backUp: async (topic) => {
        const backup = [...received.get(topic)!];
        return async () => void received.set(topic, backup);
      },
    };
  },
};
