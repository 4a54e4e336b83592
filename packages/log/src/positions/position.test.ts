import { Random } from "@meshwork/protocol/testing";
import fc from "fast-check";
import { expect, test } from "vitest";
import { Incarnations } from "./incarnations.js";
import { Position } from "./position.js";
import { decodePosition, encodePosition, positionFromText, positionToText } from "./position-text.js";
import { rangeWork } from "./ranges.js";

const WRITER = "aaaaaaaaaaaaaaaa";
const incarnationOf = (index: number) => index.toString(16).padStart(12, "0");

interface Event {
  readonly incarnation: string;
  readonly n: number;
}

/**
 * Builds a log with forks: each new incarnation continues from a randomly chosen earlier event, or starts from the
 * beginning.
 */
function randomTree(random: Random): { incarnations: Incarnations; events: Event[] } {
  const incarnations = new Incarnations();
  const events: Event[] = [];
  for (let index = 0; index < random.intBetween(1, 7); index++) {
    const previous = events.length > 0 && random.chance(0.9) ? random.pick(events) : undefined;
    const from = (previous?.n ?? 0) + 1;
    incarnations.learn(WRITER, incarnationOf(index), { from, previous: previous?.incarnation });
    for (let n = from; n < from + random.intBetween(1, 6); n++) events.push({ incarnation: incarnationOf(index), n });
  }
  return { incarnations, events };
}

const nameOf = ({ incarnation, n }: Event) => `${incarnation}/${n}`;
const contentOf = (position: Position, events: readonly Event[]) =>
  events.filter(({ incarnation, n }) => position.missing(WRITER, incarnation, n, n).length === 0).map(nameOf);

test("a position is a set of events, whatever the order, the forks and the gaps", () => {
  fc.assert(
    fc.property(fc.nat(), (seed) => {
      const random = new Random(seed);
      const { incarnations, events } = randomTree(random);
      const sets = [new Set<string>(), new Set<string>()];
      const positions = sets.map(() => new Position(incarnations));
      for (let step = 0; step < 30; step++) {
        const which = random.int(2);
        const event = random.pick(events);
        const { incarnation, n } = event;
        const change = random.weighted({ add: 8, remove: 1, merge: 1 });
        if (change === "remove") {
          positions[which]!.remove(WRITER, incarnation, n, n);
          sets[which]!.delete(nameOf(event));
        } else if (change === "merge") {
          positions[which]!.merge(positions[1 - which]!);
          for (const name of sets[1 - which]!) sets[which]!.add(name);
        } else {
          positions[which]!.add(WRITER, incarnation, n);
          sets[which]!.add(nameOf(event));
        }
        expect(contentOf(positions[which]!, events).sort()).toEqual([...sets[which]!].sort());
      }
      const [one, other] = sets as [Set<string>, Set<string>];
      expect(positions[0]!.contains(positions[1]!)).toBe([...other].every((name) => one.has(name)));
      expect(positions[0]!.countDistinctLacking(positions[1]!)).toBe(
        [...other].filter((name) => !one.has(name)).length,
      );
      expect(positions[0]!.distinctCount).toBe(one.size);
      const read = positionFromText(positionToText(positions[0]!), incarnations);
      expect(contentOf(read, events).sort()).toEqual([...one].sort());
    }),
  );
});

test("two branches are compared correctly in whatever order and in whatever layers their origins became known", () => {
  fc.assert(
    fc.property(fc.nat(), (seed) => {
      const random = new Random(seed);
      const runs: { name: string; from: number; last: number; path: string[] }[] = [];
      while (runs.length < 40) {
        const previous = random.chance(0.05)
          ? undefined
          : random.chance(0.8)
            ? runs.at(-1)
            : runs[random.int(runs.length + 1)];
        const from = previous === undefined ? 1 : random.intBetween(previous.from, previous.last) + 1;
        const [name, last] = [incarnationOf(runs.length * 2 ** 40), from + random.int(3)];
        const path = [...(previous?.path.slice(0, from - 1) ?? []), ...Array(last - from + 1).fill(name)];
        runs.push({ name, from, last, path });
      }
      const log = new Incarnations();
      const reader = new Incarnations(log);
      const learn = (into: Incarnations, { name, from, path }: (typeof runs)[number]) =>
        into.learn(WRITER, name, { from, previous: path[from - 2] });
      for (const run of runs) learn(reader, run);
      for (const run of random.chance(0.5) ? random.sample(runs, 20) : runs.slice(10, 30)) learn(log, run);
      const copy = new Incarnations();
      for (let count = 0; count < 30; count++) {
        const [one, other] = [random.pick(runs), random.pick(runs)];
        const fork = one.path.findIndex((name, at) => name !== other.path[at]);
        for (const { name } of [one, other]) copy.adopt(reader, WRITER, name);
        for (const [own, theirs] of [
          [reader, reader],
          [copy, copy],
          [copy, reader],
        ] as const)
          expect(own.shared(WRITER, one.name, one.last, other.name, other.last, theirs)).toBe(
            fork < 0 ? one.last : fork,
          );
        const n = random.intBetween(1, one.last);
        expect(reader.incarnationAt(WRITER, one.name, n)).toBe(one.path[n - 1]);
      }
    }),
  );
});

test("an encoded position lists each incarnation once, and none that its receiver has", () => {
  const position = new Position();
  const learn = (n: number, from: number) =>
    position.incarnations.learn(WRITER, incarnationOf(n), {
      from,
      previous: from > 1 ? incarnationOf(from - 1) : undefined,
    });
  for (let n = 1; n <= 10_000; n++) learn(n, n);
  const receiver = new Position(position.incarnations);
  receiver.add(WRITER, incarnationOf(9_000), 1, 9_000);
  position.add(WRITER, incarnationOf(10_000), 1, 10_000);
  for (let branch = 1; branch <= 50; branch++) {
    learn(20_000 + branch, 9_000 + branch);
    position.add(WRITER, incarnationOf(20_000 + branch), 1, 9_000 + branch);
  }
  const whole = encodePosition(position, Number.POSITIVE_INFINITY);
  expect(whole.length).toBeLessThan(90_000);
  expect(decodePosition(whole).distinctCount).toBe(10_050);
  const short = encodePosition(position, Number.POSITIVE_INFINITY, receiver);
  expect(short.length).toBeLessThan(11_000);
  expect(receiver.countDistinctLacking(decodePosition(short))).toBe(1_050);
});

test("events that were passed over are counted once, and are gaps until they turn up", () => {
  const position = new Position();
  position.incarnations.learn(WRITER, incarnationOf(1), { from: 1, previous: undefined });
  const add = (first: number, last?: number) => position.add(WRITER, incarnationOf(1), first, last);
  expect([add(1, 3), add(6), add(7), add(10), add(4), add(5), add(8, 9)]).toEqual([0, 2, 0, 2, 0, 0, 0]);
  expect(position.endsOf(WRITER).map(({ n, gaps }) => [n, gaps.ranges()])).toEqual([[10, []]]);
});

test.each(["one process", "a restart", "a fork"])("with %s, one event costs little among 50,000 gaps", (shape) => {
  const EVENTS = 100_000;
  const position = new Position();
  const [one, two] = [incarnationOf(1), incarnationOf(2)];
  position.incarnations.learn(WRITER, one, { from: 1, previous: undefined });
  position.incarnations.learn(WRITER, two, { from: EVENTS / 2 + 1, previous: one });
  const incarnationAt = (n: number) => (shape !== "one process" && n > EVENTS / 2 ? two : one);
  if (shape === "a fork") position.add(WRITER, one, EVENTS / 2 + 1);
  let mostSteps = 0;
  const forEverySecond = (from: number, change: (incarnation: string, n: number) => void) => {
    for (let n = from; n <= EVENTS; n += 2) {
      rangeWork.steps = 0;
      change(incarnationAt(n), n);
      // Do not count the steps for the first event of the new branch, because adding that event has to visit all gaps.
      if (n !== EVENTS / 2 + 2) mostSteps = Math.max(mostSteps, rangeWork.steps);
    }
  };
  forEverySecond(2, (incarnation, n) => position.add(WRITER, incarnation, n));
  const copy = position.copy();
  const text = positionToText(copy);
  forEverySecond(1, (incarnation, n) => position.missing(WRITER, incarnation, n, n + 1));
  forEverySecond(1, (incarnation, n) => position.add(WRITER, incarnation, n));
  expect(position.missing(WRITER, incarnationAt(EVENTS), 1, EVENTS)).toEqual([]);
  forEverySecond(1, (incarnation, n) => position.remove(WRITER, incarnation, n, n));
  expect(mostSteps).toBeLessThan(300);
  expect([positionToText(position) === text, positionToText(copy) === text]).toEqual([true, true]);
});

test("a lineage that becomes known late costs one walk through the gaps, not one for each event", () => {
  const position = new Position();
  const [one, two, three] = [incarnationOf(1), incarnationOf(2), incarnationOf(3)];
  position.incarnations.learn(WRITER, one, { from: 1, previous: undefined });
  position.incarnations.learn(WRITER, three, { from: 10_011, previous: two });
  for (let n = 2; n <= 10_000; n += 2) position.add(WRITER, one, n);
  position.add(WRITER, three, 10_011);
  position.incarnations.learn(WRITER, two, { from: 10_001, previous: one });
  for (const n of [1, 3]) position.add(WRITER, one, n);
  rangeWork.steps = 0;
  position.add(WRITER, one, 5);
  expect(rangeWork.steps).toBeLessThan(300);
  expect(position.endsOf(WRITER)).toHaveLength(1);
  expect(position.count).toBe(5_004);
});

test("a position string has 24 to 51 characters for a writer, however often it restarted", () => {
  const position = new Position();
  for (let index = 0; index < 100; index++) {
    const from = index * 20_000 + 1;
    const previous = index === 0 ? undefined : incarnationOf(index - 1);
    position.incarnations.learn(WRITER, incarnationOf(index), { from, previous });
    position.add(WRITER, incarnationOf(index), from, from + 19_999);
    const { length } = positionToText(position);
    expect(length).toBeGreaterThanOrEqual(24);
    expect(length).toBeLessThanOrEqual(51);
  }
  expect(positionToText(new Position())).toBe("");
});

test("a program can store one string for each writer, and join them", () => {
  const all = new Position();
  const writers = ["aaaaaaaaaaaaaaaa", "bbbbbbbbbbbbbbbb"];
  for (const writer of writers) {
    all.incarnations.learn(writer, incarnationOf(1), { from: 1, previous: undefined });
    all.add(writer, incarnationOf(1), 1, 5);
  }
  const joined = new Position();
  for (const writer of writers) joined.merge(positionFromText(positionToText(all.onlyWriter(writer))));
  expect(positionToText(joined)).toBe(positionToText(all));
});

test("an incarnation with an unknown lineage makes a position unclear", () => {
  const reader = new Position();
  for (let index = 0; index < 9; index++) {
    reader.incarnations.learn(WRITER, incarnationOf(index), {
      from: index + 1,
      previous: index === 0 ? undefined : incarnationOf(index - 1),
    });
    reader.add(WRITER, incarnationOf(index), index + 1);
  }
  const text = positionToText(reader);
  const isClear = (...known: number[]) => {
    const log = new Incarnations();
    for (const index of known) log.adopt(reader.incarnations, WRITER, incarnationOf(index));
    return positionFromText(text, log).isClear(WRITER);
  };
  expect([isClear(), isClear(5), isClear(6), isClear(8)]).toEqual([false, false, true, true]);
});

test("a position is unclear if the log has older events, and lacks the incarnations that lead to them", () => {
  const [first, lost, last] = [0, 1, 2].map(incarnationOf);
  const reader = new Position();
  reader.incarnations.learn(WRITER, last, { from: 5, previous: lost });
  reader.add(WRITER, last, 1, 6);
  const log = new Incarnations();
  const isClear = () => positionFromText(positionToText(reader), log).isClear(WRITER);
  log.learn(WRITER, last, { from: 5, previous: lost });
  expect(isClear()).toBe(true);
  log.learn(WRITER, first, { from: 1, previous: undefined });
  expect(isClear()).toBe(false);
  log.learn(WRITER, lost, { from: 3, previous: first });
  expect(isClear()).toBe(true);
});

test("a position keeps what it has read, also if it hears of a writer's processes in another order", () => {
  const [writer, a, b, c] = ["aa".repeat(8), "aa".repeat(6), "bb".repeat(6), "cc".repeat(6)];
  const reader = new Position();
  reader.incarnations.learn(writer!, a!, { from: 1, previous: undefined });
  reader.add(writer!, a!, 1);
  reader.incarnations.learn(writer!, c!, { from: 5, previous: b });
  reader.add(writer!, c!, 5);
  reader.incarnations.learn(writer!, b!, { from: 2, previous: a });
  reader.add(writer!, b!, 2, 4);
  expect(reader.missing(writer!, c!, 1, 5)).toEqual([]);
});

test("a position without another one has the rest", () => {
  const [writer, incarnation] = ["aa".repeat(8), "aa".repeat(6)];
  const [all, some] = [new Position(), new Position()];
  for (const each of [all, some]) each.incarnations.learn(writer!, incarnation!, { from: 1, previous: undefined });
  all.add(writer!, incarnation!, 1, 10);
  some.add(writer!, incarnation!, 3, 4);
  expect(all.without(some).missing(writer!, incarnation!, 1, 10)).toEqual([[3, 4]]);
  expect(all.without(all).count).toBe(0);
  expect(some.without(all).count).toBe(0);
  expect(all.count).toBe(10);
});
