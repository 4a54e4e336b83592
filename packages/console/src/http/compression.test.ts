import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type Harness, openStream, rawRequest, startHarness } from "../../test/harness.js";
import { accepts } from "./compression.js";

const PAGE = `<!doctype html>${"<p>meshwork</p>".repeat(200)}`;
let dir: string;
let harness: Harness;
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "gzip-"));
  writeFileSync(join(dir, "index.html"), PAGE);
  harness = await startHarness({ staticDir: dir });
});
afterEach(async () => {
  await harness.console.close();
  rmSync(dir, { recursive: true });
});

test.each([
  [undefined, false],
  ["gzip, deflate, br", true],
  ["br;q=1, GZIP;q=0.5", true],
  ["identity, gzip;q=0", false],
  ["gzip; q=0.0, br", false],
  ["br", false],
])("accept-encoding %s accepts gzip: %s", (header, accepted) => {
  expect(accepts({ headers: header === undefined ? {} : { "accept-encoding": header } }, "gzip")).toBe(accepted);
});

test("files and answers are compressed for clients that accept it, and complete for all others", async () => {
  for (const path of ["/", "/api/openapi.json"]) {
    const packed = await harness.call(path, { headers: { "accept-encoding": "gzip" } });
    expect([path, packed.headers.get("content-encoding")]).toEqual([path, "gzip"]);
    const { port } = new URL(harness.console.url);
    const plain = await rawRequest(Number(port), path, { ...harness.auth, host: `127.0.0.1:${port}` });
    expect([path, plain.headers["content-encoding"]]).toEqual([path, undefined]);
    expect(await packed.text()).toBe(plain.body);
  }
});

test("a compressed stream delivers each event at once", async () => {
  const response = await harness.call("/api/stream", { headers: { "accept-encoding": "gzip" } });
  expect(response.headers.get("content-encoding")).toBe("gzip");
  await response.body?.cancel();
  const stream = await openStream(harness);
  expect((await stream.next())?.event).toBe("snapshot");
  // A compressor may hold data back until more data follows. The stream's next event must arrive although nothing
  // follows it.
  await harness.sendSpans([]);
  expect((await stream.next())?.event).toMatch(/delta|ping/);
  stream.close();
});
