/**
 * Tests that the console serves a connection that another server accepted, just like a connection that it accepted
 * itself.
 */
import { type AddressInfo, connect, createServer } from "node:net";
import { text } from "node:stream/consumers";
import { afterEach, expect, test } from "vitest";
import { type Harness, startHarness, TOKEN } from "../test/harness.js";

let harness: Harness;
const listeners: ReturnType<typeof createServer>[] = [];
afterEach(async () => {
  for (const listener of listeners.splice(0)) listener.close();
  await harness.console.close();
});

async function startListener(): Promise<number> {
  const listener = createServer({ pauseOnConnect: true }, (socket) => harness.console.accept(socket));
  listeners.push(listener);
  await new Promise<void>((resolve) => listener.listen(0, "127.0.0.1", resolve));
  return (listener.address() as AddressInfo).port;
}

const lines = (token: string) =>
  `GET /api/cluster HTTP/1.1\r\nhost: 127.0.0.1:${harness.console.port}\r\nauthorization: Bearer ${token}\r\nconnection: close\r\n\r\n`;

test("a passed connection gets answers by the same rules as any other", async () => {
  harness = await startHarness();
  const port = await startListener();
  const ask = (request: string) => {
    const socket = connect(port, "127.0.0.1", () => socket.write(request));
    return text(socket);
  };
  expect(await ask(lines(TOKEN))).toMatch(/^HTTP\/1.1 200 /);
  expect(await ask(lines("x".repeat(32)))).toMatch(/^HTTP\/1.1 401 /);
});

test("passed connections count towards the console's limit and end with the console", async () => {
  harness = await startHarness({ limits: { maxConnections: 2 } });
  const port = await startListener();
  const said: Promise<string>[] = [];
  for (let count = 0; count < 2; count++) {
    const socket = connect(port, "127.0.0.1");
    socket.write(lines(TOKEN).replace("/api/cluster", "/api/stream"));
    said.push(text(socket));
    await expect.poll(() => socket.bytesRead).toBeGreaterThan(0);
  }
  expect(await text(connect(port, "127.0.0.1")).catch(() => "")).toBe("");
  await harness.console.close();
  expect(await Promise.all(said)).toEqual([
    expect.stringMatching(/^HTTP\/1.1 200 /),
    expect.stringMatching(/^HTTP\/1.1 200 /),
  ]);
});
