import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readMoment, TimeZone } from "@meshwork/base";
import { Command } from "commander";
import { expect, onTestFinished, test } from "vitest";
import { withOwnZone } from "./moment-option.js";
import { Moments, roughly, zoneToReadIn } from "./moments.js";

/** It is half past midnight on 27 December in Berlin. */
const berlin = new Moments({ TZ: "Europe/Berlin" }, Date.parse("2026-12-26T23:30:00Z"));

test("a time of today is written without its day", () => {
  const times = ["2026-12-26T23:10:00Z", "2026-12-26T13:10:00Z"].map((text) => berlin.short(Date.parse(text)));
  expect(times).toEqual(["00:10", "2026-12-26 14:10"]);
});

test("a zone that does not exist counts as none", () => {
  expect(new Moments({ TZ: "Nowhere" }, 0).exact(0)).toBe(new Moments({}, 0).exact(0));
});

test.skipIf(process.platform === "win32")("TZ can name the file of a zone, or a link to that file", () => {
  const root = mkdtempSync(join(tmpdir(), "meshwork-zone-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, "zoneinfo/Europe/Berlin"), { recursive: true });
  symlinkSync("zoneinfo/Europe/Berlin", join(root, "localtime"));
  for (const TZ of [`:${root}/localtime`, "/nowhere/zoneinfo/Europe/Berlin"])
    expect(new Moments({ TZ }, 0).minute(Date.parse("2026-07-01T12:00Z"))).toBe("2026-07-01 14:00");
});

test("a node that runs a command with times is told the terminal's zone, even if the terminal has no TZ", () => {
  expect(withOwnZone({ env: {} }, new Command("events")).env).toEqual({ TZ: TimeZone.local().name });
  const command = new Command("read").option("--since <moment>");
  expect(withOwnZone({ env: {} }, command).env).toEqual({});
  command.parse(["--since", "18:00"], { from: "user" });
  expect(withOwnZone({ env: {} }, command).env).toEqual({ TZ: TimeZone.local().name });
});

test.each([
  ["IST-5:30", "18:00", { atMs: 12.5 * 3_600_000 }],
  ["<-03>3", "18:00", { atMs: 21 * 3_600_000 }],
  ["UTC0", "18:00", { atMs: 18 * 3_600_000 }],
  ["CET-1CEST,M3.5.0,M10.5.0/3", "18:00Z", { atMs: 18 * 3_600_000 }],
  ["CET-1CEST,M3.5.0,M10.5.0/3", "18:00", { wanted: expect.stringContaining("has a rule") }],
  ["Europe/Berln", "today", { wanted: expect.stringContaining("TZ=Europe/Berln is not a known zone") }],
])("with TZ=%s, %s is read in that zone or is refused", (TZ, text, moment) => {
  expect(readMoment(text, { nowMs: 12 * 3_600_000, zone: zoneToReadIn({ TZ }) })).toMatchObject(moment);
});

test("durations", () => {
  expect([roughly(90_000), roughly(47 * 3_600_000)]).toEqual(["90 s", "47 h"]);
});
