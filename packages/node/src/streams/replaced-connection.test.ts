/**
 * Tests streams whose connection is replaced by a new connection to the same node. The old connection stays open as
 * long as a stream uses it.
 */
import { encodeReply } from "@meshwork/protocol";
import { trace } from "@opentelemetry/api";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { HandlerRunner, HandlerRunnerOptions } from "../messages/handler-runner.js";
import { ByteStreams } from "./byte-streams.js";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

async function open(isEndless: boolean) {
  let retire = () => {};
  const never = new Promise<never>(() => {});
  const replies = [encodeReply({ requestId: 1, outcome: "ok" })];
  const channel = {
    send: { tryWrite: () => true, write: async () => {}, finish: async () => {}, reset: () => {} },
    recv: { next: async () => replies.shift(), each: () => never, takePieces: () => {}, stop: () => {} },
    onRetired: (listener: () => void) => {
      retire = listener;
    },
  };
  const options = {
    transport: { openBi: async () => channel, peer: () => undefined, hold: () => () => {} },
    telemetry: { startSpan: () => trace.getTracer("test").startSpan("test"), inject: () => ({}) },
  };
  const streams = new ByteStreams(options as unknown as HandlerRunnerOptions, undefined as unknown as HandlerRunner);
  const entry = { id: "b", name: "m.b.2" } as Parameters<ByteStreams["open"]>[0];
  const limits = { signal: undefined, timeoutMs: 5_000, body: new Uint8Array() };
  const stream = await streams.open(entry, "mesh.topic.give", { ...limits, isEndless });
  let lost: unknown;
  stream.on("error", (error) => (lost = error));
  return { retire: () => retire(), lost: () => lost };
}

test("a stream that would go on for ever ends after a while, so that its user opens another one on the new connection", async () => {
  const stream = await open(true);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(stream.lost()).toBeUndefined();
  stream.retire();
  await vi.advanceTimersByTimeAsync(10_000);
  expect(stream.lost()).toMatchObject({ code: "MESH_E_PEER_LOST" });
});

test("a program's stream goes on where it is", async () => {
  const stream = await open(false);
  stream.retire();
  await vi.advanceTimersByTimeAsync(600_000);
  expect(stream.lost()).toBeUndefined();
});
