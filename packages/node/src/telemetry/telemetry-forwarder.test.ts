/**
 * Tests the delivery of telemetry batches over an in-process network: directly to the console, through another node,
 * and from nodes of other meshes.
 */
import { peerUser, Shares } from "@meshwork/base";
import { decodeTelemetryAnswer, encodeTelemetryBatch, type TelemetryAnswer } from "@meshwork/protocol";
import { idOf } from "@meshwork/protocol/testing";
import { createMemoryTransport, type InboundStream, MemoryNetwork, type Transport } from "@meshwork/transport";
import { SteadyClock } from "@meshwork/transport/testing";
import { afterEach, expect, test, vi } from "vitest";
import type { Swarm } from "../config/meshes.js";
import type { Directories } from "../directory/directories.js";
import type { PeerViews } from "../directory/peer-view.js";
import { TelemetryForwarder } from "./telemetry-forwarder.js";
import { TelemetrySpool } from "./telemetry-spool.js";

const network = new MemoryNetwork({ clock: new SteadyClock() });
const transports: Transport[] = [];
afterEach(async () => {
  await Promise.all(transports.splice(0).map((transport) => transport.close()));
});

const TOPIC = "11".repeat(32);
const OTHER_TOPIC = "22".repeat(32);
const topicOf = (topic: string): Swarm => ({
  mesh: "mesh1",
  topic,
  topicBytes: new Uint8Array(32),
  role: "member",
});
const directories = { entries: () => [], byId: () => undefined } as unknown as Directories;
const viewsFor = (mayRead: (peerId: string) => boolean) =>
  ({ of: (peerId: string) => ({ isWhole: mayRead(peerId) }) }) as unknown as PeerViews;
let last = 0;

function peer(type: string, topic = TOPIC, mayRead: (peerId: string) => boolean = () => true) {
  last += 1;
  const id = idOf(last);
  const transport = createMemoryTransport(network, {
    id,
    hello: {
      protocolVersion: 1,
      bootNonce: last.toString(16).padStart(16, "0"),
      mesh: "mesh1",
      topics: [topic],
      role: "member",
      name: `mesh1.${type}.${id.slice(-6)}`,
    },
  });
  transports.push(transport);
  const forwarder = new TelemetryForwarder(transport, [topicOf(topic)], directories, viewsFor(mayRead));
  forwarder.open();
  return { id, transport, forwarder };
}

async function link(from: ReturnType<typeof peer>, to: ReturnType<typeof peer>): Promise<void> {
  from.transport.learnAddresses(to.id, to.transport.boundAddresses());
  await from.transport.connect(to.id);
}

const BATCH = Uint8Array.of(10, 1, 2);

test("a batch reaches a connected console", async () => {
  const [node, console] = [peer("broker"), peer("console")];
  const taken: unknown[] = [];
  console.forwarder.storeWith((kind, body) => taken.push([kind, [...body]]) > 0);
  expect(await node.forwarder.deliver("traces", BATCH)).toBe("later");
  await link(node, console);
  expect(await node.forwarder.deliver("traces", BATCH)).toBe("taken");
  expect(taken).toEqual([["traces", [...BATCH]]]);
});

test("a node that knows no console delivers through a peer that does, with one hop at most", async () => {
  const [node, near, far, console] = [peer("broker"), peer("broker"), peer("broker"), peer("console")];
  let taken = 0;
  console.forwarder.storeWith(() => ++taken > 0);
  await link(node, near);
  await link(near, far);
  await link(far, console);
  expect(await node.forwarder.deliver("metrics", BATCH)).toBe("later");
  await link(near, console);
  expect(await node.forwarder.deliver("metrics", BATCH)).toBe("taken");
  expect(taken).toBe(1);
  expect(near.forwarder.sizes()).toMatchObject({ telemetryPassedOn: 1, telemetryStreams: 0 });
});

test("a peer that may not use all meshes of a node gets no telemetry from it, not even as a console", async () => {
  const stranger = peer("console");
  const node = peer("broker", TOPIC, (id) => id !== stranger.id);
  const behind = peer("broker", TOPIC);
  const taken: string[] = [];
  stranger.forwarder.storeWith(() => taken.push("stranger") > 0);
  await link(node, stranger);
  expect(await node.forwarder.deliver("traces", BATCH)).toBe("later");
  await link(behind, node);
  expect(await behind.forwarder.deliver("traces", BATCH)).toBe("later");
  const console = peer("console");
  console.forwarder.storeWith(() => taken.push("console") > 0);
  await link(node, console);
  expect(await node.forwarder.deliver("traces", BATCH)).toBe("taken");
  expect(await behind.forwarder.deliver("traces", BATCH)).toBe("taken");
  expect(taken).toEqual(["console", "console"]);
});

test("a peer that opens many streams keeps no place from the others", async () => {
  let accept: (stream: InboundStream) => unknown = () => {};
  const shares = new Shares();
  const transport = {
    shares,
    handleStreams: (_: number, handler: typeof accept) => {
      accept = handler;
    },
    peer: () => ({ hello: { topics: [TOPIC] } }),
  } as unknown as Transport;
  const forwarder = new TelemetryForwarder(
    transport,
    [topicOf(TOPIC)],
    directories,
    viewsFor(() => true),
  );
  forwarder.open();
  forwarder.storeWith(() => true);
  /** Simulates a peer that sends a batch. `reads` decides whether it reads the answer. */
  const send = (peerId: string, reads: boolean) =>
    new Promise<string>((resolve) => {
      const write = async (frame: Uint8Array) => {
        resolve(decodeTelemetryAnswer(frame));
        if (!reads) await new Promise(() => {});
      };
      const recv = { next: async () => encodeTelemetryBatch({ kind: "traces", hops: 0, body: BATCH }), stop: () => {} };
      accept({
        peerId,
        share: shares.open(peerUser(peerId)),
        recv,
        send: { write, finish: async () => {}, reset: () => {} },
      } as unknown as InboundStream);
    });
  const greedy = await Promise.all(Array.from({ length: 50 }, () => send("greedy", false)));
  expect(greedy.filter((answer) => answer === "taken")).toHaveLength(2);
  expect(await send("other", true)).toBe("taken");
});

test("batches from strangers and invalid batches are refused, but a full console answers later", async () => {
  const [node, stranger, console] = [peer("broker"), peer("broker", OTHER_TOPIC), peer("console")];
  let answer: () => boolean = () => false;
  console.forwarder.storeWith(() => answer());
  await link(node, console);
  await link(stranger, console);
  expect(await node.forwarder.deliver("traces", BATCH)).toBe("later");
  answer = () => {
    throw new Error("no OTLP");
  };
  expect(await node.forwarder.deliver("traces", BATCH)).toBe("refused");
  // This sender is not in the console's mesh, but is configured to send its telemetry to the console anyway. The
  // console must refuse that telemetry.
  const pushy = new TelemetryForwarder(
    stranger.transport,
    [topicOf(OTHER_TOPIC), topicOf(TOPIC)],
    directories,
    viewsFor(() => true),
  );
  answer = () => true;
  expect(await pushy.deliver("traces", BATCH)).toBe("refused");
  expect(console.forwarder.sizes().telemetryRefused).toBe(2);
});

test("a node that is not ready or knows no console asks the sink to keep the batch, and says when to try again", async () => {
  const spool = new TelemetrySpool();
  const retry = vi.fn();
  spool.onReady(retry);
  expect(await spool.offer("traces", BATCH)).toBe("later");
  const answers: TelemetryAnswer[] = ["later", "taken", "refused"];
  spool.attach(async () => answers.shift() ?? "later");
  expect(retry).toHaveBeenCalledTimes(1);
  expect(await spool.offer("traces", BATCH)).toBe("later");
  spool.retryNow();
  expect(retry).toHaveBeenCalledTimes(2);
  expect(await spool.offer("traces", BATCH)).toBe("taken");
  expect(await spool.offer("traces", BATCH)).toBe("lost");
  expect(spool.sizes()).toEqual({
    telemetrySpoolBatches: 0,
    telemetrySpoolBytes: 0,
    telemetryBatchesOverMesh: 1,
    telemetryBatchesGivenUp: 1,
  });
});

test("a node that closes gives up the batch that it is sending, and accepts no more", async () => {
  const spool = new TelemetrySpool();
  let answer: (answer: TelemetryAnswer) => void = () => {};
  spool.attach(() => new Promise((resolve) => (answer = resolve)));
  const sending = spool.offer("traces", BATCH);
  spool.close();
  answer("later");
  expect(await sending).toBe("lost");
  expect(await spool.offer("traces", BATCH)).toBe("lost");
});
