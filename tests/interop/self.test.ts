/**
 * Checks the helpers with which the other test files wait for a peer, such as `untilReceived`. The helpers must fail
 * when a peer has a deliberate fault.
 */
import { afterEach, expect, test } from "vitest";
import {
  broadcastAndWait,
  hex,
  newTopic,
  startPeer,
  stopAll,
  untilAllNeighbors,
  untilNeighbor,
  untilNotNeighbor,
  untilReceived,
} from "./peer-process.js";

const BRIEFLY_MS = 1_500;

afterEach(stopAll);

test.each([{ swallow: "gossip" }, { garble: "gossip" }])(
  "a peer that does not forward broadcasts (%o) is detected",
  async (fault) => {
    const topic = newTopic();
    const theirs = await startPeer("rust", { topic });
    const ours = await startPeer("ts", { topic, bootstrap: [theirs], ...fault });
    await untilAllNeighbors(ours, theirs);
    await broadcastAndWait(theirs, hex("this way it works"), [ours]);
    ours.command(`broadcast ${hex("lost")}`);
    await expect(untilReceived(theirs, hex("lost"), BRIEFLY_MS)).rejects.toThrow("not within");
  },
);

test.each([{ swallow: "neighbor" }, { garble: "join" }])("a peer that cannot join (%o) is detected", async (fault) => {
  const topic = newTopic();
  const [first, second] = "garble" in fault ? (["rust", "ts"] as const) : (["ts", "rust"] as const);
  const bootstrap = await startPeer(first, { topic, ...fault });
  const joiner = await startPeer(second, { topic, bootstrap: [bootstrap], ...fault });
  await expect(untilNeighbor(joiner, bootstrap, BRIEFLY_MS)).rejects.toThrow("not within");
});

test("a peer that leaves without a Disconnect is detected", async () => {
  const topic = newTopic();
  const theirs = await startPeer("rust", { topic });
  const ours = await startPeer("ts", { topic, bootstrap: [theirs], swallow: "disconnect" });
  await untilAllNeighbors(ours, theirs);
  ours.command("leave");
  await expect(untilNotNeighbor(theirs, ours, BRIEFLY_MS)).rejects.toThrow("not within");
});
