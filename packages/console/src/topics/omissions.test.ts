/** Tests that an answer about a topic either is whole, or says what it leaves out. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { MeshError } from "@meshwork/base";
import type { TopicEvent } from "@meshwork/node";
import { INCLUDE_EXPIRED } from "@meshwork/node/parts";
import { DESPITE_LOSS, FAILED_HEADER } from "@meshwork/protocol";
import { afterAll, beforeAll, expect, test } from "vitest";
import { entryOf } from "../../test/fake-node.js";
import { fakeRepairs } from "../../test/fake-repairs.js";
import { siteOf } from "../../test/fake-sites.js";
import { HANG_LIMIT_MS, type Harness, startHarness } from "../../test/harness.js";
import { SiteDetails } from "../overview/site-details.js";
import { TopicChecks } from "../overview/topic-checks.js";
import type { EventChart, Overview, TopicEvents } from "../schemas/api-types.js";
import { FailedJobsPage } from "./failed-jobs.js";
import { READ_LIMITS } from "./topic-reading.js";

const SALES = { mesh: "mesh1", topic: "sales" };
const FIRST_SECOND = "since=0&until=1970-01-01T00:00:00Z";
const paris = siteOf(7, { state: "away", keeps: ["stock"] });
const clock = { nowMs: () => 0, wallMs: () => 0 };

let harness: Harness;
beforeAll(async () => {
  harness = await startHarness({ repairs: fakeRepairs });
  const office = entryOf("mesh1", "office", 2);
  harness.node.answer = async () => Buffer.from("[]");
  harness.node.rosters.set("mesh1", { sites: [paris] });
  harness.node.join({ ...office, record: { ...office.record, keeps: ["sales", "mesh.sites"] } });
});
afterAll(() => harness.console.close());

const ask = <T>(path: string, query = "") => harness.get<T>(`/api/topics/${path}?mesh=mesh1&topic=sales&${query}`);

/** Gives the topic `count` events. The read treats expired and lost events as a real read does. */
function store(count: number, fieldsOf: (n: number) => Partial<TopicEvent> = () => ({}), lost?: MeshError["lost"]) {
  harness.node.read = async function* (_: string, options: { last?: number } = {}) {
    for (let n = Math.max(0, count - (options.last ?? count)) + 1; n <= count; n++) {
      const plain = { id: `${n}`, n, time: n, from: { id: paris.id }, headers: {}, missed: 0, position: "p" };
      const event = { ...plain, body: new Uint8Array(), text: () => "", ...fieldsOf(n) } as TopicEvent;
      if (event.expires === undefined || INCLUDE_EXPIRED in options) yield event;
    }
    if (lost !== undefined && !(DESPITE_LOSS in options)) throw new MeshError("MESH_E_EVENTS_LOST", "", { lost });
  };
}

test("the list of the newest events reaches behind expired events, or says that it has not", async () => {
  store(300, (n) => (n > 150 ? { expires: 1 } : {}));
  const { events, ...rest } = await ask<TopicEvents>("events");
  expect([events[0]?.n, events.at(-1)?.n, rest]).toEqual([51, 150, { next: null }]);
  expect(await ask("events", "last=120")).toEqual({ events: [], next: null, mayLackOlder: true });
  store(300, () => ({ expires: 1 }));
  expect(await ask("events")).toEqual({ events: [], next: null });
});

test("a list says that it goes on, even if its position is too long for an address", async () => {
  store(101, () => ({ position: "p".repeat(8_001) }));
  expect(await ask("events", "since=0")).toMatchObject({ next: null, hasUnlisted: true });
});

test("lists, searches and charts know the name of a site that is offline", async () => {
  store(1);
  const sites = async () => (await harness.get<{ sites: unknown[] }>("/api/sites")).sites;
  await expect.poll(sites, { timeout: HANG_LIMIT_MS }).toHaveLength(1);
  for (const path of ["events", "search"])
    expect(await ask(path, `contains=${paris.name}`)).toMatchObject({ events: [{ writer: paris.name }] });
  expect(await ask("chart", `${FIRST_SECOND}&by=site`)).toMatchObject({ series: [{ name: paris.name }] });
});

test("a chart reports a loss that no event reveals, and counts each lost event once", async () => {
  const missed = async (query = "") => (await ask<EventChart>("chart", `${FIRST_SECOND}&${query}`)).read.missed;
  store(2, undefined, { count: 3, fromMs: 1, toMs: 2 });
  expect(await missed("key=fridge")).toBe(3);
  expect((await ask<TopicEvents>("events")).events).toHaveLength(2);
  store(2, () => ({ missed: 1 }), { count: 3, fromMs: 1, toMs: 2 });
  expect(await missed()).toBe(3);
  store(2, undefined, { count: 3, fromMs: 5_000, toMs: 6_000 });
  expect(await missed()).toBe(0);
});

test("the list of failed events searches whole events, and says when a limit has ended it", () => {
  const long = "x".repeat(3_000);
  const event = { headers: { [FAILED_HEADER.error]: `${long} card` }, time: 1, body: Buffer.from(`${long} tea`) };
  const view = (contains: string, limits = {}, isCut = false) => {
    const page = new FailedJobsPage({ contains }, { ...READ_LIMITS, ...limits });
    [event, event, event].some((each) => page.add(each) === "enough");
    return page.view({ isCut });
  };
  expect(["tea", "card", "milk"].map((contains) => view(contains).matching)).toEqual([3, 3, 0]);
  for (const limits of [{ events: 2 }, { bytes: 6_000 }])
    expect(view("", limits)).toMatchObject({ failed: 2, isPartial: true });
  expect([view("", { events: 3 }).isPartial, view("", {}, true).isPartial]).toEqual([undefined, true]);
});

test("a rewind warns of a time in the future, and of a reader that may run", async () => {
  const warnings = async (kind: string, sinceMs: number) => {
    const response = await harness.post("/api/groups/rewind", { ...SALES, group: "billing", kind, sinceMs });
    const { result, warnings = [] } = await response.json();
    return [result, ...warnings.map(({ code }: { code: string }) => code)];
  };
  expect(await warnings("group", 0)).toEqual(["done"]);
  expect(await warnings("group", 8e12)).toEqual(["done", "since-ahead"]);
  expect(await warnings("reader", 0)).toEqual(["done", "reader-may-run"]);
});

test("a complete topic names the offline sites that were not counted, and the sites with undated events", async () => {
  const undated = [{ name: paris.name, events: 20 }];
  const lists = { missing: [], missingKeepers: [], losses: [], absentKeepers: [siteOf(1)], absentSites: [paris] };
  const node = {
    sites: { completeness: async () => ({ isComplete: true, writers: 1, complete: 1, undated, ...lists }) },
  };
  const { result } = await new TopicChecks({ node, clock, rosters: { size: 0 } } as never).of({ ...SALES, until: 1 });
  expect(result).toMatchObject({ isComplete: true, undated, notCounted: [paris.name, siteOf(1).name] });
});

/** Returns the details of a site that reports two waiting events of `topic`. No keeper answers about the site. */
function siteWithBacklog(topic: string) {
  const figures = { topic, keeps: false, bytes: 9, events: 2, writers: 1, waiting: 2, damagedFiles: 0 };
  const node = {
    request: async () => ({ json: () => [{ ...figures, forks: [], readers: [] }] }),
    directory: { entries: () => [] },
    admission: harness.node.admission,
  };
  const ownClock = { ...clock };
  const pulses = { ranked: () => [SALES], askDue: () => nextTurn(), deliveredUntilMs: () => 5 };
  const details = new SiteDetails({ node, clock: ownClock, pulses } as never);
  return { node, ownClock, of: (site = {}) => details.of(siteOf(1, site), { mesh: "mesh1" } as never) };
}

test("an undeclared site with a backlog is not said to have delivered everything", async () => {
  const topicsOf = async (writes: string[]) => (await siteWithBacklog("sales").of({ writes })).topics;
  expect(await topicsOf([])).toMatchObject([{ waiting: 2, deliveredUntilMs: null }]);
  expect(await topicsOf(["sales"])).toMatchObject([{ waiting: 2, deliveredUntilMs: 5 }]);
});

test("a leaf's page lists the events that wait in a topic that no keeper has", async () => {
  const { topics } = await siteWithBacklog("salez").of({ isLeaf: true });
  expect(topics).toMatchObject([{ topic: "salez", waiting: 2, events: null }]);
});

test("a site's page names the topics about which no keeper has answered", async () => {
  expect(await siteWithBacklog("sales").of({ state: "away" })).toMatchObject({
    topics: [],
    unansweredTopics: ["sales"],
  });
});

test("a site that has stopped answering is not said to have no backlog", async () => {
  const { node, ownClock, of } = siteWithBacklog("stock");
  const waiting = async () => (await of({ writes: ["sales"] })).topics[0]?.waiting;
  expect(await waiting()).toBe(0);
  node.request = () => Promise.reject(new Error("no answer"));
  ownClock.nowMs = () => 60_000;
  expect(await waiting()).toBeNull();
});

test("the overview counts the topics whose groups no keeper reports", async () => {
  const work = async () => (await harness.get<Overview>("/api/overview")).work;
  await expect.poll(work, { timeout: HANG_LIMIT_MS }).not.toBeNull();
  expect(await work()).toEqual({ waiting: 0, failed: 0, uncountedTopics: 1 });
});

test("the overview says that nodes have reached their limits of topics and groups", async () => {
  const gaps = async () => (await harness.get<Overview>("/api/overview")).gaps;
  expect(await gaps()).toMatchObject({ areTopicsCut: false, areGroupsCut: false });
  const plain = { keeps: true, bytes: 9, events: 2, writers: 1, waiting: 0, damagedFiles: 0, forks: [], readers: [] };
  const group = { kind: "group", done: 0, running: 0, waiting: 0, failed: 0, members: 0, idleMs: 0 };
  const groups = Array.from({ length: 50 }, (_, n) => ({ ...group, name: `g${n}` }));
  const topics = Array.from({ length: 200 }, (_, n) => ({ ...plain, topic: `t${n}`, ...(n === 0 && { groups }) }));
  harness.node.answer = async () => Buffer.from(JSON.stringify(topics));
  // A rewind makes the next list of topics ask all nodes again.
  await harness.post("/api/groups/rewind", { ...SALES, group: "billing", kind: "group", sinceMs: 0 });
  await harness.get("/api/topics");
  expect(await gaps()).toEqual({ unansweredMembers: 0, areTopicsCut: true, areGroupsCut: true });
});
