/**
 * A process or worker thread with one iroh endpoint, for borrowing.test.ts. It accepts one stream, and answers each
 * byte that arrives on it. Some bytes are also commands (`ORDERS`).
 */
import { readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { parentPort } from "node:worker_threads";
import { bindIrohEndpoint } from "@meshwork/transport";
import { NATIVE_LIBRARY } from "../../scripts/lib/native-library.mjs";

const tell = (message) => (parentPort === null ? process.send(message) : parentPort.postMessage(message));

let native;
const { prototype } = createRequire(import.meta.url)(NATIVE_LIBRARY).Native;
const { shareEventLoop } = prototype;
prototype.shareEventLoop = function (wake) {
  native = this;
  shareEventLoop.call(this, wake);
};

const secretKey = crypto.getRandomValues(new Uint8Array(32));
const endpoint = await bindIrohEndpoint({ secretKey, alpns: ["/test/1"] });
tell({ id: endpoint.id, addresses: endpoint.boundAddresses() });
const connection = await endpoint.accept();
const { send, recv } = await connection.acceptBi();
let uncaught = 0;
process.on("uncaughtException", () => uncaught++);

/** The commands, by their letter. If a command returns a value, the value is sent to the parent. */
const ORDERS = {
  c: () => ({ ...native.borrowing(), uncaught, files: readdirSync("/proc/self/fd").length }),
  b: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0),
  t: () =>
    process.nextTick(() => {
      throw new Error("of the program");
    }),
  x: () => process.exit(0),
  // Writes a message that needs several packets, and exits before the next turn of the event loop. The test needs this
  // to happen while the JavaScript thread does the network I/O in place of the native library's network thread. The
  // exit code is 0 if that was the case, and 1 otherwise.
  l: () => {
    const { turns } = native.borrowing();
    void send.write(new Uint8Array(4_000));
    process.exit(native.borrowing().turns > turns ? 0 : 1);
  },
};

for (let counts = native.borrowing(); ; ) {
  const bytes = await recv.read(1).catch(() => null);
  if (bytes === null) break;
  const before = counts;
  counts = native.borrowing();
  const answer = ORDERS[String.fromCharCode(bytes[0])]?.();
  if (answer !== undefined) tell(answer);
  // The answer says which thread read the byte from the network. 0 means the native library's network thread. 1 means
  // the JavaScript thread without polling, and 2 means the JavaScript thread with polling.
  await send.write(Uint8Array.of(counts.polls > before.polls ? 2 : Number(counts.turns > before.turns)));
}
await endpoint.close(0, "over");
process.disconnect?.();
