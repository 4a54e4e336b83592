/**
 * Runs the same scenario with each HTTP client, directly and behind nginx, while the node is restarted with SIGTERM.
 *
 * Each program of `programs/` does five things at the same time. It prints its observations as lines `KIND TEXT`, which
 * this test checks.
 * 1. It appends numbered orders with an Idempotency-Key, and retries until the node answers. After order n, it repeats
 * order n / 2.
 * 2. It exports the topic `archive`, and retries until an export completes. The first export pauses after one line.
 * 3. It reads the orders as a named reader, and confirms each order.
 * 4. It works on the orders in a group, and pauses in job 10. It sends each confirmation only once, as
 * examples/clients/checks.py does.
 * 5. It stores a 64-bit number in a table. After the restart, it changes the number with a weak, a current and an
 * outdated ETag.
 *
 * The paused job resumes shortly after the SIGTERM. The paused export resumes only after the node's grace period
 * (`DRAIN_MS`), so the node has to abort it. After a failure, `out/http-clients` has the program's output.
 */
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { HttpNode } from "../kit/http-node.mjs";
import { eventually, sleep } from "../kit/wait.mjs";
import { CLIENTS, type Client } from "./clients.js";
import { MISSING_NGINX, startNginx } from "./nginx.js";

const LOGS = join(import.meta.dirname, "..", "..", "out", "http-clients");
/**
 * A string that tests how clients split lines. Some libraries treat U+2028, U+2029 or U+0085 as a line break. "Å"
 * contains the byte 0x85 in UTF-8, and "…" is that byte in Windows-1252.
 */
const TEXT = "a\u2028b\u2029c\u0085d Å… 🍵";
/** The client programs pause while they process the job with this number. */
const PAUSED_JOB = 10;
const DRAIN_MS = 4_000;
/**
 * After a SIGTERM, the node gives open requests `DRAIN_MS` to finish. The test's client has paused in the middle of
 * downloading a topic, and resumes this long after that deadline. The node may then still be sending its last buffered
 * bytes.
 */
const AFTER_DRAIN_MS = 300;
/** After the node has received SIGTERM, the client waits this long before it finishes its paused job. */
const REST_OF_JOB_MS = 500;
/**
 * The client pauses its download of a topic this long before the test sends SIGTERM to the node. After 2 s, the node
 * stops reading further events for a client that takes none. This pause is longer, so the node is only waiting for the
 * client when the SIGTERM arrives.
 */
const EXPORT_PAUSE_MS = 3_000;
const ORDERS_AFTER_RESTART = 10;
/**
 * The events of the topic `archive`: 24 MB of random characters. The socket buffers cannot hold that much, even with
 * gzip. If a client pauses while it downloads the topic, the node therefore cannot finish the response.
 */
const ARCHIVE = Array.from({ length: 600 }, (_, n) => `${n} ${TEXT} ${randomBytes(30_000).toString("base64")}`);
const ARCHIVE_EVENTS_PER_REQUEST = 100;
const RIGHTS = ["--append", "*", "--read", "*", "--work", "orders", "--origin", "*"];

describe.for(CLIENTS)("$name", (client) => {
  test("loses and duplicates nothing when the node restarts", async ({ skip }) => {
    if (client.missing !== undefined) skip(client.missing);
    await runScenario(client, false);
  });

  test("loses and duplicates nothing when the node restarts behind nginx", async ({ skip }) => {
    const missing = client.missing ?? MISSING_NGINX;
    if (missing !== undefined) skip(missing);
    await runScenario(client, true);
  });
});

async function runScenario(client: Client, isBehindNginx: boolean): Promise<void> {
  vi.stubEnv("MESH_DRAIN_MS", `${DRAIN_MS}`);
  const node = await HttpNode.start("--keep", "orders,archive,accounts");
  onTestFinished(() => node.kill());
  const token = await node.addClient("program", ...RIGHTS);
  await fillArchive(node, token);
  const url = isBehindNginx ? await startNginx(node.url) : node.url;
  const program = await client.start({ URL: url, TOKEN: token, TEXT });
  onTestFinished(async () => {
    await program.stop();
    writeLog(`${client.name}${isBehindNginx ? "-nginx" : ""}`, program.output);
  });
  const said = (kind: string) => linesOfKind(program.output, kind);
  const hasSeen = (kind: string, order: number) => said(kind).some((line) => line.includes(`"text":"${order} `));
  const newestOrder = () => Math.max(...said("appended").map((line) => Number.parseInt(line, 10)));

  await eventually("a job is in progress", () => hasSeen("job", PAUSED_JOB));
  await eventually("an export is in progress", () => said("exported").length > 0);
  await eventually("the table has a value", () => said("tag").length > 0);
  // Check early that the client's library does not split lines at the special characters in `TEXT`. That bug would
  // otherwise stall the reader or the group, and the test would time out without a useful message.
  expect(textOf(said("exported")[0]!) === ARCHIVE[0], "the first line of the export is a whole event").toBe(true);
  await sleep(EXPORT_PAUSE_MS);
  const stopped = node.kill("SIGTERM");
  await sleep(REST_OF_JOB_MS);
  program.proceed();
  await sleep(DRAIN_MS - REST_OF_JOB_MS + AFTER_DRAIN_MS);
  program.proceed();
  await stopped;
  await node.restart();
  program.proceed();
  const lastOrder = newestOrder() + ORDERS_AFTER_RESTART;
  await eventually("the reader has caught up", () => hasSeen("read", lastOrder));
  await eventually("the group has caught up", () => hasSeen("job", lastOrder));
  await eventually("an export has ended properly", () => said("export-ended").length > 0);
  await eventually("the table is changed", () => said("tag").length === 3);
  await program.stop();

  const stored = await storedOrders(node, token);
  const storedTexts = stored.map(({ text }) => text);
  expect.soft(storedTexts, "each order is stored once").toEqual(orders(stored.length));
  for (const line of said("appended")) {
    const [order, status, body] = line.split(" ");
    expect.soft(status, line).toBe("201");
    expect.soft(JSON.parse(body!).id, `the id of order ${order}`).toBe(stored[Number(order)]?.id);
  }

  const read = said("read").map(textOf);
  expect.soft(read, "the reader gets each order once").toEqual(orders(read.length));
  const jobs = said("job").map(textOf);
  const repeatedJobs = jobs.filter((job, at) => jobs.indexOf(job) !== at);
  expect.soft(repeatedJobs, "no job runs twice").toEqual([]);
  expect.soft(jobs, "each job runs").toEqual(expect.arrayContaining(orders(lastOrder + 1)));

  expect.soft(said("export-begun").length, "the client has noticed that its first export was cut").toBeGreaterThan(1);
  const lastBegin = program.output.findLastIndex((line) => line.startsWith("export-begun"));
  const exported = linesOfKind(program.output.slice(lastBegin), "exported");
  expect.soft(exported.length, "an export that has ended properly is complete").toBe(ARCHIVE.length);
  const firstWrong = exported.findIndex((line, at) => textOf(line) !== ARCHIVE[at]);
  expect.soft(firstWrong, "the index of the first exported event that differs").toBe(-1);

  const [first, second] = [`{"id":${2n ** 53n + 1n}}`, `{"id":${2n ** 63n - 1n}}`];
  expect.soft(said("value"), "the table keeps each digit").toEqual([first, first, second]);
  expect
    .soft(said("changed"), "a new key, and a weak, a current and an outdated tag")
    .toEqual(["204", "412", "204", "412"]);
  // nginx turns an ETag into a weak one (`W/`) when it compresses a response, so this also checks whether gzip was
  // used.
  expect.soft(said("tag")[0]!.startsWith("W/"), "the tag is weak").toBe(isBehindNginx && client.asksForGzip);
}

const orders = (count: number) => Array.from({ length: count }, (_, n) => `${n} ${TEXT}`);
const textOf = (line: string): string => JSON.parse(line).text;
const linesOfKind = (output: readonly string[], kind: string) =>
  output.filter((line) => line === kind || line.startsWith(`${kind} `)).map((line) => line.slice(kind.length + 1));

async function fillArchive(node: HttpNode, token: string): Promise<void> {
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/x-ndjson" };
  for (let from = 0; from < ARCHIVE.length; from += ARCHIVE_EVENTS_PER_REQUEST) {
    const body = ARCHIVE.slice(from, from + ARCHIVE_EVENTS_PER_REQUEST).join("\n");
    const answer = await fetch(`${node.url}/topics/archive`, { method: "POST", headers, body });
    expect(answer.status, await answer.text()).toBe(201);
  }
}

async function storedOrders(node: HttpNode, token: string): Promise<{ id: string; text: string }[]> {
  const answer = await fetch(`${node.url}/topics/orders?live=0`, { headers: { authorization: `Bearer ${token}` } });
  const lines = (await answer.text()).split("\n");
  return lines.filter((line) => line !== "").map((line) => JSON.parse(line));
}

/**
 * Writes a program's output to a file. Long lines are truncated, because they can contain the large events of the topic
 * `archive`.
 */
function writeLog(name: string, output: readonly string[]): void {
  mkdirSync(LOGS, { recursive: true });
  writeFileSync(join(LOGS, `${name}.log`), output.map((line) => `${line.slice(0, 400)}\n`).join(""));
}
