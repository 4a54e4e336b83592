/** Tests the client without a node, on virtual time. tests/browser/client.test.ts tests it at real nodes. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { type Client, connect, fileStore, type Schema } from "meshwork/client";
import { beforeEach, expect, test, vi } from "vitest";
import { checksumOf } from "./journal.js";

/** Takes as many milliseconds as the number says. */
const slowNumber: Schema = {
  "~standard": {
    validate: (value) =>
      typeof value === "number"
        ? new Promise((resolve) => setTimeout(resolve, value, { value }))
        : { issues: [{ message: "no number", path: [{ key: "cents" }] }] },
  },
};
const anything: Schema = { "~standard": { validate: (value) => ({ value }) } };
let path: string;
let shop: Client;
/** The requests to `/watch`. Their answers, like all others, stay silent until the test writes to them. */
let streams: { body: unknown; write(...lines: object[]): void }[];

beforeEach(() => {
  const folder = mkdtempSync(join(tmpdir(), "client-"));
  [path, streams] = [join(folder, "outbox"), []];
  vi.useFakeTimers();
  vi.stubGlobal("fetch", async (url: string, { signal, body }: { signal: AbortSignal; body: string }) => {
    signal.throwIfAborted();
    const start = (stream: ReadableStreamDefaultController) => {
      signal.onabort = () => stream.error(signal.reason);
      const write = (...lines: object[]) =>
        stream.enqueue(Buffer.from(lines.map((line) => `${JSON.stringify({ watch: 0, ...line })}\n`).join("")));
      if (url === "/watch") streams.push({ body: JSON.parse(body), write });
    };
    return new Response(new ReadableStream({ start }));
  });
  shop = connect({ url: "", token: "", store: fileStore(path), topics: { numbers: slowNumber, sales: anything } });
  return async () => {
    await Promise.all([shop.close(), vi.advanceTimersByTimeAsync(3_001)]);
    const timers = vi.getTimerCount();
    vi.useRealTimers().unstubAllGlobals();
    rmSync(folder, { recursive: true });
    expect(timers, "timers after close").toBe(0);
  };
});

test("the built client imports nothing, and has less than 10 kB after gzip", () => {
  const code = readFileSync(join(import.meta.dirname, "../../dist/client.js"), "utf8");
  expect(code).not.toMatch(/\b(import|require|randomUUID|locks)\b/);
  expect(gzipSync(code).length).toBeLessThan(10_000);
});

test.each([
  ["SCHEMA", "cents: no number", () => shop.append("numbers", Number.NaN)],
  ["SCHEMA", "JSON", () => shop.append("sales", undefined)],
  ["SCHEMA", "BigInt", () => shop.append("sales", 1n)],
  ["BAD_ARGUMENT", "toString", () => shop.append("toString", 1)],
  ["BAD_ARGUMENT", "an id", () => shop.append("sales", 1, { id: "" })],
  ["BODY_TOO_LARGE", "bytes", () => shop.append("sales", "é".repeat(500_000))],
])("append throws %s (%s), and stores nothing", async (code, words, append) => {
  await expect(append()).rejects.toMatchObject({ code: `MESH_E_${code}`, message: expect.stringContaining(words) });
  expect(await shop.status()).toMatchObject({ waiting: 0 });
});

test("sales are stored in the order of the calls, and a double tap once", async () => {
  const appends = [30, 10, 10, 20].map((value) => shop.append("numbers", value, { id: `${value}` }));
  await Promise.all([...appends, vi.advanceTimersByTimeAsync(30)]);
  expect((await fileStore(path).list("waiting", 0, 9)).map(({ id }) => id)).toEqual(["30", "10", "20"]);
});

test("a device holds 20,000 events", async () => {
  const records = Array.from({ length: 19_999 }, (_, ref) => JSON.stringify({ add: { ref, shelf: "delivered" } }));
  writeFileSync(path, records.map((json) => `${checksumOf(json)} ${json}\n`).join(""));
  await shop.append("sales", 1, { id: "last" });
  await expect(shop.append("sales", 2)).rejects.toMatchObject({ code: "MESH_E_DEVICE_FULL" });
  await shop.append("sales", 1, { id: "last" });
  expect(await shop.status()).toMatchObject({ waiting: 1, delivered: 19_999 });
  await vi.advanceTimersByTimeAsync(12_000);
  expect((await shop.status()).problem).toContain("holds 20000 events that no keeper has");
});

test("a table that was one watcher too many opens when there is room", async () => {
  const [stop] = Array.from({ length: 64 }, () => shop.follow("sales", 0, () => {}));
  await expect(shop.table("sales")).rejects.toThrow("at most 64");
  stop!();
  const [table] = await Promise.all([shop.table("sales"), vi.advanceTimersByTimeAsync(5_000)]);
  expect(table.isCurrent).toBe(false);
});

test("a silent stream is opened again, and repeats no event of a broken batch", async () => {
  const shown: unknown[] = [];
  const event = (id: string, position?: string) => ({ event: { id, text: id }, position });
  shop.follow("sales", 0, (value) => shown.push(value));
  await vi.advanceTimersByTimeAsync(1);
  streams[0]!.write(event("1", "p"), event("2"));
  await vi.advanceTimersByTimeAsync(34_000);
  expect(streams).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(3_000);
  expect(streams[1]!.body).toMatchObject({ watch: [{ after: "p" }] });
  streams[1]!.write(event("3", "q"), event("2", "r"));
  await vi.advanceTimersByTimeAsync(1);
  expect(shown).toEqual([1, 2, 3]);
});

test("a table never shows half of an update", async () => {
  const opening = shop.table("sales");
  await vi.advanceTimersByTimeAsync(1);
  streams[0]!.write({ set: [["tea", 1]], position: "p", current: true }, { reset: true, set: [["cake", 2]] });
  await vi.advanceTimersByTimeAsync(37_000);
  expect(await opening).toEqual({ values: new Map([["tea", 1]]), isCurrent: false });
  streams[1]!.write({ position: "p", current: true });
  await vi.advanceTimersByTimeAsync(1);
  expect(await opening).toEqual({ values: new Map([["tea", 1]]), isCurrent: true });
});
