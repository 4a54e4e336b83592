/**
 * Tests that data which arrives while JavaScript is busy or reads slowly is not lost, and does not crash the process.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, describe, expect, test } from "vitest";
import { bindIrohEndpoint } from "../bind-iroh.js";
import type { LinkConnection, LinkEndpoint, LinkRecvStream } from "../link/link.js";
import { testedBindings } from "../testing/bindings.js";
import { HANG_LIMIT_MS } from "../testing/kit.js";

const ALPN = "/test/1";
const KIB = 1024;
const endpoints: LinkEndpoint[] = [];
afterEach(() => Promise.all(endpoints.splice(0).map((endpoint) => endpoint.close(0, "test"))));

describe.each(testedBindings())("%s", (binding) => {
  async function connected(): Promise<{ near: LinkConnection; far: LinkConnection }> {
    const secretKey = () => crypto.getRandomValues(new Uint8Array(32));
    const [a, b] = [
      await bindIrohEndpoint({ secretKey: secretKey(), alpns: [ALPN], binding }),
      await bindIrohEndpoint({ secretKey: secretKey(), alpns: [ALPN], binding }),
    ];
    endpoints.push(a, b);
    const accepted = b.accept();
    const near = await a.connect(b.id, b.boundAddresses(), ALPN, { timeoutMs: HANG_LIMIT_MS });
    return { near, far: (await accepted) as LinkConnection };
  }

  async function bytesOf(recv: LinkRecvStream): Promise<number> {
    let bytes = 0;
    for (let chunk = await recv.read(65_536); chunk !== null; chunk = await recv.read(65_536)) bytes += chunk.length;
    return bytes;
  }

  // The native library passes its notifications and the received data to JavaScript in one buffer. The larger sizes
  // fill that buffer completely, so that the next notification does not fit.
  test.each([262_000, 262_096, 262_104, 262_112])(
    "a stream of %i bytes arrives during a long computation",
    async (size) => {
      const { near, far } = await connected();
      const accepting = far.acceptUni();
      const send = await near.openUni();
      await send.write(new Uint8Array(size).fill(7));
      void send.finish();
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);
      expect(await bytesOf((await accepting) as LinkRecvStream)).toBe(size);
    },
  );

  test("a slow reader gets all that had arrived before the connection was closed", async () => {
    const { near, far } = await connected();
    const size = 640 * KIB;
    const send = await near.openUni();
    for (let at = 0; at < size; at += 64 * KIB) await send.write(new Uint8Array(64 * KIB));
    await send.finish();
    const recv = (await far.acceptUni()) as LinkRecvStream;
    // Wait until packets stop arriving, which means that all data has arrived.
    for (let before = 0, now = 1; now < size || now > before + 4 * KIB; now = far.stats().receivedBytes) {
      before = now;
      await sleep(100);
    }
    near.close(0, "done");
    await far.closed;
    expect(await bytesOf(recv)).toBe(size);
  });
});
