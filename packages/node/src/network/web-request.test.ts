/** Tests requests to TLS servers whose certificates come from a private CA. */
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { beforeAll, expect, test } from "vitest";
import { pingRelay, requestWeb } from "./web-request.js";

const pem = (name) => readFileSync(join(import.meta.dirname, "../../../../tests/native", name), "utf8");
const authority = pem("authority.pem");
let url = "";

beforeAll(async () => {
  const server = createServer({ key: pem("relay.pem"), cert: pem("relay.pem") }, async (request, response) => {
    const body = Buffer.concat(await request.toArray());
    response.writeHead(request.url === "/missing" ? 404 : 200).end(`${request.method} ${body}`);
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  url = `https://localhost:${server.address().port}/`;
  return () => server.close();
});

const asked = (path, options) =>
  requestWeb(url + path, { signal: AbortSignal.timeout(60_000), certificates: [authority], maxBytes: 100, ...options });

test("a relay with an own certificate answers those who know its authority", async () => {
  expect(await pingRelay(url, 60_000, [rootCertificates[0], authority])).toMatchObject({ from: "127.0.0.1" });
  for (const certificates of [[], [rootCertificates[0]]])
    await expect(pingRelay(url, 60_000, certificates)).rejects.toThrow("certificate");
});

test("a request has a body, a status and limits", async () => {
  expect(await asked("", { body: Buffer.from("text") })).toMatchObject({ ok: true, body: Buffer.from("PUT text") });
  expect(await asked("missing")).toMatchObject({ ok: false, status: 404 });
  await expect(asked("", { maxBytes: 2 })).rejects.toThrow("more than 2 bytes");
  await expect(asked("", { signal: AbortSignal.abort() })).rejects.toThrow("abort");
});
