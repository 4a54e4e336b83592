/** All TLS ports judge their certificates alike, in a check and while they run. */
import { once } from "node:events";
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "node:tls";
import { startNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import { expect, onTestFinished, test, vi } from "vitest";
import { planParts } from "../../packages/cli/dist/control/parts.js";
import { writeCertificate } from "../kit/certificates.mjs";

test.each(["http", "mqtt", "kafka"])("--%s reports the dates of its whole chain until a renewal", async (name) => {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-certificates-"));
  const { certificate, key } = writeCertificate(directory, -1);
  const options = { [name]: "127.0.0.1:0", [`${name}Certificate`]: certificate, [`${name}Key`]: key };
  const parts = await planParts({ mesh: "shop", type: "hub", dataDir: join(directory, "data"), ...options }, {});
  expect(parts.warnings).toEqual([expect.stringContaining(`for --${name} expired at`)]);
  const node = await startNode({ ...parts.options, sharedProcess: true });
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(async () => {
    vi.useRealTimers();
    await node.close();
    warned.mockRestore();
    rmSync(directory, { recursive: true });
  });
  await parts.start(node);
  const openAfterAMinute = () => {
    vi.advanceTimersByTime(60_000);
    const open = runtimeOf(node)
      .host.problems.list()
      .filter(({ code }) => code === "MESH_E_CERTIFICATE");
    return open.map(({ severity, message }) => `${severity}: ${message}`).join();
  };
  expect(warned).toHaveBeenCalledWith(parts.warnings[0], { type: "MeshworkWarning", code: "MESH_E_CERTIFICATE" });
  expect(openAfterAMinute()).toMatch(/^error.*expired at/);
  writeCertificate(directory, 90, 1);
  expect(openAfterAMinute()).toMatch(/^error.*not valid before/);
  writeCertificate(directory, 90);
  appendFileSync(certificate, readFileSync(writeCertificate(join(directory, "issuer"), 13).certificate));
  expect(openAfterAMinute()).toMatch(/^warning.*issuer.*expires at/);
  writeCertificate(directory, 15);
  expect(openAfterAMinute()).toBe("");

  const ca = readFileSync(certificate);
  writeCertificate(directory, -1);
  expect(openAfterAMinute()).toMatch(/^warning: the old certificate stays in use/);
  const { port } = runtimeOf(node).clientAddresses!()[0]!;
  const client = connect({ host: "127.0.0.1", servername: "localhost", port, ca });
  await once(client, "secureConnect");
  client.destroy();
});
