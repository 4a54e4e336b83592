import { expect, test } from "vitest";
import { FilterTree, isTopicFilter, isTopicName, parseShared, topicMatcher } from "./filters.js";

const lone = "\ud800";

test.each(["a", "/", "a//b", " ", "$SYS/x", "\u{2a6d4}", "$share", "$share/g//"])("%j is a topic name", (topic) => {
  expect(isTopicName(topic)).toBe(true);
  expect(isTopicFilter(topic)).toBe(true);
});

test.each(["", "a\0", "a\n", "a\u009f", "a\uffff", "a\ufdd0", lone])(
  "%j is neither a topic name nor a filter",
  (topic) => {
    expect(isTopicName(topic)).toBe(false);
    expect(isTopicFilter(topic)).toBe(false);
  },
);

test.each(["+", "#", "a/#", "+/+/#", "/+", "a/+/b", "$share/g/#", "$share/g/a/+"])("%j is a filter alone", (filter) => {
  expect(isTopicName(filter)).toBe(false);
  expect(isTopicFilter(filter)).toBe(true);
});

test.each(["a+", "+a", "a/b#", "#/a", "a/#/b", "##", "++", "$share/g", "$share/g/", "$share//a", "$share/+/a"])(
  "%j is not a filter",
  (filter) => expect(isTopicFilter(filter)).toBe(false),
);

test("shared subscriptions have a group and a filter", () => {
  expect(parseShared("$share/g/a/#")).toEqual({ group: "g", filter: "a/#" });
  expect(parseShared("$share/g//a")).toEqual({ group: "g", filter: "/a" });
  expect(parseShared("$shared/g/a")).toBeUndefined();
  expect(parseShared("a")).toBeUndefined();
});

// Each case has a topic, and the filters that match it.
const filters = ["#", "+", "+/+", "/+", "a", "a/#", "a/+", "a/b", "a/+/c", "+/b/#", "$SYS/#", "$SYS/+", "+/x"];
test.each([
  ["a", "# + a a/#"],
  ["a/b", "# +/+ +/b/# a/# a/+ a/b"],
  ["a/b/c", "# +/b/# a/# a/+/c"],
  ["a/", "# +/+ a/# a/+"],
  ["/", "# +/+ /+"],
  ["$SYS", "$SYS/#"],
  ["$SYS/x", "$SYS/# $SYS/+"],
  ["b/c/d", "#"],
])("%j matches %s", (topic, expected) => {
  const tree = new FilterTree<string>();
  for (const filter of filters) tree.add(filter, filter);
  const found: string[] = [];
  tree.match(topic, (filter) => found.push(filter));
  expect(found.sort()).toEqual(expected.split(" ").sort());
});

test("a removed filter no longer matches and leaves nothing behind", () => {
  const tree = new FilterTree<number>();
  tree.add("a/b", 1);
  tree.add("a/b", 1);
  tree.add("a/b", 2);
  tree.add("a", 3);
  expect(tree.size).toBe(3);
  tree.remove("a/b", 1);
  tree.remove("a/b", 1);
  tree.remove("a/x/y", 1);
  const found: number[] = [];
  tree.match("a/b", (value) => found.push(value));
  expect(found).toEqual([2]);
  tree.remove("a/b", 2);
  tree.remove("a", 3);
  expect(tree).toEqual(new FilterTree<number>());
  expect(tree.size).toBe(0);
});

test("a topic and a filter can have as many levels as they have bytes", () => {
  const tree = new FilterTree<number>();
  const filter = "+/".repeat(32_767);
  tree.add(filter, 1);
  let found = 0;
  tree.match("/".repeat(32_767), () => found++);
  tree.remove(filter, 1);
  expect([found, tree.size]).toEqual([1, 0]);
});

test("a wildcard at the first level of a single filter matches no topic with a dollar sign", () => {
  expect(["#", "+/a", "$x/#"].map((filter) => topicMatcher(filter)("$x/a"))).toEqual([false, false, true]);
});

test("filters that almost match make a topic costly, and other topics cost only their matches", () => {
  const tree = new FilterTree<number>();
  for (let n = 0; n < 256; n++)
    tree.add(`g/${Array.from({ length: 8 }, (_, at) => ((n >> at) & 1 ? "+" : "a")).join("/")}/z`, n);
  tree.add("home/+/light/#", 0);
  const topic = `g${"/a".repeat(9)}`;
  expect(tree.count(topic)).toBe(0);
  expect(tree.cost(topic)).toBeGreaterThan(100);
  expect(tree.cost("home/hall/light/state")).toBe(1);
});
