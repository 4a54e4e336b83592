/**
 * A gossip link is one-sided if only one of its two nodes lists the other as a neighbour. Tests that `OneSidedLinks`
 * finds links that stay one-sided for too long, and identifies the node that probably causes them.
 */
import { beforeEach, expect, test } from "vitest";
import { groupByCause, LASTING_MS, OneSidedLinks } from "./one-sided-links.js";

let links: OneSidedLinks;
beforeEach(() => {
  links = new OneSidedLinks();
});

/**
 * Feeds `links` one report of neighbours from each of the nodes a and b. In `said`, "a b" means that a lists b as its
 * neighbour. `atMs` is the time of both reports, or one time per node.
 */
function follow(said: string, atMs: number | { a?: number; b?: number }) {
  const times = typeof atMs === "number" ? { a: atMs, b: atMs } : atMs;
  const of = (id: "a" | "b") => {
    const at = times[id];
    const ids = said
      .split(",")
      .filter((link) => link.startsWith(id))
      .map((link) => link[2]!);
    return at === undefined ? undefined : { ids: new Set(ids), atMs: at };
  };
  return links.follow(
    new Map([
      ["a", of("a")],
      ["b", of("b")],
    ]),
  );
}

test("a link counts once both ends have reported it as one-sided for long enough", () => {
  expect(follow("b a", 0)).toEqual([]);
  expect(follow("b a", LASTING_MS - 1)).toEqual([]);
  expect(follow("b a", LASTING_MS)).toEqual([{ holder: "b", other: "a", sinceMs: 0, lastingMs: LASTING_MS }]);
  expect(follow("a b,b a", LASTING_MS)).toEqual([]);
  expect(follow("b a", LASTING_MS + 1)).toEqual([]);
});

test("the time starts over if the other end becomes the holder, or the link or an end was gone", () => {
  follow("b a", 0);
  expect(follow("a b", LASTING_MS)).toEqual([]);
  expect(follow("", LASTING_MS)).toEqual([]);
  expect(follow("a b", 2 * LASTING_MS)).toEqual([]);
  expect(links.follow(new Map())).toEqual([]);
  expect(follow("a b", 3 * LASTING_MS)).toEqual([]);
});

test("while an end is silent, the link neither becomes lasting nor stops being so", () => {
  follow("a b", 0);
  // Node `a` lists `b` as its neighbour, but `b` does not list `a`. `follow` returns such a one-sided pair only when
  // the reports of both nodes have shown the mismatch for `LASTING_MS`. Here, the reports of `a` cover that time, but
  // `b` stopped reporting after one second.
  expect(follow("a b", { a: 2 * LASTING_MS, b: 1_000 })).toEqual([]);
  expect(follow("a b", {})).toEqual([]);
  expect(follow("a b", LASTING_MS)).toHaveLength(1);
  expect(follow("a b", {})).toHaveLength(1);
  expect(follow("a b", { a: LASTING_MS })).toHaveLength(1);
});

test.each<[string, string[], Record<string, string[]>]>([
  ["no links", [], {}],
  ["a node whose neighbours do not have it", ["x>a", "x>b", "x>c"], { x: ["x>a", "x>b", "x>c"] }],
  ["a node that its neighbours have", ["a>x", "b>x", "x>c"], { x: ["a>x", "b>x", "x>c"] }],
  ["two causes", ["a>x", "b>x", "b>y", "c>y", "d>y"], { y: ["b>y", "c>y", "d>y"], x: ["a>x", "b>x"] }],
  ["a single link", ["a>b"], { a: ["a>b"] }],
])("grouped by cause: %s", (_, given, expected) => {
  const groups = groupByCause(given.map((text) => ({ holder: text[0]!, other: text[2]! })));
  const texts = [...groups].map(([cause, of]) => [cause, of.map(({ holder, other }) => `${holder}>${other}`)]);
  expect(Object.fromEntries(texts)).toEqual(expected);
});
