import { peerUser, Shares } from "@meshwork/base";
import { encodeRequest } from "@meshwork/protocol";
import type { InboundStream } from "@meshwork/transport";
import { expect, test } from "vitest";
import type { HandlerRunner } from "./handler-runner.js";
import { RequestServer } from "./request-server.js";

const MIB = 2 ** 20;

test("a peer that reads no replies leaves room for those of the others", () => {
  const runner = {
    run: (_, onOutcome) => onOutcome?.({ outcome: "ok", body: new Uint8Array(MIB) }),
  } as Pick<HandlerRunner, "run"> as HandlerRunner;
  const server = new RequestServer(runner);
  const shares = new Shares();
  /** Simulates a peer that sends requests but never reads the replies. */
  const ask = (peerId: string, count: number) => {
    const send = { tryWrite: () => false, drained: () => new Promise(() => {}), ended: false };
    const each = async (onFrame: (frame: Uint8Array) => unknown) => {
      for (let requestId = 1; requestId <= count; requestId++)
        onFrame(encodeRequest({ requestId, operation: "load", deadlineMs: 60_000, body: new Uint8Array(0) }));
      await new Promise(() => {});
    };
    server.accept({ peerId, share: shares.open(peerUser(peerId)), send, recv: { each } } as unknown as InboundStream);
    return Math.floor((server.sizes().replyBytes ?? 0) / MIB);
  };
  expect(ask("greedy", 100)).toBe(63);
  expect(ask("other", 10)).toBe(73);
});
