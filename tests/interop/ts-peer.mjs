/**
 * A TypeScript gossip peer as a process, the counterpart of `interop/src/bin/peer.rs`. It has the same arguments, commands and
 * events, so that a test can use either. It consists only of the transport and the gossip router, without directory and probes.
 *
 * Additional arguments:
 * - `--idle-ms N`: when unused connections are closed
 * - `--join-retry-ms N`: delay before the first retry of a Join
 * - `--swallow KIND`, `--garble KIND`: faults for self-tests. Messages of this kind are not sent, or sent with a wrong byte.
 *
 * The additional command `report` prints an event of that name. It contains the neighbours, the connections, the sizes of all
 * collections, the counters, and the number of messages by kind. Messages are counted separately for peers on
 * `/iroh-gossip/1` (`foreign`) and `/meshwork/1` (`own`).
 */
import { randomBytes } from "node:crypto";
import { createInterface } from "node:readline";
import { DecodeError } from "@meshwork/base";
import {
  decodeAddrInfo,
  decodeTopicMessage,
  encodeAddrInfo,
  encodeTopicMessage,
  GossipRouter,
  parseSeed,
} from "@meshwork/protocol";
import { ALPN_GOSSIP, createIrohTransport } from "@meshwork/transport";
import { createBLAKE3 } from "hash-wasm";

const args = { topic: "", bootstrap: [], secret: randomBytes(32).toString("hex") };
for (let index = 2; index < process.argv.length; index += 2) {
  const [word, value] = [process.argv[index].slice(2), process.argv[index + 1]];
  if (word === "bootstrap") args.bootstrap.push(value);
  else args[word] = value;
}

const print = (event) => process.stdout.write(`${JSON.stringify(event)}\n`);
const now = () => performance.now();
const topicBytes = new Uint8Array(Buffer.from(args.topic, "hex"));
const hasher = await createBLAKE3();
const transport = await createIrohTransport({
  secretKey: new Uint8Array(Buffer.from(args.secret, "hex")),
  hello: {
    protocolVersion: 1,
    bootNonce: randomBytes(8).toString("hex"),
    mesh: "interop",
    topics: [args.topic],
    role: "member",
    name: "interop.peer.000000",
  },
  ...(args["idle-ms"] === undefined ? {} : { limits: { idleMs: Number(args["idle-ms"]) } }),
});
const retryMs = Number(args["join-retry-ms"] ?? 1_000);
const router = new GossipRouter({
  self: transport.id,
  hash: (bytes) => hasher.init().update(bytes).digest("binary"),
  random: Math.random,
  config: {
    joinRetryDelaysMs: [retryMs, 2 * retryMs, 4 * retryMs],
    joinRetrySteadyMs: 30 * retryMs,
    ...(args["shuffle-ms"] === undefined ? {} : { shuffleIntervalMs: Number(args["shuffle-ms"]) }),
  },
});

/** Message counts by kind. The codec has a fixed set of kinds, so these objects stay small. */
const counts = { foreign: { sent: {}, received: {} }, own: { sent: {}, received: {} } };
const violations = [];
/** Timers that have not fired yet. They are cleared when the peer stops. */
const timers = new Set();
/**
 * Maps each neighbour to a function that releases its connection. The transport keeps the connection open until that
 * function is called.
 */
const holds = new Map();

function count(peerId, direction, kind) {
  const side = transport.peer(peerId)?.alpn === ALPN_GOSSIP ? counts.foreign : counts.own;
  side[direction][kind] = (side[direction][kind] ?? 0) + 1;
}

function handle(input) {
  apply(router.handle(args.topic, input, now()));
}

function apply(outputs) {
  for (const { output } of outputs) {
    switch (output.kind) {
      case "send": {
        const final = output.message.kind === "disconnect";
        if (args.swallow === output.message.kind) break;
        const frame = encodeTopicMessage(output.message);
        if (args.garble === output.message.kind) frame[2] ^= 0x7f; // This corrupts the id of a Gossip message, or the optional data of a Join.
        transport.sendGossip(output.to, topicBytes, frame, final);
        count(output.to, "sent", output.message.kind);
        break;
      }
      case "schedule": {
        const timer = setTimeout(() => {
          timers.delete(timer);
          handle({ kind: "timer", timer: output.timer });
        }, output.afterMs);
        timers.add(timer);
        break;
      }
      case "neighbor-up":
        holds.get(output.peer)?.();
        holds.set(output.peer, transport.hold(output.peer, "neighbor"));
        print({ event: "neighbor-up", peer: output.peer });
        break;
      case "neighbor-down":
        holds.get(output.peer)?.();
        holds.delete(output.peer);
        print({ event: "neighbor-down", peer: output.peer });
        break;
      case "received":
        print({
          event: "received",
          content: Buffer.from(output.content).toString("hex"),
          from: output.deliveredFrom,
          scope: output.scope.kind,
          round: output.scope.round ?? null,
        });
        break;
      case "peer-data":
        learn(output.peer, output.data);
        break;
    }
  }
}

function learn(peerId, data) {
  try {
    const { directAddresses } = decodeAddrInfo(data);
    if (directAddresses.length > 0) transport.learnAddresses(peerId, directAddresses);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    violations.push(`peer data of ${peerId}: ${error.message}`);
  }
}

transport.onEvent((event) => {
  if (event.kind === "gossip") {
    try {
      const message = decodeTopicMessage(event.frame);
      count(event.peerId, "received", message.kind);
      if (Buffer.from(event.topic).toString("hex") === args.topic)
        handle({ kind: "message", from: event.peerId, message });
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      violations.push(`frame of ${event.peerId}: ${error.message}`);
    }
  } else if (event.kind === "dial-failed" || (event.kind === "peer-lost" && event.reason !== "idle")) {
    print({ event: "peer-lost", peer: event.peerId, reason: event.reason ?? event.code });
    apply(router.peerLost(event.peerId, now()));
  } else if (event.kind === "connection-closed") {
    print({ event: "connection-closed", peer: event.peerId, reason: event.reason });
  } else if (event.kind === "violation") {
    violations.push(`${event.peerId}: ${event.what}`);
  }
});

function join(seeds) {
  const peers = seeds.map(parseSeed);
  for (const peer of peers) transport.learnAddresses(peer.id, [peer.address]);
  handle({ kind: "join", peers: peers.map((peer) => peer.id) });
}

router.setOwnData(encodeAddrInfo({ relayUrl: undefined, directAddresses: [...transport.boundAddresses()] }), now());
const address = transport.boundAddresses().find((text) => text.startsWith("127."));
print({ event: "ready", id: transport.id, address });
join(args.bootstrap);

const commands = {
  broadcast: (content) =>
    handle({ kind: "broadcast", content: new Uint8Array(Buffer.from(content, "hex")), scope: "swarm" }),
  "broadcast-neighbors": (content) =>
    handle({ kind: "broadcast", content: new Uint8Array(Buffer.from(content, "hex")), scope: "neighbors" }),
  join: (seed) => join([seed]),
  leave: () => {
    handle({ kind: "quit" });
    for (const release of holds.values()) release();
    holds.clear();
    print({ event: "left" });
  },
  subscribe: () => join([]),
  report: () =>
    print({
      event: "report",
      ...counts,
      violations,
      neighbors: [...router.activeView(args.topic)],
      peers: transport.peers().map(({ id, alpn, connections }) => ({ id, alpn, connections })),
      sizes: { ...transport.sizes(), ...router.sizes() },
      closed: transport.counters.connectionsClosed,
      droppedFrames: transport.counters.droppedFrames,
    }),
  quit: () => end(),
};

async function end() {
  handle({ kind: "quit" });
  for (const timer of timers) clearTimeout(timer);
  await transport.close("shutdown");
  print({ event: "ended" });
  process.exit(0);
}

const lines = createInterface({ input: process.stdin });
lines.on("line", (line) => {
  const [word, value = ""] = line.trim().split(" ");
  try {
    const command = commands[word];
    if (command === undefined) throw new Error(`unknown command ${JSON.stringify(line)}`);
    command(value);
  } catch (error) {
    print({ event: "error", message: error.message });
  }
});
lines.on("close", () => end());
