/**
 * Tests that `History` can rebuild the mesh's state at a past moment, even after its limits have evicted older entries.
 */
import { beforeEach, expect, test } from "vitest";
import { VersionClock } from "../store/version-clock.js";
import { History, WINDOW_MS } from "./history.js";

const WALL = 1_800_000_000_000;
let nowMs: number;
let history: History;
const clock = { nowMs: () => nowMs, wallMs: () => WALL + nowMs };
const nameOf = (id: string) => `m.t.${id}`;
const limits = { maxEntries: 1_000_000, maxBytes: 1e9 };

beforeEach(() => {
  nowMs = 0;
  history = new History(new VersionClock(), clock, limits);
});

type Member = Parameters<History["member"]>[0];
const memberOf = (key: string, state: Member["state"] = "alive"): Member => ({
  key,
  id: key,
  name: nameOf(key),
  mesh: "m",
  type: "t",
  state,
});
const linkOf = (a: string, b: string, aReports: boolean | null = true, bReports: boolean | null = true) => ({
  key: `m|${a}|${b}`,
  mesh: "m",
  a,
  b,
  aReports,
  bReports,
});
const stateAt = (ms: number) => {
  const state = history.at(WALL + ms);
  return (
    state && {
      members: state.members.map(({ key, state }) => `${key} ${state}`).sort(),
      links: state.links.map(({ key, aReports, bReports }) => `${key} ${aReports} ${bReports}`).sort(),
    }
  );
};

test("rebuilds the state of every moment, with the ends that report each link", () => {
  history.watched(true);
  history.member(memberOf("a"));
  history.member(memberOf("b"));
  nowMs = 1_000;
  history.link(linkOf("a", "b", true, null), nameOf);
  nowMs = 2_000;
  history.link(linkOf("a", "b"), nameOf);
  history.member(memberOf("b", "suspected"));
  nowMs = 3_000;
  history.member(memberOf("b", "dead"));
  history.linkGone("m|a|b", nameOf);
  nowMs = 4_000;
  history.onlyMembers(new Set(["a"]));
  expect(stateAt(500)).toEqual({ members: ["a alive", "b alive"], links: [] });
  expect(stateAt(1_500)).toEqual({ members: ["a alive", "b alive"], links: ["m|a|b true null"] });
  expect(stateAt(2_500)).toEqual({ members: ["a alive", "b suspected"], links: ["m|a|b true true"] });
  expect(stateAt(3_000)).toEqual({ members: ["a alive", "b dead"], links: [] });
  expect(stateAt(9_000)).toEqual({ members: ["a alive"], links: [] });
  expect(history.marks(10).map(({ kind, node, peer, atMs }) => [kind, node, peer, atMs - WALL])).toEqual([
    ["link.up", "m.t.a", "m.t.b", 1_000],
    ["link.down", "m.t.a", "m.t.b", 3_000],
  ]);
});

test("repeated data is no change", () => {
  history.member(memberOf("a"));
  history.link(linkOf("a", "b"), nameOf);
  const { size } = history;
  history.member(memberOf("a"));
  history.link(linkOf("a", "b"), nameOf);
  history.onlyMembers(new Set(["a"]));
  history.linkGone("m|x|y", nameOf);
  expect(history.size).toBe(size);
});

test("marks older than half an hour are left out, but their effects stay in the state", () => {
  history.member(memberOf("a"));
  nowMs = 60_000;
  history.event({ kind: "node.joined", severity: "info", node: "m.t.a", mesh: "m", message: "m.t.a joined" });
  nowMs = 61_000 + WINDOW_MS;
  expect(history.marks(10)).toHaveLength(1);
  const { marks, reachesAtMs } = history.view(10);
  expect(marks).toEqual([]);
  expect(reachesAtMs).toBe(WALL + 61_000);
  expect(history.at(WALL + 60_500)).toBeUndefined();
  expect(stateAt(61_000)?.members).toEqual(["a alive"]);
  expect(history.size).toBe(0);
});

test.each([
  ["entries", { maxEntries: 100, maxBytes: 1e9 }],
  ["bytes", { maxEntries: 1e9, maxBytes: 50_000 }],
])(
  "removes the oldest entries above its bound of %s, and still rebuilds every moment that it claims to reach",
  (_, bounds) => {
    history = new History(new VersionClock(), clock, bounds);
    const seen: [number, ReturnType<typeof stateAt>][] = [];
    for (let step = 0; step < 5_000; step += 1) {
      nowMs = step * 10;
      const key = `n${(step * 7) % 13}`;
      history.member(memberOf(key, step % 3 === 0 ? "suspected" : step % 3 === 1 ? "alive" : "dead"));
      history.neighbors(key, [`n${(step * 5) % 13}`, `n${(step * 11) % 13}`]);
      if (step % 50 === 49) history.onlyMembers(new Set(["n1", "n2", "n3"]));
      seen.push([nowMs, stateAt(nowMs)]);
    }
    const { store, reachesAtMs } = history.view(10);
    expect(store.entries).toBeLessThanOrEqual(bounds.maxEntries);
    expect(store.bytes).toBeLessThanOrEqual(bounds.maxBytes);
    expect(store.entries).toBeGreaterThan(50);
    expect(store.evictedEntries).toBeGreaterThan(1_000);
    const reached = seen.filter(([ms]) => WALL + ms >= reachesAtMs);
    expect(reached.length).toBeGreaterThan(50);
    for (const [ms, state] of reached) expect(stateAt(ms)).toEqual(state);
    expect(stateAt(reachesAtMs - WALL - 1)).toBeUndefined();
  },
);

test("uses the neighbours that records named for times without reported links", () => {
  for (const key of ["a", "b", "c"]) history.member(memberOf(key));
  history.member({ ...memberOf("x"), mesh: "other" });
  history.neighbors("a", ["b", "c", "x"]);
  history.neighbors("b", ["a"]);
  history.neighbors("c", []);
  history.neighbors("x", ["y"]);
  nowMs = 1_000;
  history.neighbors("a", ["c", "b"]);
  nowMs = 2_000;
  history.watched(true);
  history.link(linkOf("b", "c"), nameOf);
  nowMs = 5_000;
  history.neighbors("b", ["a"]);
  history.watched(false);
  nowMs = 6_000;
  history.member(memberOf("b", "dead"));
  nowMs = 20_000;
  const inM = (ms: number) => stateAt(ms)?.links.filter((link) => link.startsWith("m|"));
  expect(stateAt(500)?.links.at(-1)).toBe("other|x|y true null");
  expect(inM(500)).toEqual(["m|a|b true true", "m|a|c true false", "m|a|x true null"]);
  expect(inM(1_500)).toEqual(["m|a|b true true", "m|a|c true false"]);
  expect(stateAt(3_000)?.links).toEqual(["m|b|c true true"]);
  expect(inM(5_500)).toEqual(["m|a|b true true", "m|a|c true false"]);
  // Member b is dead by now, so its gossip connections are no longer listed.
  expect(inM(7_000)).toEqual(["m|a|c true false"]);
  expect([500, 3_000, 5_500].map((ms) => history.at(WALL + ms)?.linksFrom)).toEqual(["records", "reports", "records"]);
});

test("a record that names the same neighbours is no change", () => {
  history.member(memberOf("a"));
  history.neighbors("a", ["b", "c"]);
  const { size } = history;
  history.neighbors("a", ["c", "b"]);
  history.watched(false);
  expect(history.size).toBe(size);
  history.neighbors("a", ["c"]);
  expect(history.size).toBe(size + 1);
});

test("a client of the stream gets only the marks that it does not have", () => {
  const versions = new VersionClock();
  history = new History(versions, clock, limits);
  const event = { severity: "info" as const, node: null, mesh: null, message: "" };
  history.event({ ...event, kind: "one" });
  const since = versions.value;
  history.event({ ...event, kind: "two" });
  history.event({ ...event, kind: "three" });
  expect(history.marks(10, since).map(({ kind, id }) => [kind, id])).toEqual([
    ["two", 2],
    ["three", 3],
  ]);
  expect(history.marks(1, since).map(({ kind }) => kind)).toEqual(["three"]);
});

test("the age of a past state is its age at that moment, whatever else changed", () => {
  history.member({ ...memberOf("a"), name: null });
  nowMs = 2_000;
  history.member(memberOf("a"));
  nowMs = 5_000;
  history.member(memberOf("a", "dead"));
  nowMs = 60_000;
  expect(history.at(WALL + 4_000)?.members[0]).toMatchObject({ state: "alive", stateAgeMs: 4_000 });
  expect(history.at(WALL + 9_000)?.members[0]).toMatchObject({ state: "dead", stateAgeMs: 4_000 });
});
