import { afterAll, beforeAll, expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

const nodes = new MemoryNodes();
const BODY = Buffer.alloc(2 ** 20, "x");
let caller: MeshNode;
let server: MeshNode;
beforeAll(async () => {
  [caller, server] = await nodes.pair();
});
afterAll(() => nodes.close());

test("of many requests of 1 MiB, 32 run at a time, and all are answered", async () => {
  let [running, most] = [0, 0];
  const waiting: (() => void)[] = [];
  server.handle("store", async () => {
    most = Math.max(most, ++running);
    await new Promise<void>((resolve) => waiting.push(resolve));
    running--;
  });
  const requests = Array.from({ length: 100 }, () => caller.request(server.id, "store", BODY, { timeoutMs: 100_000 }));
  await expect.poll(() => running).toBe(32);
  // Short requests are not blocked by the long requests.
  server.handle("ping", () => "pong");
  expect((await caller.request(server.id, "ping")).text()).toBe("pong");
  const answered = Promise.all(requests);
  let isAnswered = false;
  void answered.then(() => {
    isAnswered = true;
  });
  await expect
    .poll(() => {
      for (const end of waiting.splice(0)) end();
      return isAnswered;
    })
    .toBe(true);
  expect(most).toBe(32);
});

test("a long request that is given up before its turn lets the others pass", async () => {
  const waiting: (() => void)[] = [];
  server.handle("hold", () => new Promise<void>((resolve) => waiting.push(resolve)));
  const first = Array.from({ length: 32 }, () => caller.request(server.id, "hold", BODY, { timeoutMs: 100_000 }));
  const abort = new AbortController();
  const given = caller.request(server.id, "hold", BODY, { timeoutMs: 100_000, signal: abort.signal });
  const last = caller.request(server.id, "hold", BODY, { timeoutMs: 100_000 });
  await expect.poll(() => waiting.length).toBe(32);
  abort.abort();
  await expect(given).rejects.toMatchObject({ code: "MESH_E_CANCELLED" });
  for (const end of waiting.splice(0)) end();
  await Promise.all(first);
  await expect.poll(() => waiting.length).toBe(1);
  waiting[0]?.();
  await last;
  expect(caller.stats().sizes.requestsPending).toBe(0);
});
