import { channel } from "node:diagnostics_channel";
import { LOG_CHANNEL } from "@meshwork/node";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { startLog } from "./log.js";

let listeners: NodeJS.WarningListener[] = [];
beforeEach(() => {
  listeners = process.listeners("warning");
});
afterEach(() => {
  process.removeAllListeners("warning");
  for (const listener of listeners) process.on("warning", listener);
});

const entry = (level: string, message: string) => ({ level, node: "m.broker.abcdef", message });

test("the log has the entries up to its level, and the process's warnings", async () => {
  const lines: string[] = [];
  startLog({ logFormat: "json" }, { MESH_LOG_LEVEL: "info" }, (line) => lines.push(line));
  channel(LOG_CHANNEL).publish(entry("info", "m.store.123456: joined"));
  channel(LOG_CHANNEL).publish(entry("debug", "not logged"));
  process.emitWarning("the disk is full", { code: "MESH_E_DATA_DIR" });
  await vi.waitFor(() => expect(lines).toHaveLength(2));
  expect(lines.map((line) => JSON.parse(line))).toEqual([
    { time: expect.any(String), ...entry("info", "m.store.123456: joined") },
    { time: expect.any(String), level: "warn", code: "MESH_E_DATA_DIR", message: "the disk is full" },
  ]);
});

test("a line of text contains one entry, whatever its message contains", () => {
  const lines: string[] = [];
  startLog({ logLevel: "warn" }, {}, (line) => lines.push(line));
  channel(LOG_CHANNEL).publish(entry("warn", "two\nlines"));
  expect(lines).toEqual([expect.stringMatching(/^\S+Z warn {2}m\.broker\.abcdef: two lines\n$/)]);
});

test("an unknown level or format is refused", () => {
  expect(() => startLog({ logLevel: "loud" }, {})).toThrow("it must be error, warn, info, debug");
  expect(() => startLog({}, { MESH_LOG_FORMAT: "xml" })).toThrow("MESH_LOG_FORMAT");
});
