/** Runs the commands of docs/how-to/certificates.md. Pebble plays the authority and the DNS provider, on loopback. */
import { execFile, spawn, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { get, type RequestOptions } from "node:https";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../kit/free-port.mjs";
import { serve } from "../kit/http-server.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN } from "../kit/mesh-command.mjs";
import { eventually } from "../kit/wait.mjs";

const PAGE = readFileSync(join(import.meta.dirname, "../../docs/how-to/certificates.md"), "utf8");
const NAME = "berlin.shops.example.org";
const newAddress = async () => `127.0.0.1:${await freePort()}`;

const getSecurely = (url: string, options: RequestOptions) =>
  new Promise<{ body: string; serial: string }>((resolve, reject) => {
    get(url, { ...options, agent: false }, (response) => {
      const serial = (response.socket as TLSSocket).getPeerCertificate().serialNumber;
      resolve(response.toArray().then((chunks) => ({ body: chunks.join(""), serial })));
    }).on("error", reject);
  });

test("a node serves the certificate of a DNS challenge, and then its renewal", async ({ skip }) => {
  for (const program of ["lego", "pebble"]) if (spawnSync(program, ["-h"]).error) skip(`${program} was not found`);
  const cwd = temporaryDirectory();
  const [acme, roots, dns, records, node] = [
    await newAddress(),
    await newAddress(),
    await newAddress(),
    await newAddress(),
    await newAddress(),
  ];
  const provider = await serve(async (request, response) => {
    const { fqdn: host, value } = JSON.parse((await request.toArray()).join(""));
    await fetch(`http://${records}/set-txt`, { method: "POST", body: JSON.stringify({ host, value }) });
    response.end();
  });
  onTestFinished(async () => void (await provider.close()));
  const env = {
    ...{ PATH: process.env.PATH, HOME: cwd, PEBBLE_VA_NOSLEEP: "1", PEBBLE_WFE_NONCEREJECT: "0" },
    ...{ LEGO_CA_CERTIFICATES: "pebble.pem", HTTPREQ_ENDPOINT: provider.url },
  };
  const local = (command: string) =>
    command
      .replace(/^lego/, `lego --server https://${acme}/dir --dns.resolvers ${dns} --dns.disable-cp`)
      .replace(/^mesh/, `"${process.execPath}" "${MESH_BIN}"`)
      .replace("PROVIDER", "httpreq")
      .replace("0.0.0.0:7400", node)
      .replace("--days 30", "--days 9999 --no-random-sleep")
      .replaceAll("/etc/lego", cwd);
  const run = (command: string) => promisify(execFile)("sh", ["-c", local(command)], { cwd, env });
  const start = (command: string) => {
    const child = spawn("sh", ["-c", `exec ${local(command)}`], { cwd, env, stdio: "ignore" });
    killOnExit(child);
    onTestFinished(() => void child.kill("SIGKILL"));
  };

  await run(
    "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pebble -addext subjectAltName=IP:127.0.0.1 -keyout pebble.key -out pebble.pem",
  );
  const pebble = {
    listenAddress: acme,
    managementListenAddress: roots,
    certificate: "pebble.pem",
    privateKey: "pebble.key",
  };
  writeFileSync(join(cwd, "pebble.json"), JSON.stringify({ pebble }));
  start(`pebble-challtestsrv -dns01 ${dns} -management ${records} -http01 "" -https01 "" -tlsalpn01 ""`);
  start(`pebble -config pebble.json -dnsserver ${dns}`);
  const ca = readFileSync(join(cwd, "pebble.pem"));
  const root = await eventually("Pebble answers", () => getSecurely(`https://${roots}/roots/0`, { ca }));

  const [obtain, configure, renew] = [...PAGE.matchAll(/```sh\n(.*?)\n```/gs)].map(([, command]) => command!);
  writeFileSync(
    join(cwd, "mesh.env"),
    "MESH_ID=shop\nMESH_NODE_TYPE=desk\nMESH_DATA_DIR=data\nMESH_BIND_ADDR=127.0.0.1:0\n",
  );
  await run(obtain!);
  await run(configure!);
  start("mesh node");
  const ask = () => getSecurely(`https://${node}/`, { ca: root.body, servername: NAME, headers: { host: NAME } });
  const first = await eventually("the node has a trusted certificate", ask);
  expect(first.body).toContain("MESH_E_UNAUTHORIZED");
  await run(renew!);
  await eventually("the node has the new certificate", async () => (await ask()).serial !== first.serial);
});
