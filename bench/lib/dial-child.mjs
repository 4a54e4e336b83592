/**
 * Connects to a node of the benchmark again and again, for a limited time. Its parent sends the order as a message:
 * - `strangers`: many identities connect and say nothing, `perSecond` times a second. Reports how many have connected.
 * - `member`: one identity connects with its pass, one connection after the other. Reports how long each took.
 */
import { randomBytes } from "node:crypto";
import { constants, setPriority } from "node:os";
import { ALPN_MESHWORK, bindIrohEndpoint, createIrohTransport } from "@meshwork/transport";
import { nowMs } from "../../tests/kit/node-hosts.mjs";
import { sleep } from "../../tests/kit/wait.mjs";

const IDENTITIES = 64;
const MAX_DIALS = 512;
const SILENT_MS = 1_000;
const TICK_MS = 5;
const STRANGER_TIMEOUT_MS = 1_000;

// This timer keeps the process alive, because pending promises of the QUIC library do not.
setInterval(() => {}, 1_000);
process.on("disconnect", () => process.exit(0));
process.once("message", async (order) => {
  if (!order.addresses.every((address) => /^(127\.0\.0\.1|\[::1\]):\d+$/.test(address)))
    throw new Error("only nodes on this machine");
  process.send(await (order.kind === "strangers" ? strangers(order) : member(order)));
  process.exit(0);
});

async function strangers({ id, addresses, perSecond, seconds }) {
  // Run at low priority, because real strangers are on other machines and take no CPU time from the node.
  setPriority(constants.priority.PRIORITY_LOW);
  const endpoints = await Promise.all(
    Array.from({ length: IDENTITIES }, () => bindIrohEndpoint({ secretKey: randomBytes(32), alpns: [] })),
  );
  let [due, begun, underWay, connected] = [0, 0, 0, 0];
  const dial = async (endpoint) => {
    begun++;
    underWay++;
    const dialled = endpoint.connect(id, addresses, ALPN_MESHWORK, { timeoutMs: STRANGER_TIMEOUT_MS });
    // Ignore timeouts. They mean that the node was too busy, which the reported number of connections shows.
    const link = await dialled.catch(() => {});
    underWay--;
    if (link === undefined) return;
    connected++;
    await Promise.race([link.closed, sleep(SILENT_MS)]);
    link.close(0, "");
  };
  const startMs = nowMs();
  for (let passedMs = 0; passedMs < seconds * 1_000; passedMs = nowMs() - startMs) {
    for (; due < (passedMs / 1_000) * perSecond; due++)
      if (underWay < MAX_DIALS) void dial(endpoints[due % IDENTITIES]);
    await sleep(TICK_MS);
  }
  return { begun, connected, seconds: (nowMs() - startMs) / 1_000 };
}

async function member({ id, addresses, secretKey, hello, pass, seconds }) {
  const [dialsMs, failures] = [[], []];
  const startMs = nowMs();
  while (nowMs() - startMs < seconds * 1_000) {
    const credentials = [{ mesh: hello.mesh, pass: Buffer.from(pass, "base64"), charterSerial: 0 }];
    const transport = await createIrohTransport({
      secretKey: Buffer.from(secretKey, "hex"),
      hello: { ...hello, bootNonce: randomBytes(8).toString("hex"), credentials },
    });
    transport.learnAddresses(id, addresses);
    const beforeMs = nowMs();
    await transport.connect(id).then(
      () => dialsMs.push(nowMs() - beforeMs),
      (error) => failures.push(error.message),
    );
    await transport.close();
  }
  return { dialsMs, failures };
}
