/** Tests the axes of charts, and what the pages say about limits. */
import type { EventChart, TopicView } from "@meshwork/console/api-types";
import { expect, onTestFinished, test, vi } from "vitest";
import { runsOf, ticksOf, valueText } from "../parts/chart-scales.js";
import { csvOf, exportRow } from "../tables/save-buttons.js";
import { briefKeptText, keptText } from "../topics/topic-terms.js";
import { limitText, omissionsOf, savedRowOf, seriesNamesOf, zoneText } from "./chart-words.js";

test("the value axis encloses the values with round numbers", () => {
  const labels = (...values: number[]) =>
    ticksOf(values)
      .map((tick) => valueText(tick, true))
      .join(" ");
  expect(labels(-18.5, -17.9)).toBe("-18.6 -18.4 -18.2 -18 -17.8");
  expect([labels(0, 1), labels(0), labels(4), labels(-300, 0, 45_000)]).toEqual([
    "0 1",
    "0 1",
    "3 4 5",
    "-20K 0 20K 40K 60K",
  ]);
});

test("a line passes a device's usual pauses, and breaks at an outage", () => {
  const values = [..."1.1.1.........1"].map((sign) => (sign === "." ? null : 1));
  expect(runsOf(values)).toEqual([[0, 2, 4], [14]]);
});

const none = { days: null, isByRule: false, compacts: false, deletesWhenFull: false, writers: null, readers: null };
const keeper = (terms?: object, more = {}) =>
  ({ bytes: 0, maxBytes: null, terms: terms && { ...none, ...terms }, ...more }) as TopicView["keepers"][number];
const topicOf = (...keepers: TopicView["keepers"]) => ({ keepers }) as unknown as TopicView;

test.each([
  [keeper({}), "everything", "no limit"],
  [keeper({ days: 90, isByRule: true }), "90 days (rule)", "90 days"],
  [keeper({ days: 0.25 }, { maxBytes: 2 ** 30 }), "6 h, at most 1 GiB", "6 h or 1 GiB"],
  [keeper({}, { maxBytes: 2 ** 30, archive: {} }), "at most 1 GiB on its disk", "no limit"],
  [keeper({ deletesWhenFull: true }), "everything, until the disk is full", "until the disk is full"],
  [keeper(), "its version does not report its own limit in days", "–"],
])("the retention of keeper %# is put into words", (each, text, brief) => {
  expect([keptText(each, null), briefKeptText(topicOf(each))]).toEqual([text, brief]);
});

test("a chart says what it leaves out", () => {
  const read = { events: 9, bytes: 9, untilMs: 5, missed: 0 };
  const chart = {
    limit: "time",
    read,
    untilMs: 9,
    atMs: 9e8,
    edgesMs: [0, 1],
    withoutNumber: 0,
  } as unknown as EventChart;
  expect(limitText(chart)).toMatch(/^This chart shows only a part/);
  expect(limitText({ ...chart, untilMs: 4 })).toMatch(/^This chart may show only a part.*delivered after/);
  expect(omissionsOf(chart, "", topicOf(keeper({ days: 2 })))).toEqual([expect.stringContaining("after 2 days")]);
  expect(omissionsOf(chart, "", topicOf(keeper({ days: 2 }), keeper({})))).toEqual([]);
  const lossy = { ...chart, read: { ...chart.read, missed: 3 } };
  expect(omissionsOf(lossy, "", undefined)).toEqual([expect.stringContaining("lack at least 3 events")]);
});

test("a saved chart has the time first, and then a column of numbers for each series", () => {
  const labels = new Map(Object.entries({ "shop.till.a1": "Paris", "shop.till.b2": "Paris", "shop.till.c3": "7" }));
  const chart = { by: "site", series: [...labels.keys()].map((name) => ({ name })) } as unknown as EventChart;
  const names = seriesNamesOf(chart, "sales", labels);
  const row = exportRow(
    savedRowOf({ from: "2026-01-02", zone: "UTC+01:00", values: [1, -1e-7, -18.5] }, "sum", names, []),
    0,
    0,
  );
  expect(csvOf([row]).trim().split("\r\n")).toEqual([
    'From,Time zone,"Paris, till a1 (sum)","Paris, till b2 (sum)",7 (sum)',
    "2026-01-02,UTC+01:00,1,-1e-7,-18.5",
  ]);
});

test("series with the same name get a column each", () => {
  const keys = [null, "no key", "no key #2", "all others"];
  const series = [...keys.map((name) => ({ name })), { name: null, isOthers: true }];
  const names = seriesNamesOf({ by: "key", series } as EventChart, "sales", new Map());
  expect(names).toEqual(["no key", "no key #3", "no key #2", "all others", "all others #2"]);
});

test("a saved chart tells the repeated hour apart, and says what it leaves out", () => {
  const offset = vi.spyOn(Date.prototype, "getTimezoneOffset");
  onTestFinished(() => offset.mockRestore());
  const rows = [-120, -60, 210].map((minutes) => {
    offset.mockReturnValue(minutes);
    return exportRow(savedRowOf({ from: "02:00", zone: zoneText(0), values: [1] }, "sum", ["a"], ["A part."]), 0, 0);
  });
  expect(csvOf(rows).trim().split("\r\n")).toEqual([
    "From,Time zone,a (sum),Note",
    ...["UTC+02:00", "UTC+01:00", "UTC-03:30"].map((zone) => `02:00,${zone},1,A part.`),
  ]);
});
