import { mkdirSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { cacheOf, compileCached } from "./code-cache.js";

function cachedScript(): { path: string; cache: string } {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-cache-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "start.js");
  writeFileSync(path, '"old"');
  writeFileSync(`${path}.cache`, cacheOf(path, compileCached(path, "build")));
  return { path, cache: `${path}.cache` };
}

/** V8 sets `cachedDataRejected` only if it has got a cache. */
function expectNoCache(path: string, result: string): void {
  const script = compileCached(path, path);
  expect([script.cachedDataRejected, script.runInThisContext()]).toEqual([undefined, result]);
}

test("a cache is used until its script changes, even to the same length", () => {
  const { path } = cachedScript();
  expect(compileCached(path, path).cachedDataRejected).toBe(false);
  writeFileSync(path, '"new"');
  expectNoCache(path, "new");
});

test("no damaged, missing or unreadable cache reaches V8", () => {
  const { path, cache } = cachedScript();
  const bytes = readFileSync(cache);
  for (const changed of bytes.keys()) {
    writeFileSync(
      cache,
      bytes.map((byte, at) => (at === changed ? byte ^ 1 : byte)),
    );
    expectNoCache(path, "old");
  }
  for (const length of [bytes.length - 1, 8, 3, 0]) {
    truncateSync(cache, length);
    expectNoCache(path, "old");
  }
  rmSync(cache);
  expectNoCache(path, "old");
  mkdirSync(cache);
  expectNoCache(path, "old");
});

test("the cache of another Node.js does not reach V8", () => {
  const { path } = cachedScript();
  const versions = vi.spyOn(process, "versions", "get").mockReturnValue({ ...process.versions, node: "20.0.0" });
  onTestFinished(() => versions.mockRestore());
  expectNoCache(path, "old");
});
