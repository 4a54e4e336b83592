import { expect, test } from "vitest";
import { ObservedAddresses } from "./observed-addresses.js";

/** `answers` maps each peer to the address at which that peer claims to see this node. */
function observer(answers, { seeds = [], own = [] } = {}) {
  const state = { peers: Object.keys(answers), answers, changes: 0, asked: [] };
  const observed = new ObservedAddresses({
    ask: async (id) => {
      state.asked.push(id);
      if (state.answers[id] === "later") throw new Error("not yet");
      return state.answers[id];
    },
    peers: () => state.peers.map((id) => ({ id, isSeed: seeds.includes(id) })),
    own: () => own,
    onChanged: () => state.changes++,
  });
  return { state, observed };
}
const settled = () => new Promise((resolve) => setImmediate(resolve));

test("an address counts after a seed or two peers have reported it", async () => {
  const { observed } = observer({ a: "192.0.2.1:5000" });
  observed.look();
  await settled();
  expect(observed.list()).toEqual([]);
  const two = observer({ a: "192.0.2.1:5000", b: "192.0.2.1:5000", c: "192.0.2.9:1" });
  two.observed.look();
  await settled();
  expect([two.observed.list(), two.state.changes]).toEqual([["192.0.2.1:5000"], 1]);
  const seed = observer({ a: "192.0.2.1:5000" }, { seeds: ["a"] });
  seed.observed.look();
  await settled();
  expect(seed.observed.list()).toEqual(["192.0.2.1:5000"]);
});

test("own addresses, texts that are no address, and peers that cannot answer yet count for nothing", async () => {
  const { observed, state } = observer(
    { a: "10.0.0.1:1", b: "evil.example.org:80", c: "later" },
    { seeds: ["a", "b", "c"], own: ["10.0.0.1:1"] },
  );
  observed.look();
  await settled();
  expect(observed.list()).toEqual([]);
  observed.look();
  expect(state.asked).toEqual(["a", "b", "c", "c"]);
});

test("after a change of network, all reports are forgotten and asked for again", async () => {
  const { observed, state } = observer({ a: "192.0.2.1:5000" }, { seeds: ["a"] });
  observed.look();
  await settled();
  state.answers.a = "198.51.100.7:6000";
  observed.reset();
  await settled();
  expect(observed.list()).toEqual(["198.51.100.7:6000"]);
});
