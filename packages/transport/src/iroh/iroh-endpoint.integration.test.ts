/**
 * Tests for problems that only real iroh endpoints can have: stray sockets, garbage collection, error texts, and a
 * process that does not exit.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterEach, expect, test } from "vitest";
import { answersAt } from "../answers-at.js";
import { bindIrohEndpoint } from "../bind-iroh.js";
import type { LinkConnection, LinkEndpoint } from "../link/link.js";
import { eventually, HANG_LIMIT_MS } from "../testing/kit.js";
import { ALPN_GOSSIP } from "../types.js";
import {
  localFamilies,
  parseSocketAddress,
  planBind,
  plannedSockets,
  unexpectedSockets,
  usableSockets,
} from "./addresses.js";
import { connectError, parseCloseReason, streamError } from "./errors.js";
import { retainedSizes } from "./retained.js";

const ALPN = "/test/1";
const endpoints: LinkEndpoint[] = [];

afterEach(async () => {
  for (const endpoint of endpoints.splice(0)) await endpoint.close(0, "test");
});

function key(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(32));
}

async function bind(bindTo?: string, secretKey = key()): Promise<LinkEndpoint> {
  const endpoint = await bindIrohEndpoint({ secretKey, alpns: [ALPN], bind: bindTo });
  endpoints.push(endpoint);
  return endpoint;
}

async function connected(): Promise<{ out: LinkConnection; in: LinkConnection }> {
  const [a, b] = [await bind(), await bind()];
  const accepted = b.accept();
  const out = await a.connect(b.id, b.boundAddresses(), ALPN, { timeoutMs: HANG_LIMIT_MS });
  return { out, in: (await accepted) as LinkConnection };
}

test("by default, only loopback sockets of both families are bound", async () => {
  const endpoint = await bind();
  const bound = endpoint.boundAddresses().map(parseSocketAddress);
  expect(bound.map((socket) => socket?.ip).sort()).toEqual(["127.0.0.1", "::1"]);
  expect(bound.every((socket) => (socket?.port ?? 0) > 0)).toBe(true);
});

/** This process's UDP sockets that are bound to a wildcard address, according to the kernel. */
function wildcardSockets(): string[] {
  const inodes = new Set<string>();
  for (const fd of readdirSync("/proc/self/fd")) {
    try {
      const inode = /^socket:\[(\d+)\]$/.exec(readlinkSync(`/proc/self/fd/${fd}`))?.[1];
      if (inode !== undefined) inodes.add(inode);
    } catch {
      // Skip a descriptor that was closed after the directory was listed.
    }
  }
  const lines = ["udp", "udp6"].flatMap((file) =>
    readFileSync(`/proc/self/net/${file}`, "utf8").trim().split("\n").slice(1),
  );
  return lines.filter((line) => {
    const fields = line.trim().split(/\s+/);
    return /^0+:/.test(fields[1] as string) && inodes.has(fields[9] as string);
  });
}

test.skipIf(process.platform !== "linux")(
  "the kernel lists no wildcard socket, once the binding has finished its search for a router",
  async () => {
    await bind();
    // For about a second after an endpoint is bound, iroh searches the LAN for a UPnP router from a separate socket.
    // iroh's Node.js API cannot switch that search off. The endpoint is not reachable through that socket.
    await eventually(() => wildcardSockets().length === 0);
  },
);

test("an endpoint dials only addresses of the families that were asked for", async () => {
  const [v4, v6, both] = [await bind("127.0.0.1:0"), await bind("[::1]:0"), await bind()];
  const ips = (endpoint: LinkEndpoint) => endpoint.boundAddresses().map((text) => parseSocketAddress(text)?.ip);
  expect([ips(v4), ips(v6)]).toEqual([["127.0.0.1"], ["::1"]]);
  const dial = (from: LinkEndpoint, to: LinkEndpoint, addresses = to.boundAddresses()) =>
    from.connect(to.id, addresses, ALPN, { timeoutMs: HANG_LIMIT_MS });
  await expect(dial(v4, v6)).rejects.toThrow();
  await expect(dial(v4, both, [both.boundAddresses()[1] as string])).rejects.toThrow();
  // Check only that the dial succeeds, not which address the connection uses. iroh also opens an IPv6 loopback socket,
  // and may switch the connection to ::1 after connecting.
  await dial(v4, both);
});

test("the port of a closed endpoint is free, although the program keeps a stream and a connection", async () => {
  const socket = (await bind("127.0.0.1:0")).boundAddresses()[0] as string;
  for (const endpoint of endpoints.splice(0)) await endpoint.close(0, "test");
  const kept: unknown[] = [];
  for (let starts = 0; starts < 3; starts++) {
    const [a, b] = [await bind(socket), await bind()];
    const connection = await b.connect(a.id, [socket], ALPN, { timeoutMs: HANG_LIMIT_MS });
    const accepted = (await a.accept()) as LinkConnection;
    const stream = await accepted.openBi();
    await stream.send.write(Uint8Array.of(1));
    kept.push(connection, accepted, stream);
    await a.close(0, "test");
  }
  expect(kept).toHaveLength(9);
});

test("unplanned sockets are found", () => {
  const plan = planBind("127.0.0.1:4000");
  expect(unexpectedSockets(plan, ["127.0.0.1:4000"])).toEqual([]);
  expect(unexpectedSockets(plan, ["127.0.0.1:4001", "[::1]:5", "0.0.0.0:4000", "nonsense"])).toHaveLength(4);
  expect(unexpectedSockets(planBind("[0:0:0:0:0:0:0:1]:0"), ["[::1]:5"])).toEqual([]);
});

test("a family of which the machine has no address is neither planned nor reported", () => {
  const loopback = { address: "127.0.0.1", family: "IPv4", internal: true, netmask: "", mac: "", cidr: null } as const;
  const plan = planBind(undefined, localFamilies({ lo: [loopback] }));
  expect(plannedSockets(plan)).toEqual(["127.0.0.1:0"]);
  expect(usableSockets(plan, ["127.0.0.1:7", "[::]:8"])).toEqual(["127.0.0.1:7"]);
  expect(plannedSockets(planBind("[::1]:5", localFamilies({ lo: [loopback] })))).toEqual(["[::1]:5"]);
  // If the machine has no address at all, `planBind` still chooses the loopback addresses of IPv4 and IPv6. Otherwise
  // the endpoint could get a socket on a wildcard address, which other machines could reach when a network interface
  // comes up later.
  expect(plannedSockets(planBind(undefined, localFamilies({})))).toEqual(["127.0.0.1:0", "[::1]:0"]);
});

test("a peer is never dialled at an address of this endpoint, which another host may use too", async () => {
  const [a, b] = [await bind("0.0.0.0:0"), await bind()];
  const port = a
    .boundAddresses()
    .find((text) => text.startsWith("0.0.0.0:"))
    ?.slice("0.0.0.0:".length);
  for (let round = 0; round < 5; round++) {
    const addresses = [`127.0.0.1:${port}`, ...b.boundAddresses()];
    const out = await a.connect(b.id, addresses, ALPN, { timeoutMs: HANG_LIMIT_MS });
    out.close(0, "over");
    await out.closed;
  }
});

test("of several nodes that answer, answersAt finds the one with the given id", async () => {
  const nodes = [await bind(), await bind(), await bind()];
  const addressOf = (node: LinkEndpoint) => node.boundAddresses()[0] as string;
  const wanted = nodes[1] as LinkEndpoint;
  wanted.setAlpns([ALPN_GOSSIP]);
  expect(await Promise.all(nodes.map((node) => answersAt(wanted.id, addressOf(node), undefined)))).toEqual([
    false,
    true,
    false,
  ]);
});

test("an invalid address and a port in use have their own error codes", async () => {
  for (const bad of [
    "example.org:1",
    "1.2.3.4",
    "1.2.3.4:99999",
    "::1:5",
    "[::1]",
    "[fe80::1%eth0]:1",
    "300.1.1.1:1",
    "",
  ]) {
    await expect(bind(bad)).rejects.toMatchObject({ code: "MESH_E_BAD_ADDRESS" });
  }
  const first = await bind();
  await expect(bind(first.boundAddresses()[0])).rejects.toMatchObject({ code: "MESH_E_PORT_TAKEN" });
  await expect(bind("192.0.2.77:0")).rejects.toMatchObject({ code: "MESH_E_BIND" });
});

test("the id derives from the key, and a key can run only once per process", async () => {
  const secret = key();
  const first = await bind(undefined, secret);
  await expect(bind(undefined, secret)).rejects.toMatchObject({ code: "MESH_E_DUPLICATE_IDENTITY" });
  await first.close(0, "over");
  expect((await bind(undefined, secret)).id).toBe(first.id);
  await expect(bind(undefined, new Uint8Array(31))).rejects.toMatchObject({ code: "invalid-argument" });
});

test("an endpoint, a connection and an unfinished stream are not garbage-collected while nothing refers to them", async () => {
  setFlagsFromString("--expose_gc");
  const gc = runInNewContext("gc") as () => void;
  const b = await bind();
  const accepted = b.accept();
  await (async () => {
    // This runs in a separate scope, so that no variable refers to `a`, its connection or its stream afterwards.
    const a = await bindIrohEndpoint({ secretKey: key(), alpns: [ALPN] });
    const out = await a.connect(b.id, b.boundAddresses(), ALPN, { timeoutMs: HANG_LIMIT_MS });
    const stream = await out.openUni();
    await stream.write(Uint8Array.of(1));
  })();
  const inbound = (await accepted) as LinkConnection;
  const recv = await inbound.acceptUni();
  expect(await recv?.read(10)).toEqual(Uint8Array.of(1));
  let ended = "";
  recv?.read(10).then(
    () => {
      ended = "stream";
    },
    () => {},
  );
  void inbound.closed.then(() => {
    ended = "connection";
  });
  for (let i = 0; i < 20; i++) {
    gc();
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  expect(ended).toBe("");
  inbound.close(0, "over");
  await inbound.closed;
});

test("no native object is retained once everything is closed", async () => {
  await eventually(() => retainedSizes().connections === 0);
  const before = retainedSizes();
  const { out, in: inbound } = await connected();
  const stream = await out.openBi();
  await stream.send.write(Uint8Array.of(1));
  await inbound.acceptBi();
  const now = retainedSizes();
  expect([now.endpoints - before.endpoints, now.connections - before.connections]).toEqual([2, 2]);
  expect(now.streams - before.streams).toBe(4);
  for (const endpoint of endpoints.splice(0)) await endpoint.close(0, "over");
  await Promise.all([out.closed, inbound.closed]);
  expect(retainedSizes()).toEqual(before);
});

test("a stream is released when it ends", async () => {
  const { out, in: inbound } = await connected();
  const before = retainedSizes().streams;
  for (let i = 0; i < 50; i++) {
    const send = await out.openUni();
    await send.write(Uint8Array.of(i));
    const recv = await inbound.acceptUni();
    if (i % 2 === 0) await send.finish();
    else await send.reset(3);
    try {
      while ((await recv?.read(10)) != null);
    } catch {
      // Ignore the error, because the test resets some of the streams on purpose.
    }
  }
  expect(retainedSizes().streams).toBe(before);
});

test.each(["openUni", "openBi"])("a peer may have 1,024 streams from %s, and a further one waits", async (open) => {
  const { out, in: inbound } = await connected();
  await Promise.all(Array.from({ length: 1_024 }, () => out[open]()));
  const further = out[open]().then(
    () => "opened",
    () => "ended",
  );
  // A stream in the other direction gives the peer's QUIC the time to allow more streams.
  await (await inbound.openUni()).write(Uint8Array.of(1));
  await (await out.acceptUni()).read(1);
  out.close(0, "");
  expect(await further).toBe("ended");
});

test("every accepted datagram of a burst is sent", async () => {
  const { out } = await connected();
  let taken = 0;
  for (let i = 0; i < 3_000; i++) if (out.sendDatagram(new Uint8Array(1_000))) taken += 1;
  expect(taken).toBeGreaterThan(100);
  // Count bytes instead of packets, because one packet can carry several datagrams.
  await eventually(() => out.stats().sentBytes >= taken * 1_000);
});

test("native errors are recognised with and without RUST_BACKTRACE", () => {
  const plain = (text: string) => new Error(text);
  const traced = (text: string) =>
    new Error(
      `ConnectError::Connecting (/root/.cargo/registry/src/iroh-1.0.2/src/endpoint.rs:1060:20)\nCaused by:\n    ${text}\n\n` +
        "Stack backtrace:\n   0: <anyhow::Error>::msg\n   1: timed out, LocallyClosed, error 120, Reset(1)",
    );
  for (const form of [plain, traced]) {
    const code = (text: string) => connectError(form(text)).code;
    expect(
      code("aborted by peer: the cryptographic handshake failed: error 120: peer doesn't support any known protocol"),
    ).toBe("refused-alpn");
    expect(code("the cryptographic handshake failed: error 48: invalid peer certificate: UnknownIssuer")).toBe(
      "wrong-id",
    );
    expect(code("timed out")).toBe("timeout");
    expect(code("Endpoint is closed (/root/.cargo/x/endpoint.rs:1097:24)")).toBe("closed");
    expect(code("No addressing information available")).toBe("unreachable");
    expect(code("the server refused to accept a new connection")).toBe("busy");
    expect(connectError(form("No addressing information available (/root/a.rs:1:2)")).message).toBe(
      "No addressing information available",
    );
  }
  expect(streamError(new Error("Reset(77)\n\nStack backtrace:\n Stopped(5)"))).toMatchObject({
    code: "reset",
    streamCode: 77,
  });
  expect(streamError(new Error("Stopped(55)"))).toMatchObject({ code: "stopped", streamCode: 55 });
  expect(streamError(new Error("ConnectionLost(LocallyClosed)\n\nStack backtrace:\n Reset(1)"))).toMatchObject({
    code: "closed",
  });
});

test("a close reason may contain a code; only the last code counts", () => {
  const parse = (text: string) => parseCloseReason(text, undefined);
  expect(parse("closed by peer: superseded (code 2)")).toEqual({ by: "peer", code: 2, reason: "superseded" });
  expect(parse("closed by peer: odd (code 99) thing (code 7)")).toEqual({
    by: "peer",
    code: 7,
    reason: "odd (code 99) thing",
  });
  expect(parse("closed by peer: 0")).toEqual({ by: "peer", code: 0, reason: "" });
  expect(parse("closed by peer: close from disconnect (code 0)").reason).toBe("close from disconnect");
  expect(parse("timed out").by).toBe("timeout");
  expect(parse("aborted by peer: the cryptographic handshake failed").by).toBe("lost");
  expect(parseCloseReason("closed", { code: 3, reason: "idle" })).toEqual({ by: "local", code: 3, reason: "idle" });
});

test("the sources contain no call of the binding that aborts the process", () => {
  const folder = new URL(".", import.meta.url);
  const sources = readdirSync(folder).filter((file) => file.endsWith(".ts") && !file.endsWith(".test.ts"));
  expect(sources.length).toBeGreaterThanOrEqual(6);
  for (const file of sources) {
    const code = readFileSync(new URL(file, folder), "utf8").replace(/\/\*[\s\S]*?\*\//g, "");
    expect(code, file).not.toMatch(/\.watch[A-Z]|setLogLevel|\.stopped\(|\.receivedReset\(|readExact|Array\.from/);
  }
});

const CHILD = `
  import { createIrohTransport, retainedSizes } from ${JSON.stringify(new URL("../../dist/index.js", import.meta.url).href)};
  const hello = (n) => ({ protocolVersion: 1, bootNonce: n.repeat(16), mesh: "m", topics: [], role: "member", name: "n" });
  const key = () => crypto.getRandomValues(new Uint8Array(32));
  const [a, b] = [
    await createIrohTransport({ secretKey: key(), hello: hello("1") }),
    await createIrohTransport({ secretKey: key(), hello: hello("2") }),
  ];
  b.handleStreams(0x10, async ({ recv, send }) => { for (let f; (f = await recv.next()) !== null; ) await send.write(f); });
  a.learnAddresses(b.id, b.boundAddresses());
  const channel = await a.openBi(b.id, 0x10);
  await channel.send.write(Uint8Array.of(7));
  const reply = await channel.recv.next();
  a.sendGossip(b.id, new Uint8Array(32), Uint8Array.of(1), false);
  await a.probe(b.id, ${HANG_LIMIT_MS});
  const pending = channel.recv.next().catch(() => "ended");
  await Promise.all([a.close(), b.close()]);
  console.log(JSON.stringify({ reply: reply[0], pending: await pending, held: retainedSizes(), sizes: a.sizes() }));
`;

test("a process exits by itself after it has connected, exchanged frames and closed", async () => {
  const child = spawn(process.execPath, ["--input-type=module", "-e", CHILD], { stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  let errors = "";
  child.stdout.on("data", (chunk) => {
    output += chunk;
  });
  child.stderr.on("data", (chunk) => {
    errors += chunk;
  });
  const limit = setTimeout(() => child.kill("SIGKILL"), HANG_LIMIT_MS);
  const [code, signal] = await once(child, "exit");
  clearTimeout(limit);
  expect([code, signal, errors]).toEqual([0, null, ""]);
  const said = JSON.parse(output);
  expect([said.reply, said.pending]).toEqual([7, "ended"]);
  expect(said.held).toEqual({ endpoints: 0, connections: 0, streams: 0 });
  for (const [name, size] of Object.entries(said.sizes))
    if (name !== "knownPeers") expect([name, size]).toEqual([name, 0]);
});
