import { setImmediate } from "node:timers/promises";
import { peerUser, Shares } from "@meshwork/base";
import { encodeOneWay } from "@meshwork/protocol";
import type { InboundStream } from "@meshwork/transport";
import { expect, test } from "vitest";
import type { HandlerRunner } from "./handler-runner.js";
import { MessageServer } from "./message-server.js";

test("only 12 message streams of a peer are read at a time", async () => {
  const senders: string[] = [];
  const run: HandlerRunner["run"] = (call) => {
    senders.push(call.peerId);
    call.run.end();
  };
  const server = new MessageServer({ run } as HandlerRunner);
  const shares = new Shares();
  const ends: ((end: null) => void)[] = [];
  /** Opens a stream that carries one message, and then stays open. */
  const send = (peerId: string) => {
    const frames = [encodeOneWay({ operation: "pack", body: new Uint8Array(0) })];
    const recv = { next: async () => frames.pop() ?? new Promise((end) => ends.push(end)), stop: () => {} };
    void server.accept({ peerId, share: shares.open(peerUser(peerId)), recv } as unknown as InboundStream);
    return setImmediate();
  };
  for (let count = 0; count < 13; count++) await send("greedy");
  await send("other");
  expect(senders.splice(0)).toEqual([...Array(12).fill("greedy"), "other"]);
  ends[0]!(null);
  await setImmediate();
  await send("greedy");
  expect(senders).toEqual(["greedy"]);
});
