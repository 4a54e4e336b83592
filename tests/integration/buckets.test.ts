/** Tests both kinds of bucket: a directory with real files, and S3 with a scripted server on loopback. */

import { existsSync, mkdirSync, renameSync, utimesSync, writeFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { Socket } from "node:net";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { SecretFile } from "@meshwork/base/system";
import { openBucket } from "@meshwork/node/parts";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { parseS3Address } from "../../packages/buckets/dist/s3-address.js";
import { S3Bucket } from "../../packages/buckets/dist/s3-bucket.js";
import { acceptBucket } from "../kit/bucket-acceptance.js";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { pageXml, S3Server } from "../kit/s3-server.mjs";

const { signal } = new AbortController();
const BODY = Buffer.from("body");
let server: S3Server;
let keyFile: string;

beforeEach(async () => {
  server = await new S3Server().start();
  server.pageSize = 3;
  keyFile = join(temporaryDirectory(), "bucket.key");
  writeFileSync(keyFile, "first:invented");
  return () => server.stop();
});

function s3(times = {}, path = "/events"): S3Bucket {
  const bucket = new S3Bucket({
    address: parseS3Address(server.origin + path),
    keyFile: new SecretFile("the key file", keyFile),
    backOffMs: 1,
    ...times,
  });
  onTestFinished(() => bucket.close());
  return bucket;
}
const answer =
  (status: number, body: string, headers = {}) =>
  (response: ServerResponse) =>
    response.writeHead(status, headers).end(body);
const refusal = (status: number, code: string, more = "") =>
  answer(status, `<Error><Code>${code}</Code>${more}</Error>`);
const page = (names: string[], token?: string) =>
  answer(
    200,
    pageXml(
      names.map((name) => ({ name: `f/${name}` })),
      token,
    ),
  );

acceptBucket("a directory", () => openBucket({ url: temporaryDirectory() }), 20);
acceptBucket("S3 with the bucket in the path", () => s3({}, "/events/my folder"), 10);
acceptBucket("S3 with the bucket in the host", () => s3({}, "/prod?style=host"), 10);

test("a bucket counts its connections, and also the requests that wait for one", async () => {
  const bucket = s3();
  expect(bucket.sizes()).toEqual({ bucketConnections: 0, bucketRequests: 0 });
  const held: ServerResponse[] = [];
  const allBusy = new Promise<void>((resolve) => {
    server.script = Array(16).fill((response: ServerResponse) => held.push(response) === 16 && resolve());
  });
  const reads = Promise.all(Array.from({ length: 20 }, () => bucket.get("f", "a", signal)));
  await allBusy;
  expect(bucket.sizes()).toEqual({ bucketConnections: 16, bucketRequests: 20 });
  for (const response of held) response.end(BODY);
  await reads;
  bucket.close();
  await expect.poll(() => bucket.sizes()).toEqual({ bucketConnections: 0, bucketRequests: 0 });
});

test("a missing or unmounted directory is not an empty bucket, also after a restart", async () => {
  const [url, dataDir] = [join(temporaryDirectory(), "disk"), temporaryDirectory()];
  const first = openBucket({ url }, dataDir);
  await expect(first.list("f", "", signal)).rejects.toThrow("does not exist");
  mkdirSync(url);
  await first.put("f", "a", BODY, signal);
  await expect(first.put("..", "a", BODY, signal)).rejects.toThrow("not a valid path");
  renameSync(url, `${url}-away`);
  mkdirSync(url);
  for (const bucket of [first, openBucket({ url }, dataDir)]) {
    await expect(bucket.list("f", "", signal)).rejects.toThrow("held an archive");
    await expect(bucket.get("f", "a", signal)).rejects.toThrow("held an archive");
    await expect(bucket.put("f", "b", BODY, signal)).rejects.toThrow("held an archive");
  }
  renameSync(`${url}-away`, url);
  expect(await first.get("f", "a", signal)).toEqual(BODY);
});

test("an upload deletes old temporary files, but not those of a running keeper", async () => {
  const url = temporaryDirectory();
  const files = [join(url, ".upload-old"), join(url, ".upload-new")];
  for (const file of files) writeFileSync(file, "");
  utimesSync(files[0]!, 1, 1);
  await openBucket({ url }).put("f", "a", BODY, signal);
  expect(files.map(existsSync)).toEqual([false, true]);
});

test("a listing goes on after empty pages, broken XML and a page without a token", async () => {
  server.script = [
    page(["", "a"], "1+/="),
    page([], "2"),
    answer(200, "<ListBucketResult>"),
    page(["b"], ""),
    page([]),
  ];
  expect((await s3().list("f", "", signal)).objects).toMatchObject([{ name: "a" }, { name: "b" }]);
  expect(server.requests[1]!.url).toContain("continuation-token=1%2B%2F%3D");
  expect(server.requests[4]!.url).toContain("start-after=f%2Fb");
});

test.each([
  ["order of their names", [page(["b", "a"])]],
  ["order of their names", [page(["b"], "1"), page(["a"])]],
  ["has not ended", [page([], "1"), page([], "1")]],
  ["more than", [answer(200, " ".repeat(9 << 20))]],
])("a listing is refused: %s", async (why, script) => {
  server.script = script;
  await expect(s3().list("f", "", signal)).rejects.toThrow(why);
});

test("SlowDown is tried five times, with growing pauses", async () => {
  server.script = Array(7).fill(refusal(503, "SlowDown"));
  const startMs = performance.now();
  await expect(s3({ backOffMs: 40 }).put("f", "a", BODY, signal)).rejects.toThrow("503 SlowDown");
  expect(performance.now() - startMs).toBeGreaterThan(280);
  expect(server.requests).toHaveLength(5);
  await s3().put("f", "a", Buffer.alloc(8 << 20), signal);
  expect(server.objects.get("f/a")?.body.length).toBe(8 << 20);
});

test.each([
  ["NoSuchBucket", refusal(404, "NoSuchBucket")],
  ["AccessDenied", refusal(403, "AccessDenied")],
  ["404 and does not come from S3", answer(404, "<html>Not found</html>")],
  ["502 and does not come from S3", answer(502, "<html><hr></html>")],
  ["the answer cannot be used", answer(200, "<html>Log in</html>", { "content-type": "text/html", etag: "1" })],
  ["connection broke", answer(200, "half", { "content-length": 8, connection: "close" })],
])("all four requests fail: %s", async (why, step) => {
  server.script = Array(20).fill(step);
  const bucket = s3();
  await expect(bucket.get("f", "a", signal)).rejects.toThrow(why);
  await expect(bucket.put("f", "a", BODY, signal)).rejects.toThrow(why);
  await expect(bucket.list("f", "", signal)).rejects.toThrow(why);
  await expect(bucket.delete("f", "a", signal)).rejects.toThrow(why);
});

test("the client learns a new key, the region and the store's time", async () => {
  const bucket = s3();
  writeFileSync(keyFile, "second:invented");
  server.script = [
    refusal(403, "InvalidAccessKeyId"),
    refusal(400, "AuthorizationHeaderMalformed", "<Region>eu-west-1</Region>"),
    refusal(403, "RequestTimeTooSkewed", "<ServerTime>2020-02-02T12:00:00Z</ServerTime>"),
  ];
  await bucket.get("f", "a", signal);
  expect(server.requests[3]!.headers.authorization).toContain("second/20200202/eu-west-1/s3");
});

test("a redirect to another server is not followed", async () => {
  const other = await new S3Server().start();
  onTestFinished(() => other.stop());
  server.script = [answer(307, "", { location: `${other.origin}/events/f/a` })];
  await expect(s3().get("f", "a", signal)).rejects.toThrow("redirects");
  expect(other.requests).toEqual([]);
});

test("a slow answer may take longer than a silent one", async () => {
  server.script = [
    async (response) => {
      for (let count = 0; count < 50; count++) response.write(await sleep(50, "x"));
      response.end();
    },
    (response) => response.write("x"),
  ];
  expect(await s3({ stallMs: 2_000 }).get("f", "a", signal)).toHaveLength(50);
  await expect(s3({ stallMs: 50 }).get("f", "a", signal)).rejects.toThrow("was silent");
});

test("close ends the running request and the connections", async () => {
  const bucket = s3();
  await bucket.get("f", "a", signal);
  server.script = [() => bucket.close()];
  await expect(bucket.get("f", "a", signal)).rejects.toThrow("aborted");
  await expect.poll(() => server.requests.every(({ socket }) => socket?.destroyed !== false)).toBe(true);
});

test("a passing failure behind Cloudflare is tried again", async () => {
  server.script = [520, 522, 524].map((status) => answer(status, "<html></html>"));
  expect(await s3().get("f", "a", signal)).toBeUndefined();
});

test("the client learns a new key although a broken connection hides the refusal", async () => {
  const bucket = s3();
  writeFileSync(keyFile, "second:invented");
  server.script = [(response) => response.destroy()];
  await bucket.put("f", "a", BODY, signal);
  expect(server.requests[1]!.headers.authorization).toContain("second/");
});

test("https to a port without TLS names the cause", async () => {
  const bucket = openBucket({ url: `${server.origin.replace("http", "https")}/events`, keyFile });
  await expect(bucket.get("f", "a", signal)).rejects.toThrow("TLS handshake");
});

test("a bucket with versions is reported once for uploads and once for deletions", async () => {
  const warnings: string[] = [];
  const warned = vi.spyOn(process, "emitWarning").mockImplementation((text) => void warnings.push(String(text)));
  onTestFinished(() => warned.mockRestore());
  const bucket = s3();
  const stored = (version: string) => answer(200, "", { etag: '"1"', "x-amz-version-id": version });
  const hidden = answer(204, "", { "x-amz-delete-marker": "true" });
  server.script = [stored("null"), answer(204, ""), stored("v1"), hidden, stored("v2"), hidden];
  for (const expected of [0, 2, 2]) {
    await bucket.put("f", "a", BODY, signal);
    await bucket.delete("f", "a", signal);
    expect(warnings).toEqual(Array(expected).fill(expect.stringContaining("noncurrent versions")));
  }
});

test("connections to a store get time for a slow handshake", async () => {
  const connect = vi.spyOn(Socket.prototype, "connect");
  onTestFinished(() => connect.mockRestore());
  await s3().put("f", "a", BODY, signal);
  expect(connect.mock.calls.flat(2)[0]).toMatchObject({ autoSelectFamilyAttemptTimeout: 4_000 });
});

test("a refusal says why a replaced key has not taken effect", async () => {
  const bucket = s3();
  server.script = [refusal(403, "InvalidAccessKeyId"), refusal(403, "InvalidAccessKeyId")];
  vi.stubEnv("CREDENTIALS_DIRECTORY", dirname(keyFile));
  onTestFinished(() => void vi.unstubAllEnvs());
  const hintOf = () => bucket.get("f", "a", signal).catch(({ hint }) => hint);
  expect(await hintOf()).toContain("restart the service");
  writeFileSync(keyFile, "");
  expect(await hintOf()).toMatch(/earlier key.*no access key id/);
});
