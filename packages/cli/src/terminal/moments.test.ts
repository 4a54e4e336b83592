import { expect, test } from "vitest";
import { exactly, Moments, roughly } from "./moments.js";

/** It is half past midnight on 27 December in Berlin. */
const berlin = new Moments({ TZ: "Europe/Berlin" }, Date.parse("2026-12-26T23:30:00Z"));

test.each([
  ["18:00", "2026-12-27T17:00:00.000Z"],
  ["6:05:30", "2026-12-27T05:05:30.000Z"],
  ["Yesterday 18:00", "2026-12-26T17:00:00.000Z"],
  ["yesterday", "2026-12-26T22:59:59.999Z"],
  ["yesterday 24:00", "2026-12-26T23:00:00.000Z"],
  ["2026-07-01", "2026-07-01T21:59:59.999Z"],
  ["2026-07-01 18:00", "2026-07-01T16:00:00.000Z"],
  ["2026-07-01T18:00:00", "2026-07-01T16:00:00.000Z"],
  ["2026-07-01T18:00:00.250Z", "2026-07-01T18:00:00.250Z"],
  ["2026-07-01T18:00-05:00", "2026-07-01T23:00:00.000Z"],
  ["2026-10-25 02:30", "2026-10-25T01:30:00.000Z"],
  ["2026-03-29 02:30", "2026-03-29T01:30:00.000Z"],
  ["2h", "2026-12-26T21:30:00.000Z"],
  ["now", "2026-12-26T23:30:00.000Z"],
])("%s in Berlin is %s", (text, instant) => {
  expect(new Date(berlin.read(text)!).toISOString()).toBe(instant);
});

test.each(["", "18", "25:00", "18:60", "6pm", "2026-02-31", "2026-02-31T10:00Z", "26.12.2026", "soon"])(
  "%j is not a time",
  (text) => expect(berlin.read(text)).toBeUndefined(),
);

test("a time of today is written without its day", () => {
  const times = ["2026-12-26T23:10:00Z", "2026-12-26T13:10:00Z"].map((text) => berlin.short(Date.parse(text)));
  expect(times).toEqual(["00:10", "2026-12-26 14:10"]);
});

test("a zone that does not exist counts as none", () => {
  expect(new Moments({ TZ: "Nowhere" }, 0).exact(0)).toBe(new Moments({}, 0).exact(0));
});

test("durations", () => {
  expect([roughly(90_000), roughly(47 * 3_600_000), exactly(5_400_000), exactly(86_400_000)]).toEqual([
    "90 s",
    "47 h",
    "90 min",
    "1 d",
  ]);
});
