import type { ArchiveFigures, TopicFigures } from "@meshwork/protocol";
import { beforeEach, expect, test } from "vitest";
import { kept, reportOf } from "../../test/fake-reports.js";
import { judgeArchive } from "../alerts/archive-rules.js";
import type { NodeRow } from "../live/node-row.js";
import type { TopicReport } from "../status/figures.js";
import { NodeStatuses } from "../status/node-statuses.js";
import { TopicReports } from "./topic-reports.js";

let statuses: NodeStatuses;
let rows: NodeRow[];
const rowOf = (id: string) => ({ id, key: id, name: `m.t.${id}`, mesh: "m", status: statuses.hold(id) }) as NodeRow;
beforeEach(() => {
  statuses = new NodeStatuses();
  rows = ["a", "b"].map(rowOf);
});

const push = (id: string, atMs: number, topics: Record<string, TopicReport>) =>
  statuses.takeReport(reportOf(id, { topics: new Map(Object.entries(topics)) }), atMs);
const report = (id: string, atMs: number, events: number) => push(id, atMs, { sales: { events } });
const answer = (id: string, atMs: number, topics: TopicFigures[]) =>
  statuses.get(id)!.takeAnswer(topics, atMs, 150_000);

test("a keeper is behind if it lacks events that another one had a minute before", () => {
  const topics = new TopicReports();
  const lacks = (nowMs: number) => topics.collect(rows, nowMs).map((facts) => facts.lacks);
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
    const of = (value: number) => new Map([["fraud", value]]);
    const progress = { groupDone: of(done), groupWaiting: of(2), groupFailed: of(1) };
    push(id, 0, { sales: { events: 9, ...progress, groupStandstillSeconds: of(standstillSeconds) } });
  };
  const judged = () => new TopicReports().collect(rows, 0).map((facts) => facts.groups);
  const fraud = { name: "fraud", running: 0, waiting: 2, failed: 1, programs: 0 };
  say("a", 5, 400);
  say("b", 6, 1);
  expect(judged()).toEqual([[], [{ ...fraud, standstillMs: 1_000 }]]);
  say("b", 5, 400);
  expect(judged()).toEqual([[{ ...fraud, standstillMs: 400_000 }], []]);
});

test("a reader that uses another keeper now is judged by what that one says", () => {
  const of = (value: number) => new Map([["m.page.p1", value]]);
  const say = (id: string, behind: number) =>
    push(id, 0, { sales: { events: 9, readerBehind: of(behind), readerDelaySeconds: of(60 * behind) } });
  const judged = () => new TopicReports().collect(rows, 0).map((facts) => facts.readers);
  say("a", 7);
  say("b", 1);
  expect(judged()).toEqual([[], [{ name: "m.page.p1", behind: 1, delayMs: 60_000 }]]);
  say("a", 1);
  expect(judged()).toEqual([[{ name: "m.page.p1", behind: 1, delayMs: 60_000 }], []]);
});

test("a pushed report hides nothing of an answer, and updates the events that wait", () => {
  answer("a", 0, [{ ...kept("sales", 1), damagedFiles: 1 }, kept("mails", 1), { ...kept("logs", 1), keeps: false }]);
  push("a", 1, { sales: { events: 1 }, logs: { waiting: 4 } });
  const facts = new TopicReports().collect(rows, 1);
  expect(facts).toMatchObject([{ damagedFiles: 1 }, { topic: "mails" }, { waiting: 4 }]);
});

test("a keeper stays behind while a page asks every five seconds", () => {
  const topics = new TopicReports();
  for (let atMs = 0; atMs < 600_000; atMs += 5_000) {
    answer("a", atMs, [kept("sales", 100)]);
    answer("b", atMs, [kept("sales", 40)]);
    expect(topics.collect(rows, atMs).map(({ lacks }) => lacks)).toEqual([0, atMs < 30_000 ? 0 : 60]);
  }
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
  for (const [id, archive] of Object.entries({ a: ARCHIVE, b: second }))
    answer(id, 0, [{ ...kept("sales", 1), ...(archive && { archive }) }, kept("mails", 1)]);
  const bad = new TopicReports()
    .collect(rows, 0)
    .flatMap(judgeArchive)
    .filter(({ judgement }) => judgement === "bad");
  expect(bad.map(({ code, node }) => `${code} ${node}`)).toEqual(expected);
  expect(JSON.stringify(bad)).not.toContain("@everyone");
});

test("writers are not compared with each other", () => {
  let reads = 0;
  const counted = <T extends object>(object: T): T =>
    new Proxy(object, {
      get: (target, field) => {
        reads++;
        return Reflect.get(target, field);
      },
    });
  const tills = Array.from({ length: 2_000 }, (_, n) => counted(rowOf(`${n}`)));
  for (const { key } of tills) push(key, 0, { sales: counted({ waiting: 1 }) });
  expect(new TopicReports().collect(tills, 0)).toHaveLength(2_000);
  expect(reads).toBeLessThan(25 * tills.length);
});
