import { expect, test } from "vitest";
import { type MomentRules, readMoment, readQueryMoment } from "./moments.js";
import { TimeZone } from "./time-zone.js";

/** It is half past midnight on 27 December in Berlin. */
const nowMs = Date.parse("2026-12-26T23:30:00Z");
const berlin = { nowMs, zone: TimeZone.named("Europe/Berlin") };

function read(text: string, rules: MomentRules = berlin, parse = readMoment): string {
  const moment = parse(text, rules);
  return "wanted" in moment ? moment.wanted : new Date(moment.atMs).toISOString().replace(/(:00)?\.000Z/, "Z");
}

test.each([
  ["now", "2026-12-26T23:30Z"],
  ["2h", "2026-12-26T21:30Z"],
  ["1h30m ago", "2026-12-26T22:00Z"],
  ["100y", "1970-01-01T00:00Z"],
  ["18:00", "2026-12-27T17:00Z"],
  ["6:05:30", "2026-12-27T05:05:30Z"],
  ["6pm", "2026-12-27T17:00Z"],
  ["12:15 a.m.", "2026-12-26T23:15Z"],
  ["12 PM", "2026-12-27T11:00Z"],
  ["Yesterday 18:00", "2026-12-26T17:00Z"],
  ["yesterday 24:00", "2026-12-26T23:00Z"],
  ["tomorrow at 8am", "2026-12-28T07:00Z"],
  ["18:00 America/New_York", "2026-12-26T23:00Z"],
  ["2026-07-01 18:00", "2026-07-01T16:00Z"],
  ["2026-07-01T18:00:00", "2026-07-01T16:00Z"],
  ["2026-07-01T18:00:00.250999Z", "2026-07-01T18:00:00.250Z"],
  ["2026-07-01T18:00-05:00", "2026-07-01T23:00Z"],
  ["2026-07-01 18:00:00,5+02", "2026-07-01T16:00:00.500Z"],
  ["2026-07-01 18:00:00 +0530 IST", "2026-07-01T12:30Z"],
  ["2026-07-01 6:00 PM EDT", "2026-07-01T22:00Z"],
  ["2026-07-01 18:00:00 (Asia/Tokyo)", "2026-07-01T09:00Z"],
  ["1.7.2026, 18:00", "2026-07-01T16:00Z"],
  ["7/13/2026, 6:00:00\u202fPM", "2026-07-13T16:00Z"],
  ["Wed, 01 Jul 2026 18:00:00 GMT", "2026-07-01T18:00Z"],
  ["2026-03-29 02:30", "2026-03-29T01:30Z"],
  ["1798761600", "2027-01-01T00:00Z"],
  ["1798761600000", "2027-01-01T00:00Z"],
])("%s in Berlin is %s, as a start and as an end", (text, instant) => {
  expect([read(text), read(text, { ...berlin, isEnd: true, isSecondExact: true })]).toEqual([instant, instant]);
});

test.each([
  ["yesterday", "2026-12-25T23:00Z", "2026-12-26T22:59:59.999Z"],
  ["yesterday 23:59:59", "2026-12-26T22:59:59Z", "2026-12-26T22:59:59.999Z"],
  ["yesterday 23:59:59.000", "2026-12-26T22:59:59Z", "2026-12-26T22:59:59Z"],
  ["yesterday 24:00:00", "2026-12-26T23:00Z", "2026-12-26T23:00Z"],
  ["yesterday UTC", "2026-12-25T00:00Z", "2026-12-25T23:59:59.999Z"],
  ["2026-07", "2026-06-30T22:00Z", "2026-07-31T21:59:59.999Z"],
  ["2026-03-29", "2026-03-28T23:00Z", "2026-03-29T21:59:59.999Z"],
  ["2026-10-25", "2026-10-24T22:00Z", "2026-10-25T22:59:59.999Z"],
  ["2026-10-25 02:30", "2026-10-25T00:30Z", "2026-10-25T01:30Z"],
  // Cuba changes its clocks at midnight, so the first of these days has no midnight, and the third has two.
  ["2026-03-08 America/Havana", "2026-03-08T05:00Z", "2026-03-09T03:59:59.999Z"],
  ["2026-10-31 America/Havana", "2026-10-31T04:00Z", "2026-11-01T03:59:59.999Z"],
  ["2026-11-01 America/Havana", "2026-11-01T04:00Z", "2026-11-02T04:59:59.999Z"],
])("%s in Berlin lasts from %s to %s", (text, start, end) => {
  expect([read(text), read(text, { ...berlin, isEnd: true })]).toEqual([start, end]);
});

test("a day is read as people in Europe and America write it", () => {
  const days = ["2026/12/22", "22.12.2026", "22/12/2026", "12/22/2026", "22 Dec 2026", "December 22nd, 2026"];
  expect(days.map((day) => read(day))).toEqual(days.map(() => "2026-12-21T23:00Z"));
});

test.each<[string, string, MomentRules?]>([
  ["", "a moment such as"],
  ["soon", "a moment such as"],
  ["2026-12-22 18", "a moment such as"],
  ["18:00 19:00", "a moment such as"],
  ["18", "needs a unit"],
  ["25:00", "time of day does not exist"],
  ["18:60", "time of day does not exist"],
  ["13pm", "time of day does not exist"],
  ["2026-02-31", "2026-02-31 does not exist"],
  ["2026-02-31T10:00Z", "2026-02-31 does not exist"],
  ["12.22.2026", "does not exist"],
  ["01/12/2026", "can mean 2026-12-01 or 2026-01-12"],
  ["today-7", "-7 after a day can mean days, a time or a time zone"],
  ["2026-12-22-1800", "-1800 after a day can mean"],
  ["202612221800", 'write "2026-12-22 18:00" or 202612221.800'],
  ["2026122218", 'write "2026-12-22 18:00" or 2026122218000'],
  ["22.12.26", "a year of four digits"],
  ["18:00 IST", "not a known time zone"],
  ["18:00 Europe/Bonn", "not a known time zone"],
  ["6 months ago", "180d"],
  ["1026-12-22", "before 1970", { ...berlin, isEnd: true }],
  ["2h", "give it as a delay", { ...berlin, isAhead: true }],
  ["2h", "would move", { zone: berlin.zone }],
  ["18:00", "would move", { zone: berlin.zone }],
  ["yesterday", "add a time zone", { nowMs }],
  ["2026-12-22 18:00", "add a time zone", { nowMs }],
])("%j is refused with %j", (text, cause, rules = berlin) => {
  expect(read(text, rules)).toContain(cause);
});

test("where a date means UTC, other spellings of a day stay local, and a remark says so", () => {
  const rules = { ...berlin, isDateUtc: true };
  expect(readMoment("2026-12-22", rules)).toEqual({
    atMs: Date.UTC(2026, 11, 22),
    remark: expect.stringMatching(/UTC/),
  });
  expect([read("2026-12-22 00:00", rules), read("22.12.2026", rules)]).toEqual(Array(2).fill("2026-12-21T23:00Z"));
});

test("in a query, a space before an offset is a plus", () => {
  expect(read("2026-12-24T01:00 01:00", {}, readQueryMoment)).toBe("2026-12-24T00:00Z");
});

test("in a query, digits that look like a date are Unix time, unless they would end a range in the 1970s", () => {
  expect(read("2026122218", { isEnd: true }, readQueryMoment)).toMatch(/^2034-/);
  expect(read("202612221800", { isEnd: true }, readQueryMoment)).toContain("can be a date or Unix time");
});

test("a zone that does not exist counts as none", () => {
  expect(TimeZone.local("Nowhere").name).toBe(TimeZone.local().name);
  expect(TimeZone.local(":Asia/Tokyo").format(0)).toBe("1970-01-01 09:00:00");
});
