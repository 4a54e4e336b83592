import type { SiteView } from "@meshwork/console/api-types";
import { expect, test } from "vitest";
import { parseSilence, silenceText } from "./silence-text.js";
import { matchingSites } from "./site-filter.js";

test.each([
  ["14h", 50_400_000],
  [" 1.5 D ", 129_600_000],
  ["10 min", 600_000],
  ["never", "never"],
  ["default", null],
  ["14", undefined],
  ["0s", undefined],
  ["-1h", undefined],
])("%j as a time of silence is %j", (text, ms) => {
  expect(parseSilence(text)).toBe(ms);
});

test.each([1_500, 90_000, 600_000, 50_400_000, 259_200_000])("the text of %d ms can be typed in again", (ms) => {
  expect(parseSilence(silenceText(ms))).toBe(ms);
});

test("the search ignores case, accents and the order of words, and retired sites have a list of their own", () => {
  const sites = [
    { label: "Zürich, till 2", state: "silent" },
    { label: "Paris", state: "present" },
    { label: "Zürich, old", state: "retired" },
  ].map((site) => ({ id: "abc", name: "shop.kiosk.abc", version: null, ...site }) as SiteView);
  const labels = (site: string, show = "") => matchingSites(sites, { site, show }).map(({ label }) => label);
  expect(labels("TILL zurich")).toEqual(["Zürich, till 2"]);
  expect(labels("kiosk")).toEqual(["Zürich, till 2", "Paris"]);
  expect(labels("", "missing")).toEqual(["Zürich, till 2"]);
  expect(labels("zür", "retired")).toEqual(["Zürich, old"]);
});
