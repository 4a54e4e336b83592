import type { TopicView } from "@meshwork/console/api-types";
import { createElement } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { expect, test } from "vitest";
import { ArchiveTable } from "./archive-table.js";
import { readerState, troublesOf } from "./topic-detail.js";

const keeper = { name: "m.office.a1", bytes: 10, maxBytes: null, lacks: 0, damagedFiles: 0 };
const topic: TopicView = {
  kind: "ordinary",
  eventsPerMinute: 0,
  mesh: "m",
  topic: "sales",
  events: 5,
  writers: 1,
  keepers: [keeper],
  waiting: [],
  readers: [],
  forks: [],
  clients: [],
  groups: [],
};
const group = { name: "fraud", kind: "group", done: 5, running: 0, waiting: 3, failed: 0, failedTopic: null } as const;
const fraud = { ...group, programs: 0, oldestMs: 90_000, idleMs: 90_000, standstillMs: 90_000 };
const reader = {
  name: "m.page.b2",
  keeper: keeper.name,
  behind: 3,
  isLate: false,
  behindMs: 5,
  awayMs: null,
  isConstant: true,
};

test("a topic that is stored and read needs no words", () => {
  expect(troublesOf({ ...topic, readers: [reader] })).toEqual([]);
});

test.each<[string, Partial<TopicView>]>([
  ["no keeper", { keepers: [] }],
  ["1,200 events wait for a keeper", { waiting: [{ name: "m.till.c3", events: 1_200, forMs: 5 }] }],
  ["1 event waits for a keeper", { waiting: [{ name: "m.till.c3", events: 1, forMs: 5 }] }],
  ["1 keeper fetches events", { keepers: [keeper, { ...keeper, lacks: 2 }] }],
  ["1 reader is behind", { readers: [{ ...reader, behindMs: 400_000, awayMs: 500_000 }] }],
  ["1 reader will lose events", { readers: [{ ...reader, isLate: true }] }],
  ["1 group stands still", { groups: [fraud] }],
  ["7 events have failed", { groups: [{ ...fraud, standstillMs: 0, failed: 7 }] }],
  ["3 events are missing", { keepers: [{ ...keeper, lacks: 3, missing: 3 }] }],
  ["damaged files at 1 keeper", { keepers: [{ ...keeper, damagedFiles: 1 }] }],
  ["branches of 1", { forks: ["m.till.c3"] }],
])("%s", (words, changes) => {
  expect(troublesOf({ ...topic, ...changes })).toEqual([words]);
});

test("a script that runs at night may be behind all day", () => {
  const script = { ...reader, behindMs: 40_000_000, awayMs: 50_000_000, isConstant: false };
  expect(troublesOf({ ...topic, readers: [script] })).toEqual([]);
  expect(readerState(script)).toBe("away for 13 h 53 min");
});

test("the page names the troubles of an archive, and shows a keeper's error as text", () => {
  const archive = { url: "/mnt/history", objects: 3, bytes: 9, waiting: 0, damagedObjects: 1, error: "<b>403</b>" };
  const keepers = [keeper, { ...keeper, name: "m.office.b2", archive }];
  expect(troublesOf({ ...topic, keepers })).toEqual([
    "the archive fails",
    "the archive is damaged",
    "keepers do not share one archive",
  ]);
  const html = renderToStaticMarkup(createElement(ArchiveTable, { keepers }));
  for (const text of ["no archive", "/mnt/history", "&lt;b&gt;403"]) expect(html).toContain(text);
  expect(renderToStaticMarkup(createElement(ArchiveTable, { keepers: [keeper] }))).toBe("");
});
