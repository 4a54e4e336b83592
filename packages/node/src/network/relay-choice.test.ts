import { processProblems } from "@meshwork/base/system";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RelayChoice } from "./relay-choice.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function choice(options = {}) {
  const state = { seeds: [], members: [], isAllowed: true, home: undefined, set: [], changes: 0, dead: [] };
  const relays = new RelayChoice({
    node: "n",
    problems: processProblems,
    configured: undefined,
    own: () => new Map(),
    ofSeeds: () => state.seeds,
    ofMembers: () => state.members,
    isAllowed: () => state.isAllowed,
    answers: async (url) => !state.dead.includes(url),
    ofPeers: () => [],
    onSilent: () => {},
    onHomeChanged: () => state.changes++,
    network: {
      setRelays: async (urls) => void state.set.push(urls),
      homeRelay: () => state.home,
      avoidRelays: () => {},
      setExternalAddresses: async () => {},
    },
    ...options,
  });
  const look = () => {
    relays.look();
    setTimeout(look, relays.isSettled ? 2_000 : 200);
  };
  look();
  return { relays, state };
}

test("the relays of the seeds come first, then those that most members use; a choice stays while it is named", () => {
  const { relays, state } = choice();
  expect(state.set).toEqual([]);
  state.seeds = ["http://s/"];
  state.members = ["http://a/", "http://b/", "http://b/", "http://c/"];
  vi.advanceTimersByTime(2_000);
  expect(state.set.at(-1)).toEqual(["http://s/", "http://b/", "http://a/"]);
  state.members = ["http://a/", "http://b/", "http://c/", "http://c/", "http://c/"];
  vi.advanceTimersByTime(2_000);
  expect(state.set).toHaveLength(1);
  relays.stop();
});

test("an open mesh uses no relays, and a home relay is published once it is known", () => {
  const { relays, state } = choice({ configured: ["http://r/"] });
  expect(state.set).toEqual([["http://r/"]]);
  state.home = "http://r/";
  vi.advanceTimersByTime(200);
  expect([relays.home, state.changes]).toEqual(["http://r/", 1]);
  state.isAllowed = false;
  vi.advanceTimersByTime(2_000);
  expect([relays.home, state.set.at(-1)]).toEqual([undefined, []]);
  relays.stop();
});

test("a relay that does not answer is left at once, and used again when it answers", async () => {
  const { relays, state } = choice();
  state.seeds = ["http://a/", "http://b/"];
  await vi.advanceTimersByTimeAsync(2_000);
  state.dead = ["http://a/"];
  relays.check();
  await vi.advanceTimersByTimeAsync(0);
  expect(state.set.at(-1)).toEqual(["http://b/"]);
  state.dead = [];
  await vi.advanceTimersByTimeAsync(4_000);
  expect(state.set.at(-1)).toEqual(["http://b/", "http://a/"]);
  relays.stop();
});

test("if no relay answers, the node's own network is down, and all relays stay", async () => {
  const { relays, state } = choice();
  state.seeds = state.dead = ["http://a/", "http://b/"];
  await vi.advanceTimersByTimeAsync(2_000);
  relays.check();
  await vi.advanceTimersByTimeAsync(4_000);
  expect(state.set).toEqual([["http://a/", "http://b/"]]);
  relays.stop();
});

test("a gateway, which uses only its own relay, notices when the one between it and a peer dies, and hears of it until it answers", async () => {
  const silent = [];
  const own = () => new Map([["http://own/", "http://127.0.0.1/"]]);
  const { relays, state } = choice({ own, ofPeers: () => ["http://peer/"], onSilent: (urls) => silent.push(...urls) });
  relays.check();
  await vi.advanceTimersByTimeAsync(0);
  expect(silent).toEqual([]);
  state.dead = ["http://peer/"];
  relays.check();
  await vi.advanceTimersByTimeAsync(4_000);
  expect(silent).toEqual(["http://peer/", "http://peer/", "http://peer/"]);
  state.dead = [];
  await vi.advanceTimersByTimeAsync(10_000);
  expect(silent).toHaveLength(3);
  relays.stop();
});

test("a node that serves a relay uses only that one, so that its record names it", () => {
  const { relays, state } = choice({ own: () => new Map([["http://own/", "http://127.0.0.1/"]]) });
  state.seeds = ["http://a/"];
  vi.advanceTimersByTime(2_000);
  expect([state.set, relays.home]).toEqual([[["http://own/"]], "http://own/"]);
  relays.stop();
});
