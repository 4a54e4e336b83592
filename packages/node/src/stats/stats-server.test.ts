/** Tests the server for stats subscriptions with streams that all arrive at once, as they do on one connection. */
import { peerUser, Shares } from "@meshwork/base";
import type { InboundStream } from "@meshwork/transport";
import { expect, test } from "vitest";
import type { NodeStats } from "../api/types.js";
import { encodeSubscription } from "./stats-frames.js";
import { StatsServer } from "./stats-server.js";

const shares = new Shares();

/** Opens a fake subscription, which lasts until the test calls `leave`. */
function subscriber(server: StatsServer, peerId: string) {
  const share = shares.open(peerUser(peerId));
  let leave = () => {};
  const left = new Promise<null>((resolve) => {
    leave = () => {
      share.close();
      resolve(null);
    };
  });
  const frames = [encodeSubscription({ intervalMs: 60_000, patches: false })];
  const state = { isRefused: false, leave };
  const send = { queuedBytes: 0, write: async () => {}, finish: async () => {}, reset: () => {} };
  const recv = {
    next: () => (frames.length > 0 ? Promise.resolve(frames.pop()) : left),
    stop: () => {
      state.isRefused = true;
    },
  };
  server.accept({ peerId, share, send, recv } as unknown as InboundStream);
  return state;
}

test("one peer leaves room for the others, and its places are free again when it leaves", async () => {
  const server = new StatsServer(
    () => ({}) as NodeStats,
    () => {},
  );
  const greedy = Array.from({ length: 1_000 }, () => subscriber(server, "greedy"));
  const accepted = greedy.filter(({ isRefused }) => !isRefused);
  expect(accepted.length).toBe(16);
  const others = Array.from({ length: 48 }, (_, peer) => subscriber(server, `peer ${peer}`));
  expect(others.filter(({ isRefused }) => isRefused)).toEqual([]);
  expect(subscriber(server, "greedy").isRefused).toBe(true);
  accepted[0]?.leave();
  await expect.poll(() => subscriber(server, "greedy").isRefused).toBe(false);
  server.stop();
});
