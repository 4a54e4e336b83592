import type { ArchiveFigures } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { judgeArchive } from "../alerts/archive-rules.js";
import type { NodeRow } from "../live/node-row.js";
import type { AgedReport } from "../metrics/report-intake.js";
import { TopicReports } from "./topic-reports.js";

const rows = ["a", "b"].map((id) => ({ id, key: id, name: `m.t.${id}`, mesh: "m" }) as NodeRow);
const reports = new Map<string, AgedReport>();
const report = (id: string, atMs: number, events: number) =>
  reports.set(id, { atMs, report: { mesh: "m", topics: new Map([["sales", { events }]]) } } as AgedReport);

test("a keeper is behind if it lacks events that another one had a minute before", () => {
  const topics = new TopicReports();
  const lacks = (nowMs: number) => topics.collect(rows, reports, nowMs).map((facts) => facts.lacks);
  report("a", 0, 100);
  report("b", 20_000, 40);
  // Keeper `b` has fewer events than `a`, but does not count as behind yet. A keeper is behind only if it lacks events
  // that another keeper had a minute earlier.
  expect(lacks(20_000)).toEqual([0, 0]);
  report("a", 60_000, 200);
  report("b", 80_000, 110);
  expect(lacks(80_000)).toEqual([0, 0]);
  report("b", 140_000, 150);
  expect(lacks(140_000)).toEqual([0, 50]);
  // A keeper that has stopped reporting is left out.
  expect(lacks(400_000)).toEqual([]);
});

test("a group is judged by what the keeper says that knows most of it", () => {
  const say = (id: string, done: number, standstillSeconds: number) => {
    const groups = new Map([["fraud", { done, waiting: 2, failed: 1, standstillSeconds }]]);
    const topics = new Map([["sales", { events: 9, groups }]]);
    reports.set(id, { atMs: 0, report: { mesh: "m", topics } } as AgedReport);
  };
  const judged = () => new TopicReports().collect(rows, reports, 0).map((facts) => facts.groups);
  const fraud = { name: "fraud", running: 0, waiting: 2, failed: 1, programs: 0 };
  say("a", 5, 400);
  say("b", 6, 1);
  expect(judged()).toEqual([[], [{ ...fraud, standstillMs: 1_000 }]]);
  say("b", 5, 400);
  expect(judged()).toEqual([[{ ...fraud, standstillMs: 400_000 }], []]);
});

test("a reader that uses another keeper now is judged by what that one says", () => {
  const readers = (behind: number) => new Map([["m.page.p1", { behind, delaySeconds: 60 * behind }]]);
  const say = (id: string, behind: number) =>
    reports.set(id, {
      atMs: 0,
      report: { mesh: "m", topics: new Map([["sales", { events: 9, readers: readers(behind) }]]) },
    } as AgedReport);
  const judged = () => new TopicReports().collect(rows, reports, 0).map((facts) => facts.readers);
  say("a", 7);
  say("b", 1);
  expect(judged()).toEqual([[], [{ name: "m.page.p1", behind: 1, delayMs: 60_000 }]]);
  say("a", 1);
  expect(judged()).toEqual([[{ name: "m.page.p1", behind: 1, delayMs: 60_000 }], []]);
});

const kept = (topic: string, events: number) => ({
  topic,
  events,
  keeps: true,
  bytes: 1,
  writers: 1,
  waiting: 0,
  damagedFiles: 0,
  forks: [],
  readers: [],
});

test("a pushed report hides nothing of an answer, and updates the events that wait", () => {
  const answer = [{ ...kept("sales", 1), damagedFiles: 1 }, kept("mails", 1), { ...kept("logs", 1), keeps: false }];
  const topics = new Map(Object.entries({ sales: { events: 1 }, logs: { waiting: 4 } }));
  reports.set("a", { atMs: 1, report: { mesh: "m", topics } } as AgedReport);
  const facts = new TopicReports(() => ({ atMs: 0, topics: answer })).collect(rows.slice(0, 1), reports, 1);
  expect(facts).toMatchObject([{ damagedFiles: 1 }, { topic: "mails" }, { waiting: 4 }]);
});

test("a keeper stays behind while a page asks every five seconds", () => {
  let atMs = 0;
  const topics = new TopicReports((id) => ({ atMs, topics: [kept("sales", id === "a" ? 100 : 40)] }));
  for (; atMs < 600_000; atMs += 5_000)
    expect(topics.collect(rows, new Map(), atMs).map(({ lacks }) => lacks)).toEqual([0, atMs < 30_000 ? 0 : 60]);
});

const ARCHIVE: ArchiveFigures = { url: "/mnt/bucket", objects: 2, bytes: 9, waiting: 0, damagedObjects: 0 };

test.each<[string, ArchiveFigures | undefined, string[]]>([
  ["the same archive", ARCHIVE, []],
  ["a short failure", { ...ARCHIVE, error: "@everyone", failingMs: 5_000 }, []],
  ["a lasting failure", { ...ARCHIVE, error: "@everyone", failingMs: 61_000 }, ["M030 m.t.b"]],
  ["another owner", { ...ARCHIVE, error: "@everyone", failingMs: 0, hasOtherOwner: true }, ["M030 m.t.b"]],
  ["a damaged object", { ...ARCHIVE, damagedObjects: 1 }, ["M031 m.t.b"]],
  ["no archive", undefined, ["M032 m.t.b"]],
  ["another archive", { ...ARCHIVE, url: "/@everyone" }, ["M032 m.t.a", "M032 m.t.b"]],
])("the alerts for a second keeper with %s", (_, second, expected) => {
  const topics = new TopicReports((id) => {
    const archive = id === "a" ? ARCHIVE : second;
    return { atMs: 0, topics: [{ ...kept("sales", 1), ...(archive && { archive }) }, kept("mails", 1)] };
  });
  const bad = topics
    .collect(rows, new Map(), 0)
    .flatMap(judgeArchive)
    .filter(({ judgement }) => judgement === "bad");
  expect(bad.map(({ code, node }) => `${code} ${node}`)).toEqual(expected);
  expect(JSON.stringify(bad)).not.toContain("@everyone");
});

test("writers are not compared with each other", () => {
  let reads = 0;
  const topics = new Map([["sales", { waiting: 1 }]]);
  const report = new Proxy(
    { mesh: "m", topics },
    {
      get: (target, field) => {
        reads++;
        return Reflect.get(target, field);
      },
    },
  );
  const tills = Array.from({ length: 3_000 }, (_, n) => ({ id: `${n}`, key: `${n}`, mesh: "m" }) as NodeRow);
  const pushed = new Map(tills.map(({ key }) => [key, { atMs: 0, report } as AgedReport]));
  expect(new TopicReports().collect(tills, pushed, 0)).toHaveLength(3_000);
  expect(reads).toBeLessThan(30_000);
});
