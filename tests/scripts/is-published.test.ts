/** Replaces npm with a fake program, so that the test sends no network requests. */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { isPublished } from "../../scripts/lib/is-published.mjs";

function playNpm(script: string): void {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-npm-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "npm"), `#!/bin/sh\n${script}\n`);
  chmodSync(join(directory, "npm"), 0o755);
  vi.stubEnv("PATH", `${directory}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
}

test.skipIf(process.platform === "win32").each([
  ["a published version", `echo '"1.0.0"'`, true],
  ["another version of a known package", "true", false],
  ["an unknown package", "echo 'npm error code E404' >&2; exit 1", false],
])("a release that goes on asks npm for %s", (_, script, expected) => {
  playNpm(script);
  expect(isPublished({ name: "meshwork", version: "1.0.0" })).toBe(expected);
});

test.skipIf(process.platform === "win32")("a release stops if npm cannot be asked", () => {
  playNpm("echo 'npm error code ENOTFOUND' >&2; exit 1");
  expect(() => isPublished({ name: "meshwork", version: "1.0.0" })).toThrow("ENOTFOUND");
});
