/**
 * Tests the S3 client over TLS. The client runs in a child process, because Node.js reads NODE_EXTRA_CA_CERTS only at
 * startup.
 */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { createServer as createTlsServer } from "node:tls";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { S3Server } from "../kit/s3-server.mjs";

const execute = promisify(execFile);
const NEW_CERTIFICATE = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost
  -addext subjectAltName=DNS:localhost -keyout tls.key -out tls.crt`;
const CLIENT = `
  import { openBucket } from "${new URL("../../packages/buckets/dist/open-bucket.js", import.meta.url)}";
  const [{ signal }, body] = [new AbortController(), Buffer.alloc(300_000, "tea")];
  for (const host of process.argv.slice(1)) {
    const bucket = openBucket({ url: "https://" + host + "/events", keyFile: "bucket.key" });
    try {
      await bucket.list("f", "", signal);
      await bucket.put("f", "a", body, signal);
      console.log(body.equals(await bucket.get("f", "a", signal)));
    } catch (error) {
      console.log(error.message);
    }
    bucket.close();
  }`;

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const forwardTo =
  (port: number, alterAnswer = (_: Buffer) => {}) =>
  (client: Socket) => {
    const server = connect(port, "127.0.0.1").on("data", alterAnswer);
    server.on("error", () => client.destroy()).pipe(client);
    client.on("error", () => server.destroy()).pipe(server);
  };

test("TLS works despite a damaged record, and a refused handshake names its cause", async () => {
  const cwd = temporaryDirectory();
  writeFileSync(join(cwd, "bucket.key"), "first:invented");
  await execute("openssl", NEW_CERTIFICATE.split(/\s+/), { cwd });
  const identity = { key: readFileSync(join(cwd, "tls.key")), cert: readFileSync(join(cwd, "tls.crt")) };
  const store = await new S3Server().start();
  onTestFinished(() => store.stop());
  const secure = await listen(createTlsServer(identity, forwardTo(Number(new URL(store.origin).port))));
  const mutual = await listen(createTlsServer({ ...identity, requestCert: true }));
  let bytesBeforeDamage = 10_000;
  const damageOnce = (chunk: Buffer) => {
    if (bytesBeforeDamage in chunk) chunk[bytesBeforeDamage]! ^= 1;
    bytesBeforeDamage -= chunk.length;
  };
  const noisy = await listen(createServer(forwardTo(secure, damageOnce)));

  const hosts = [`localhost:${noisy}`, `127.0.0.1:${secure}`, `localhost:${mutual}`];
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: "tls.crt" };
  const { stdout } = await execute(process.execPath, ["--input-type=module", "-e", CLIENT, ...hosts], { cwd, env });
  expect(stdout).toMatch(/^true\n.*altnames.*\n.*demands a client certificate/);
  expect(bytesBeforeDamage).toBeLessThan(0);
});
