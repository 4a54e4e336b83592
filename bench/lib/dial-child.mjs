/**
 * Connects to a node of the benchmark again and again, for a limited time. The parent process sends one of two
 * commands:
 * - `strangers`: many identities open `perSecond` connections a second and send nothing. The process reports how many
 *   connections succeeded.
 * - `member`: one identity connects with its pass, one connection after the other. The process reports how long each
 *   connection took.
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

// This timer keeps the process alive. Node.js would otherwise exit while calls into the QUIC library are still pending.
setInterval(() => {}, 1_000);
process.on("disconnect", () => process.exit(0));
process.once("message", async (order) => {
  if (!order.addresses.every((address) => /^(127\.0\.0\.1|\[::1\]):\d+$/.test(address)))
    throw new Error("only nodes on this machine");
  process.send(await (order.kind === "strangers" ? strangers(order) : member(order)));
  process.exit(0);
});

async function strangers({ id, addresses, perSecond, seconds }) {
  // Run at low priority. This process simulates unknown callers, which would really run on other machines and not
  // compete with the node for the CPU.
  setPriority(constants.priority.PRIORITY_LOW);
  const endpoints = await Promise.all(
    Array.from({ length: IDENTITIES }, () => bindIrohEndpoint({ secretKey: randomBytes(32), alpns: [] })),
  );
  let [due, begun, underWay, connected] = [0, 0, 0, 0];
  const dial = async (endpoint) => {
    begun++;
    underWay++;
    const dialled = endpoint.connect(id, addresses, ALPN_MESHWORK, { timeoutMs: STRANGER_TIMEOUT_MS });
    // A timeout means that the dialled node was too busy. Ignore the error, because the benchmark's result already
    // shows how many connections succeeded.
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
