/** Tests on real nodes that `close()` has released all ports when it resolves. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startNode } from "../../packages/cli/dist/library.js";
import { freePort } from "../kit/free-port.mjs";

const IP = "127.0.0.1";
/** This is a valid public key, the base point of Ed25519. */
const SILENT_ID = `58${"66".repeat(31)}`;

test("close() has released the ports of QUIC, HTTP, MQTT and Kafka, even while peers and clients are connected", async () => {
  const dir = mkdtempSync(join(tmpdir(), "meshwork-contract-"));
  const start = (type: string, options: object) =>
    startNode({ mesh: "shop", type, dataDir: join(dir, type), sharedProcess: true, ...options });
  const office = await start("office", { keep: ["sales"] });
  onTestFinished(() => office.close().then(() => rmSync(dir, { recursive: true, force: true })));
  const [quic, ...tcp] = [await freePort(), await freePort(), await freePort(), await freePort()];
  const [http, mqtt, kafka] = tcp.map((port) => `${IP}:${port}`);
  const silent = createSocket("udp4").bind(0, IP);
  await once(silent, "listening");
  onTestFinished(() => void silent.close());
  // iroh holds its sockets longest while it dials an address that does not answer.
  const seeds = [office.seed, `${SILENT_ID}@${IP}:${silent.address().port}`];
  for (const options of [{ http, mqtt, kafka }, { seeds }]) {
    const till = await start("till", { seeds: [office.seed], bind: `${IP}:${quic}`, ...options });
    if ("http" in options)
      for (const port of tcp)
        await once(
          connect(port, IP).on("error", () => {}),
          "connect",
        );
    if ("seeds" in options) await once(silent, "message");
    const appended = till.append("sales", "tea", { copies: 1 });
    await till.close();
    const sockets = [createSocket("udp4").bind(quic, IP), ...tcp.map((port) => createServer().listen(port, IP))];
    await Promise.all(sockets.map((socket) => once(socket, "listening")));
    await Promise.all(sockets.map((socket) => once(socket.close(), "close")));
    await expect(appended).resolves.toBeGreaterThan(0);
  }
});
