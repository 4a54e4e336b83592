/**
 * Sends ten thousand orders to examples/clients/delivery.py, and tests a client that was generated from the node's
 * OpenAPI description.
 */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { HttpNode } from "../kit/http-node.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually, sleep } from "../kit/wait.mjs";
import { DeliveryProgram, deliveries, python, store } from "./client-programs.js";

const ORDERS = 10_000;
const IN_ONE_REQUEST = 500;

/**
 * Starts a TCP proxy through which a client program reaches the node at `url`. The test can break the proxy's
 * connections at any moment.
 */
async function startNetwork(url: string) {
  const sockets = new Set<Socket>();
  const server = createServer((near) => {
    const far = connect(Number(new URL(url).port), "127.0.0.1");
    for (const socket of [near, far]) {
      sockets.add(socket);
      socket.once("close", () => sockets.delete(socket)).on("error", () => {});
    }
    near.pipe(far).pipe(near);
    near.once("close", () => far.destroy());
    far.once("close", () => near.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const cut = () => {
    for (const socket of sockets) socket.resetAndDestroy();
  };
  onTestFinished(() => {
    server.close();
    cut();
  });
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, cut };
}

test("each of 10,000 orders is delivered once, while program, node and network are killed again and again", async ({
  skip,
}) => {
  const missing = python.needs();
  if (missing !== undefined) skip(missing);
  const node = await HttpNode.start("--keep", "orders", "--keep", "delivered");
  const token = await node.addClient("delivery", "--append", "*", "--read", "*");
  const network = await startNetwork(node.url);
  const program = new DeliveryProgram(python, network.url, token);
  program.start();
  const orders = Array.from({ length: ORDERS }, (_, n) => JSON.stringify({ order: n }));
  const send = async () => {
    for (let at = 0; at < ORDERS; at += IN_ONE_REQUEST) {
      const lines = orders.slice(at, at + IN_ONE_REQUEST).join("\n");
      const stored = () =>
        store(`${network.url}/topics/orders`, token, `from ${at}`, lines, "application/x-ndjson").catch(() => false);
      await eventually(`the orders from ${at} on are stored`, stored);
      await sleep(500);
    }
  };
  const sent = send();
  let kills = 0;
  for (let count = 0; count < ORDERS; ) {
    await sleep(1_000);
    network.cut();
    if (++kills % 3 === 0) {
      await program.kill();
      program.start();
    }
    if (kills % 5 === 0) {
      await node.kill();
      await node.restart();
    }
    const { delivered } = await deliveries(node.url, token);
    expect(new Set(delivered).size).toBe(delivered.length);
    count = delivered.length;
  }
  await sent;
  await sleep(3_000);
  const all = await deliveries(node.url, token);
  expect(all.orders).toHaveLength(ORDERS);
  expect(all.delivered).toEqual(all.orders);
  await program.kill();
  console.log(
    `${kills} cuts of the network, ${Math.floor(kills / 3)} kills of the program, ${Math.floor(kills / 5)} of the node`,
  );
});

const GENERATED = `
import json, sys
from meshwork_client import AuthenticatedClient
from meshwork_client.api.default import append, confirm, read, set_value, value
client = AuthenticatedClient(base_url=sys.argv[1], token=sys.argv[2])
first = append.sync("orders", client=client, body={"order": 17}, idempotency_key="a")
again = append.sync("orders", client=client, body={"order": 17}, idempotency_key="a")
assert first.id == again.id
event = json.loads(read.sync_detailed("orders", client=client, live=False, reader="r").content.splitlines()[0])
assert json.loads(event["text"]) == {"order": 17} and event["id"] == first.id
assert confirm.sync_detailed("orders", "r", client=client, body=event).status_code == 204
assert read.sync_detailed("orders", client=client, live=False, reader="r").content.strip() == b""
assert set_value.sync_detailed("prices", "berlin/tea", client=client, body=3.2).status_code == 204
assert json.loads(value.sync_detailed("prices", "berlin/tea", client=client).content) == 3.2
assert append.sync("forbidden", client=client, body=1).code == "MESH_E_FORBIDDEN"
`;

test("a client generated from openapi.json works", async ({ skip }) => {
  const directory = temporaryDirectory();
  const run = (program: string, ...args: string[]) => {
    const env = { ...process.env, PYTHONPATH: `${join(directory, "lib")}:${join(directory, "client")}` };
    return spawnSync(program, args, { cwd: directory, encoding: "utf8", env });
  };
  const installed = run("python3", "-m", "pip", "install", "-q", "--target", "lib", "openapi-python-client==0.29.1");
  if (installed.status !== 0) skip(`openapi-python-client cannot be installed: ${installed.stderr.slice(-300)}`);
  const node = await HttpNode.start("--keep", "*");
  const token = await node.addClient("test", "--append", "orders", "--append", "prices", "--read", "*");
  const description = await fetch(`${node.url}/openapi.json`, { headers: { authorization: `Bearer ${token}` } });
  writeFileSync(join(directory, "openapi.json"), await description.text());
  const made = ["generate", "--path", "openapi.json", "--output-path", "client"];
  expect(run("python3", "-m", "openapi_python_client", ...made)).toMatchObject({ status: 0 });
  expect(run("python3", "-c", GENERATED, node.url, token)).toMatchObject({ stderr: "", status: 0 });
});
