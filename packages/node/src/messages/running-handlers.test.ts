import { peerUser, type Share, Shares } from "@meshwork/base";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RunningHandlers } from "./running-handlers.js";

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());
let shares: Shares;
let PEER: Share;
const peer = (id: string) => shares.open(peerUser(id));
beforeEach(() => {
  shares = new Shares();
  PEER = peer("peer");
});

test("a peer has 1,024 places, and a message waits until one is free", async () => {
  const running = new RunningHandlers("requests");
  const runs = Array.from({ length: 1_024 }, () => running.start(PEER, undefined));
  expect([running.hasPlace(PEER), running.hasPlace(peer("other"))]).toEqual([false, true]);
  const place = vi.fn();
  for (const _ of [1, 2]) void running.startLater(PEER, undefined).then(place);
  await vi.advanceTimersByTimeAsync(50_000);
  expect(place).not.toHaveBeenCalled();
  runs[0]?.end();
  runs[0]?.end();
  await vi.advanceTimersByTimeAsync(0);
  // One running handler has ended, so only one of the two waiting handlers can start.
  expect(place).toHaveBeenCalledTimes(1);
  expect(PEER.takenOf("requests")).toBe(1_024);
});

test("a peer has 64 MiB for long bodies, leaves as much to the others, and short ones need no room", () => {
  const running = new RunningHandlers("requests");
  const MIB = 2 ** 20;
  const fill = (peerId: string) => {
    const runs = [];
    while (running.hasPlace(peer(peerId), MIB)) runs.push(running.start(peer(peerId), 5_000, MIB));
    return runs;
  };
  const runs = fill("a");
  expect([runs.length, running.hasPlace(peer("a"), 2_048), running.hasPlace(peer("b"), MIB)]).toEqual([64, true, true]);
  expect([..."bcdefgh"].map((id) => fill(id).length)).toEqual([64, 64, 64, 64, 64, 64, 32]);
  for (const run of runs) run.end();
  expect(fill("i").length).toBe(48);
});

test("a handler that never settles loses its place a minute after its caller stopped waiting", async () => {
  const running = new RunningHandlers("requests");
  const request = running.start(PEER, 5_000);
  const message = running.start(PEER, undefined);
  const abandoned = vi.fn();
  request.whenOver(new Promise(() => {}), abandoned);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(request.signal.reason).toMatchObject({ code: "MESH_E_TIMEOUT" });
  expect(PEER.takenOf("requests")).toBe(2);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(PEER.takenOf("requests")).toBe(0);
  expect(abandoned).toHaveBeenCalledTimes(1);
  // Unlike a request, a one-way message has no deadline, so its handler may continue. The handler's signal still aborts
  // when the node closes.
  expect([running.size, message.signal.aborted]).toEqual([1, false]);
  const drained = running.drain(1_000);
  await vi.advanceTimersByTimeAsync(1_000);
  await drained;
  expect(message.signal.reason).toMatchObject({ code: "MESH_E_CLOSED" });
});

test("draining starts no handlers, waits for the running ones, and leaves no timer", async () => {
  const running = new RunningHandlers("requests");
  const [quick, hung] = [running.start(PEER, 600_000), running.start(PEER, 600_000)];
  const drained = vi.fn();
  void running.drain(1_000).then(drained);
  expect([running.hasPlace(PEER), await running.startLater(PEER, undefined)]).toEqual([false, undefined]);
  quick.end();
  await vi.advanceTimersByTimeAsync(999);
  expect([drained.mock.calls.length, hung.signal.aborted]).toEqual([0, false]);
  await vi.advanceTimersByTimeAsync(1);
  expect([drained.mock.calls.length, hung.signal.aborted]).toEqual([1, true]);
  expect([running.size, shares.sizes().requestPeers, vi.getTimerCount()]).toEqual([0, 0, 0]);
});

test("draining ends at once if nothing runs any more", async () => {
  const running = new RunningHandlers("requests");
  const run = running.start(PEER, undefined);
  const drained = running.drain(600_000);
  run.end();
  await drained;
  expect(vi.getTimerCount()).toBe(0);
});
