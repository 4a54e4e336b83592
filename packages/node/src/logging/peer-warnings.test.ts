import { MeshError } from "@meshwork/base";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { PeerWarnings } from "./peer-warnings.js";
import { warn } from "./warn.js";

let nowMs: number;
let shown: string[];
let warnings: PeerWarnings;
beforeEach(() => {
  [nowMs, shown] = [0, []];
  warnings = new PeerWarnings();
  vi.spyOn(process, "emitWarning").mockImplementation((message) => void shown.push(String(message)));
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
});
afterEach(() => void vi.restoreAllMocks());
const error = (detail: string) => new MeshError("MESH_E_MESH_MISMATCH", detail);

test("a peer that causes a warning a thousand times gets five lines an hour, with their number", () => {
  for (let count = 1; count <= 1_000; count++) warnings.warn("mismatch", error(`peer ${count}`));
  expect(shown.map((line) => /peer (\d+)(.*)/.exec(line)?.slice(1))).toEqual([
    ["1", ""],
    ["2", ""],
    ["3", ""],
    ["10", " (10 warnings like this within an hour)"],
    ["100", " (100 warnings like this within an hour)"],
    ["1000", " (1,000 warnings like this within an hour)"],
  ]);
  warnings.warn("conflict", error("another kind"));
  nowMs = 3_600_000;
  warnings.warn("mismatch", error("an hour later"));
  expect(shown.slice(-2).map((line) => line.split(": ").at(-1))).toEqual(["another kind", "an hour later"]);
});

test("many identities use up no places, and a known one is not repeated", () => {
  for (let id = 0; id < 5_000; id++) warnings.warnOnce("copied", `${id}`, error(`${id}`));
  expect(shown).toHaveLength(6);
  warnings.warnOnce("copied", "4999", error("again"));
  warnings.warnOnce("unproven", "1", error("other"));
  expect(shown.at(-1)).toContain("other");
  expect(shown).toHaveLength(7);
});

test("the text of a peer begins no new line in the log", () => {
  warnings.warn("mismatch", error("a\n2026-01-01 error forged\u001b[2J"));
  expect(shown[0]).toContain("a 2026-01-01 error forged [2J");
});

test("a warning ends with the error's own hint, but not with the general hint of its code", () => {
  const hinted = (summary: string) => new MeshError("MESH_E_TIMEOUT", "", { summary, hint: "start\nit" });
  warn(hinted("it is off"));
  warn(hinted("it is off, so start\nit"));
  warn(new MeshError("MESH_E_TIMEOUT", "", { summary: "it is slow" }));
  warnings.warn("off", hinted("it is off"));
  expect(shown).toEqual(["it is off; start\nit", "it is off, so start\nit", "it is slow", "it is off; start it"]);
});
