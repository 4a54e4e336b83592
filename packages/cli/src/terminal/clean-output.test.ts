import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { cleanWarnings } from "./clean-output.js";

test("nothing outside this directory prints by itself, or makes its own colours", () => {
  const root = join(import.meta.dirname, "..");
  const bypass = /process\.std(out|err)\b|\bconsole\.(log|info|warn|error|debug)\(|import (?!type)[^;]*"picocolors"/;
  const sources = readdirSync(root, { recursive: true, encoding: "utf8" }).filter(
    (path) => path.endsWith(".ts") && !path.endsWith(".test.ts") && !path.startsWith("terminal"),
  );
  const codeOf = (path: string) => readFileSync(join(root, path), "utf8").replace(/^\s*(\*|\/[/*]).*$/gm, "");
  expect(sources.length).toBeGreaterThan(100);
  expect(sources.filter((path) => bypass.test(codeOf(path)))).toEqual([]);
});

test("Node.js gets a warning only after it is cleaned", () => {
  const listeners = process.listeners("warning");
  onTestFinished(() => {
    process.removeAllListeners("warning");
    for (const listener of listeners) process.on("warning", listener);
  });
  const seen: unknown[] = [];
  process
    .removeAllListeners("warning")
    .on("warning", (warning) => seen.push(warning.message, Reflect.get(warning, "detail")));
  cleanWarnings();
  process.emit("warning", Object.assign(new Error("a\nb\u009b"), { detail: "\u001b[2J\n    at c" }));
  expect(seen).toEqual(["a\\nb�", "�[2J\n    at c"]);
});
