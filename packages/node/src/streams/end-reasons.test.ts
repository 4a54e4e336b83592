/** Tests which error each end of a byte stream receives when the other end's program gives up, or its node closes. */
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { MeshError, Share } from "@meshwork/base";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import type { MeshNode, StreamHandler } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";
import { decodeReason, encodeReason } from "./byte-stream.js";

const HOUR_MS = 3_600_000;
let nodes: MemoryNodes;
let caller: MeshNode;
let server: MeshNode;
beforeEach(async () => {
  nodes = new MemoryNodes();
  [caller, server] = await nodes.pair();
});
afterEach(() => nodes.close());

async function open(handler: StreamHandler) {
  server.handleStream("log", handler);
  return caller.openStream(server.name, "log");
}

/** Reads a stream to its end, and returns its text or its error. */
const endOf = (stream: Parameters<typeof text>[0]) => text(stream).catch((error: unknown) => error);

describe("A caller learns", () => {
  test.each([
    ["that the handler destroyed the stream", undefined, { code: "MESH_E_HANDLER_FAILED" }],
    [
      "the code of the handler's error",
      Object.assign(new Error("no file"), { code: "ENOENT" }),
      { handlerCode: "ENOENT" },
    ],
    [
      "that a call of the handler timed out, and not its own",
      new MeshError("MESH_E_TIMEOUT", "inner"),
      { code: "MESH_E_HANDLER_FAILED", handlerCode: "MESH_E_TIMEOUT" },
    ],
    [
      "that the handler lost another node, and not its own connection",
      new MeshError("MESH_E_PEER_LOST", "inner"),
      { code: "MESH_E_HANDLER_FAILED" },
    ],
    ["that the handler refused", new MeshError("MESH_E_REFUSED", "not you"), { code: "MESH_E_REFUSED" }],
  ])("%s", async (_, error, expected) => {
    const stream = await open((stream) => void stream.destroy(error));
    expect(await endOf(stream)).toMatchObject(expected);
  });

  test("that the other node closed, although it waits for its handler", async () => {
    const stream = await open((stream) => void stream.write("line"));
    const end = endOf(stream);
    await server.close({ drainMs: 0 });
    expect(await end).toMatchObject({ code: "MESH_E_PEER_LOST", message: expect.stringContaining("is closing") });
  });

  test("that its own node closed", async () => {
    const end = endOf(await open((stream) => void stream.write("line")));
    await caller.close({ drainMs: 0 });
    expect(await end).toMatchObject({ code: "MESH_E_CLOSED" });
  });
});

describe("A handler learns", () => {
  test("that the caller's node closed", async () => {
    const end = new Promise((resolve) => void open((stream) => endOf(stream).then(resolve)));
    await expect.poll(() => server.stats().streams).toBeDefined();
    await caller.close({ drainMs: 0 });
    expect(await end).toMatchObject({ code: "MESH_E_PEER_LOST" });
  });

  test("at once that its own node closes, and can then end its stream", async () => {
    const stream = await open(async (stream, { signal }) => {
      stream.write("line, ");
      await sleep(HOUR_MS, undefined, { signal }).catch(() => {});
      expect(signal.reason).toMatchObject({ code: "MESH_E_CLOSED" });
      stream.write("goodbye");
    });
    const end = endOf(stream);
    await server.close({ drainMs: HOUR_MS });
    expect(await end).toBe("line, goodbye");
  });
});

test("A handler that stops because its node closes has not failed", async () => {
  const stream = await open((_, { signal }) => sleep(HOUR_MS, undefined, { signal }));
  const end = endOf(stream);
  await server.close({ drainMs: HOUR_MS });
  expect(await end).toMatchObject({ code: "MESH_E_PEER_LOST" });
});

test("Reasons of any length and form can be read", () => {
  const long = new Error("x".repeat(10_000));
  const end = { operation: "log", isCaller: false };
  expect(encodeReason(long, end).length).toBeLessThan(1_000);
  expect(decodeReason("", "log", true)).toMatchObject({ code: "MESH_E_HANDLER_FAILED" });
  expect(decodeReason(encodeReason(Object.assign(long, { code: "no code" }), end), "log", true)).not.toHaveProperty(
    "handlerCode",
  );
});

test("no handler runs for a caller that has gone while its stream waited for CPU time", async () => {
  let resume = () => {};
  const turn = vi.spyOn(Share.prototype, "turn").mockReturnValue(new Promise((resolve) => (resume = resolve)));
  onTestFinished(() => turn.mockRestore());
  const handler = vi.fn();
  const opening = open(handler).catch(() => {});
  await expect.poll(() => turn).toHaveBeenCalled();
  await caller.close({ drainMs: 0 });
  await opening;
  await expect.poll(() => server.stats().connections).toBe(0);
  resume();
  await sleep(0);
  expect(handler).not.toHaveBeenCalled();
});
