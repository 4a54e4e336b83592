/**
 * Tests the failures that are specific to the native library: races between threads, process exits, and memory for
 * unread data.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { Worker } from "node:worker_threads";
import { peerUser, Shares } from "@meshwork/base";
import { bindIrohEndpoint, type LinkConnection, type LinkEndpoint } from "@meshwork/transport";
import { afterEach, expect, test } from "vitest";
import { killOnExit } from "../kit/leftovers.mjs";

const ALPN = "/test/1";
const LIMIT = { timeoutMs: 100_000 };
const MB = 2 ** 20;
const endpoints: LinkEndpoint[] = [];

afterEach(async () => {
  await Promise.all(endpoints.splice(0).map((endpoint) => endpoint.close(0, "over")));
});

async function bind(bindTo = "127.0.0.1:0"): Promise<LinkEndpoint> {
  const secretKey = crypto.getRandomValues(new Uint8Array(32));
  const endpoint = await bindIrohEndpoint({ secretKey, alpns: [ALPN], bind: bindTo });
  endpoints.push(endpoint);
  return endpoint;
}

const dial = (from: LinkEndpoint, to: { readonly id: string; readonly addresses: readonly string[] }) =>
  from.connect(to.id, to.addresses, ALPN, LIMIT);

async function pair(): Promise<[LinkConnection, LinkConnection]> {
  const [client, server] = [await bind(), await bind()];
  const accepted = server.accept();
  const outbound = await dial(client, { id: server.id, addresses: server.boundAddresses() });
  return [outbound, (await accepted) as LinkConnection];
}

async function bytesIn(stream: Awaited<ReturnType<LinkConnection["acceptUni"]>> | undefined): Promise<number> {
  let bytes = 0;
  for (;;) {
    const chunk = await stream?.read(65_536);
    if (chunk == null) return bytes;
    bytes += chunk.length;
  }
}

/** Starts a process with one endpoint, which runs `program` for its first connection. */
async function startPeer(program: string): Promise<{ child: ChildProcess; id: string; addresses: string[] }> {
  const text = `
    import { bindIrohEndpoint } from "@meshwork/transport";
    const secretKey = crypto.getRandomValues(new Uint8Array(32));
    const endpoint = await bindIrohEndpoint({ secretKey, alpns: ["${ALPN}"] });
    console.log(JSON.stringify({ id: endpoint.id, addresses: endpoint.boundAddresses() }));
    const connection = await endpoint.accept();
    const stream = await connection.acceptBi();
    ${program}`;
  const child = spawn(process.execPath, ["--input-type=module", "-e", text], { stdio: ["ignore", "pipe", "inherit"] });
  killOnExit(child);
  const [line] = await once(createInterface({ input: child.stdout }), "line");
  return { child, ...JSON.parse(line) };
}

test("a stream can be written as soon as it is accepted", async () => {
  const [client, server] = await pair();
  const streams = 3_000;
  const answering = (async () => {
    for (let answered = 0; answered < streams; answered++) {
      const stream = await server.acceptBi();
      await stream?.send.write(Uint8Array.of(1));
      await stream?.send.finish();
      stream?.recv.stop(0);
    }
  })();
  for (let opened = 0; opened < streams; opened += 100) {
    const group = Array.from({ length: 100 }, async () => {
      const { send, recv } = await client.openBi();
      await send.write(Uint8Array.of(1));
      expect(await recv.read(1)).toEqual(Uint8Array.of(1));
      recv.stop(0);
      await send.finish();
    });
    await Promise.all(group);
  }
  await answering;
});

test("most messages arrive although their connection is closed right after them", async () => {
  const [client, server] = [await bind(), await bind()];
  const target = { id: server.id, addresses: server.boundAddresses() };
  let arrived = 0;
  for (let round = 0; round < 80; round++) {
    const accepted = server.accept();
    const outbound = await dial(client, target);
    const inbound = await accepted;
    const stream = await outbound.openUni();
    await stream.write(new Uint8Array(1_000));
    await stream.finish();
    outbound.close(0, "over");
    const bytes = await bytesIn(await inbound?.acceptUni()).catch(() => 0);
    if (bytes === 1_000) arrived++;
  }
  // Allow for some losses. Closing a QUIC connection discards any data that has not been sent yet.
  expect(arrived).toBeGreaterThan(40);
});

test("streams that nobody reads do not block the others", async () => {
  const [client, server] = await pair();
  // Give the peer a memory share, because the library widens the receive window only for peers that have one.
  server.countAgainst!(new Shares().open(peerUser(server.remoteId)));
  for (let i = 0; i < 40; i++) {
    const stream = await client.openUni();
    // This loop blocks forever once the peer's receive window is full.
    void (async () => {
      for (;;) await stream.write(new Uint8Array(65_536));
    })().catch(() => {});
    await server.acceptUni();
  }
  for (let i = 0; i < 20; i++) {
    const { send, recv } = await client.openBi();
    await send.write(new Uint8Array(60_000));
    await send.finish();
    const stream = await server.acceptBi();
    await stream?.send.write(Uint8Array.of(1));
    expect(await recv.read(1)).toEqual(Uint8Array.of(1));
    expect(await bytesIn(stream?.recv)).toBe(60_000);
  }
});

test("data that need not wake the program arrives nevertheless, in order, and before the end", async () => {
  const [client, server] = await pair();
  const stream = await client.openUni();
  await stream.write(Buffer.from("a"));
  const inbound = (await server.acceptUni())!;
  await inbound.read(1);
  inbound.wakeOnlyFor!(Buffer.from("now!").readUInt32BE());
  const passedMs = async (text: string) => {
    const startMs = performance.now();
    void stream.write(Buffer.from(text));
    expect(Buffer.from((await inbound.read(100))!).toString()).toBe(text);
    return performance.now() - startMs;
  };
  const quickest = async (text: string) => {
    const times = [];
    while (times.length < 5) times.push(await passedMs(text));
    return Math.min(...times);
  };
  // Data that contains "now!" must be delivered at once, and other data only after a delay. Each measurement is
  // retried, because it can come out too short or too long. Unrelated activity can end the delay early, and a busy
  // machine can slow down any delivery.
  await expect.poll(() => quickest("later")).toBeGreaterThan(20);
  await expect.poll(() => quickest("but now! please")).toBeLessThan(10);
  await expect.poll(() => quickest("w!")).toBeLessThan(10);
  inbound.wakeOnlyFor!(undefined);
  await expect.poll(() => quickest("later")).toBeLessThan(10);
  inbound.wakeOnlyFor!(1);
  await stream.write(Buffer.from("last"));
  await stream.finish();
  expect(await bytesIn(inbound)).toBe(4);
});

test("a process whose event loop is blocked takes little data of its peers", async () => {
  const peer = await startPeer(`
    await stream.send.write(Uint8Array.of(1));
    await stream.send.finish();
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);`);
  const connection = await dial(await bind(), peer);
  const { send, recv } = await connection.openBi();
  await send.write(Uint8Array.of(1));
  await recv.read(1);
  for (let i = 0; i < 40; i++) {
    const stream = await connection.openUni();
    void (async () => {
      for (;;) await stream.write(new Uint8Array(65_536));
    })().catch(() => {});
  }
  const sentMB = () => Math.floor(connection.stats().sentBytes / MB);
  await expect.poll(sentMB).toBeGreaterThan(5);
  for (let before = 0; sentMB() > before; ) {
    before = sentMB();
    await new Promise((resolve) => setTimeout(resolve, 2_000));
  }
  expect(sentMB()).toBeLessThan(25);
});

test("peers notice at once that a process has called process.exit()", async () => {
  const peer = await startPeer("process.exit(0);");
  const connection = await dial(await bind(), peer);
  const { send } = await connection.openBi();
  await send.write(Uint8Array.of(1));
  expect(await connection.closed).toMatchObject({ by: "peer", reason: "shutdown" });
});

test("a worker that ends while it binds frees its port", async () => {
  const socket = createSocket("udp4");
  await new Promise<void>((resolve) => socket.bind(0, "127.0.0.1", resolve));
  const address = `127.0.0.1:${socket.address().port}`;
  await new Promise<void>((resolve) => socket.close(() => resolve()));
  const program = `
    import("@meshwork/transport").then(({ bindIrohEndpoint }) => {
      bindIrohEndpoint({ secretKey: new Uint8Array(32).fill(7), alpns: [], bind: "${address}" }).catch(() => {});
      // Exit while the native library is still binding the UDP port.
      setImmediate(() => process.exit());
    });`;
  for (let round = 0; round < 10; round++) {
    await once(new Worker(program, { eval: true, execArgv: [] }), "exit");
    const isFree = () =>
      bind(address)
        .then((endpoint) => endpoint.close(0, "over"))
        .then(
          () => true,
          () => false,
        );
    await expect.poll(isFree).toBe(true);
  }
});

test("handshakes that nobody goes on with do not keep newcomers out", async () => {
  const [dialler, server, newcomer] = [await bind(), await bind(), await bind()];
  const port = Number(server.boundAddresses()[0]?.split(":").at(-1));
  // This UDP proxy forwards datagrams only to the server. The dialler gets no answers, so its handshakes never finish.
  const oneWay = createSocket("udp4", (datagram) => oneWay.send(datagram, port, "127.0.0.1"));
  await new Promise<void>((resolve) => oneWay.bind(0, "127.0.0.1", resolve));
  const address = `127.0.0.1:${oneWay.address().port}`;
  const dials = Array.from({ length: 300 }, () => dial(dialler, { id: server.id, addresses: [address] }));
  for (const attempt of dials) attempt.catch(() => {});
  await once(oneWay, "message");
  await new Promise((resolve) => setTimeout(resolve, 2_000));
  const accepted = server.accept();
  await dial(newcomer, { id: server.id, addresses: server.boundAddresses() });
  expect((await accepted)?.remoteId).toBe(newcomer.id);
  oneWay.close();
});
