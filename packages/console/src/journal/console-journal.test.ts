/**
 * Tests that the console restores its timeline and alerts after a restart, however many spans it has written to its
 * journal.
 */
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Problems } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { entryOf, FakeNode } from "../../test/fake-node.js";
import { spanOf } from "../../test/harness.js";
import { judge } from "../alerts/rules.js";
import { ConsoleModel } from "../model/model.js";
import { ConsoleJournal } from "./console-journal.js";
import { Journal } from "./journal.js";

const HOUR_MS = 3_600_000;
const MAX_BYTES = 4_000_000;
const broker = entryOf("mesh1", "broker", 2);
const onFailure = vi.fn();
const problems = new Problems(PROCESS_CLOCK, onFailure);

let directory: string;
let wallMs: number;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "meshwork-journal-"));
  // The journal deletes old files, and finds their age by comparing this fake clock with their real modification times.
  // The clock starts far in the past, so that a test can advance it without making any file seem old.
  wallMs = 1_700_000_000_000;
});
afterEach(() => {
  rmSync(directory, { recursive: true });
  expect(onFailure).not.toHaveBeenCalled();
});

const open = () => new ConsoleJournal({ directory, maxBytes: MAX_BYTES, wallMs: () => wallMs, problems });
const traceOf = (number: number) => String(number).padStart(32, "0");

/**
 * Starts a console model from the journal, as after a restart. Runs `use`, and then closes the model and the journal.
 */
async function run<T>(use: (model: ConsoleModel) => T): Promise<T> {
  const journal = open();
  const model = new ConsoleModel({
    node: new FakeNode().asNode,
    supervisor: undefined,
    demo: undefined,
    journal,
    clock: { nowMs: () => wallMs, wallMs: () => wallMs },
  });
  const result = use(model);
  model.close();
  await journal.close();
  return result;
}

test("alerts, marks and figures survive a restart 23 hours later, although the spans since then fill the disk space", async () => {
  await run(({ alerts, events, figures }) => {
    const death = { id: broker.id, name: broker.name, mesh: "mesh1", forMs: 5_000, isDeclared: true, by: ["b", "c"] };
    const facts = { nodes: [], meshes: [], console: { name: "c", loopDelayMs: 0, rejectedSpans: 0 } };
    alerts.apply(judge({ ...facts, calls: [], topics: [], keptTopics: [], deaths: [death] }));
    events.add({ severity: "warn", kind: "node.dead", node: broker.name, mesh: "mesh1", message: "died" });
    const totals = { requests: { count: 0, sumMs: 0 }, framesSent: 0, framesReceived: 0 };
    figures.report(broker.id, { ...totals, cpuUsedCores: 0.5, ramUsedBytes: 1e8 }, wallMs);
  });
  for (let hour = 1; hour <= 23; hour += 1) {
    wallMs += HOUR_MS;
    const journal = open();
    journal.append("spans", [spanOf({ traceId: traceOf(hour), attributes: { text: "x".repeat(400_000) } })]);
    await journal.close();
  }
  await run(({ alerts, live, marks, figures, store }) => {
    expect(alerts.views()).toMatchObject([{ code: "M012", node: broker.name, state: "open" }]);
    // The restarted console has never seen the node, but still lists it as dead, because it has restored the death
    // alert.
    expect(live.nodes().filter(({ state }) => state === "dead")).toMatchObject([
      { id: broker.id, name: broker.name, type: "broker", stateAgeMs: 23 * HOUR_MS + 5_000, accusedBy: ["b", "c"] },
    ]);
    expect(marks.of(broker.name, wallMs)).toMatchObject([{ kind: "node.dead", ageMs: 23 * HOUR_MS }]);
    expect(figures.of(broker.id)).toMatchObject([{ cpuUsedCores: 0.5 }]);
    expect(store.get(traceOf(23))).toBeDefined();
    expect(store.get(traceOf(1))).toBeUndefined();
  });
  const files = readdirSync(directory, { recursive: true, encoding: "utf8" }).map((name) => join(directory, name));
  const bytes = files.map((path) => statSync(path)).reduce((sum, file) => sum + (file.isFile() ? file.size : 0), 0);
  expect(bytes).toBeLessThan(MAX_BYTES);
});

test("resolved alerts stay for a week, and the events of a day are found after a restart", async () => {
  const message = "died";
  await run(({ alerts, events }) => {
    const death = { id: broker.id, name: broker.name, mesh: "mesh1", forMs: 5_000, isDeclared: true, by: ["b"] };
    const facts = {
      nodes: [],
      meshes: [],
      calls: [],
      topics: [],
      keptTopics: [],
      console: { name: "c", loopDelayMs: 0, rejectedSpans: 0 },
    };
    alerts.apply(judge({ ...facts, deaths: [death] }));
    alerts.dismiss(1);
    const event = { severity: "warn", kind: "node.dead", node: broker.name, mesh: "mesh1", message } as const;
    events.add({ ...event, by: ["m.t.b"] });
  });
  wallMs += 10 * HOUR_MS;
  await run(({ alerts, events }) => {
    expect([alerts.views(), alerts.ofWeek()]).toMatchObject([[], [{ code: "M012", dismissed: true }]]);
    const since = (hours: number, node?: string) =>
      events.newestFirst(100, 0, { maxAgeMs: hours * HOUR_MS, node }).filter((event) => event.message === message);
    expect(since(11)).toMatchObject([{ id: 0, kind: "node.dead", ageMs: 10 * HOUR_MS, by: ["m.t.b"] }]);
    expect([since(9), since(11, "m.t.b").length, since(11, "m.t.c").length]).toEqual([[], 1, 0]);
    expect(events.newestFirst(100)).toEqual([]);
  });
  wallMs += 6 * 24 * HOUR_MS;
  expect(await run(({ alerts }) => alerts.ofWeek().length)).toBe(1);
  wallMs += 24 * HOUR_MS;
  expect(await run(({ alerts }) => alerts.ofWeek().length)).toBe(0);
});

test("the journal of an earlier version, which held everything together, opens whole", async () => {
  for (const number of [1, 2]) {
    const old = new Journal({ directory, maxBytes: 1e8, wallMs: () => (wallMs += 1_000), content: "traces", problems });
    const mark = { kind: "node.dead", severity: "warn", node: broker.name, mesh: "mesh1", message: `„died“ ${number}` };
    old.append("history", { mark });
    old.append("spans", [spanOf({ traceId: traceOf(number) })]);
    await old.close();
  }
  const seen = () =>
    run(({ marks, store }) => ({
      marks: marks.of(broker.name, wallMs).map(({ message }) => message),
      traces: [1, 2].filter((number) => store.get(traceOf(number)) !== undefined),
    }));
  const all = { marks: ["„died“ 1", "„died“ 2"], traces: [1, 2] };
  expect(await seen()).toEqual(all);
  expect(await seen()).toEqual(all);
});

test("after a restart, the timeline has the members of before, also those that had not changed for days", async () => {
  const { id, name, record } = broker;
  const member = { key: id, id, name, mesh: "mesh1", type: record.type, state: "alive" } as const;
  await run(({ history }) => {
    for (let hour = 0; hour < 60; hour += 1, wallMs += HOUR_MS) {
      history.member(member);
      history.neighbors(id, ["x"]);
    }
  });
  wallMs += 60_000;
  await run(({ history }) => {
    const past = history.at(wallMs - 120_000);
    expect(past?.members).toEqual([{ ...member, stateAgeMs: 60 * HOUR_MS - 60_000 }]);
    expect(past?.links).toMatchObject([{ a: id, b: "x" }]);
    expect(past).toMatchObject({ linksFrom: "records" });
  });
});

test("a failed boot is an event once, and not again after each restart", async () => {
  const failed = { name: "mesh.node.ready", statusCode: 2, statusMessage: "no port", startMs: 1, endMs: 9 } as const;
  const boots = (model: ConsoleModel) => model.history.marks(10).map(({ kind }) => kind);
  const first = await run((model) => {
    model.store.add([spanOf({ node: broker.name, ...failed })]);
    return boots(model);
  });
  expect(first).toEqual(["boot.failed"]);
  for (let restart = 0; restart < 2; restart += 1) expect(await run(boots)).toEqual(first);
});
