/** Tests what a node does with streams whose opening requests wait for its CPU time. */
import { peerUser, Shares } from "@meshwork/base";
import { encodeRequest, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { afterEach, expect, test, vi } from "vitest";
import { ByteStreams } from "./byte-streams.js";

afterEach(() => vi.useRealTimers());

/** Lets a stream wait for `waitMs`, and returns whether the node then accepts it. Without a deadline, no request comes. */
async function outcomeAfter(waitMs: number, deadlineMs?: number): Promise<string | undefined> {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const turns: (() => void)[] = [];
  const shares = new Shares({ clock: { nowMs: () => 0, nextTurn: (run) => turns.push(run), afterWork: () => {} } });
  const share = shares.open(peerUser("shop"));
  share.spend(50);
  const outcomes: string[] = [];
  const transport = { id: "shop", shares };
  const streams = new ByteStreams({ transport, refusalOf: () => undefined } as never, {} as never);
  streams.handlers.register(TOPIC_OPERATIONS.read, () => {});
  const next = async () => {
    if (deadlineMs === undefined) return new Promise(() => {});
    await share.turn();
    return encodeRequest({ requestId: 1, operation: TOPIC_OPERATIONS.read, deadlineMs, body: new Uint8Array(0) });
  };
  const recv = { next, stop: () => outcomes.push("ended") };
  const send = { tryWrite: () => outcomes.push("accepted"), reset: () => {} };
  streams.accept({ peerId: "shop", share, recv, send } as never);
  await vi.advanceTimersByTimeAsync(waitMs);
  for (let n = 0; n < 5; n++) {
    turns.shift()?.();
    await vi.advanceTimersByTimeAsync(0);
  }
  return outcomes[0];
}

test("a stream that has waited long for CPU time is accepted if its caller still waits", async () => {
  expect(await outcomeAfter(25_000, 30_000)).toBe("accepted");
});

test("a stream of a topic is skipped if its caller has given up", async () => {
  expect(await outcomeAfter(6_000, 5_000)).toBe("ended");
});

test("a stream whose request never comes is ended", async () => {
  expect([await outcomeAfter(9_000), await outcomeAfter(11_000)]).toEqual([undefined, "ended"]);
});
