/** Tests that no command lets data from other members forge a line of output or control the terminal. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type MeshNode, startNode } from "@meshwork/node";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { cleanWarnings } from "../terminal/clean-output.js";
import { mesh } from "../testing/command.js";

const HARMFUL = "harm\u001b[8m\u009b2m\u0007\u202E\u2028\t\r\nforged";
const CONTROL = /[^\P{Cc}\n]|[\u2028\u202E]/u;

let dataDir: string;
let node: MeshNode;

beforeAll(async () => {
  // The worker below fails on purpose, which causes a process warning with the text `HARMFUL`. Sanitise such warnings
  // before they reach the terminal.
  cleanWarnings();
  dataDir = mkdtempSync(join(tmpdir(), "meshwork-foreign-"));
  node = await startNode({ mesh: "shop", type: "office", dataDir, keep: ["sales", "prices"], sharedProcess: true });
  await node.append("sales", HARMFUL, { key: HARMFUL });
  const prices = await node.table("prices");
  await prices.set(HARMFUL, HARMFUL);
  await prices.close();
  await node.work("sales", { group: "checks", retries: 0 }, () => Promise.reject(new Error(HARMFUL)));
  const hasFailed = async () => (await run(["topics", "sales", "--failed", "checks"])).includes("harm");
  await vi.waitUntil(hasFailed, { timeout: 30_000, interval: 200 });
}, 60_000);

afterAll(async () => {
  await node.close();
  rmSync(dataDir, { recursive: true });
});

async function run(args: readonly string[]): Promise<string> {
  const publisher = setInterval(() => args[0] === "subscribe" && void node.publish("news", HARMFUL), 100);
  const { out, err } = await mesh(args, {}, node).finally(() => clearInterval(publisher));
  return out + err;
}

const stringsIn = (value: unknown): unknown[] =>
  typeof value === "object" && value !== null ? Object.values(value).flatMap(stringsIn) : [value];

test.for([
  "read sales",
  "read sales.checks.failed",
  "table prices",
  "topics sales --failed checks",
  "subscribe news --count 1",
  "topics sales --retry checks --event HARMFUL",
])("mesh %s", async (line) => {
  const args = line.split(" ").map((word) => (word === "HARMFUL" ? HARMFUL : word));
  const text = await run(args);
  expect(text).toContain("harm");
  expect(text).not.toMatch(CONTROL);
  expect(text).not.toMatch(/^forged/m);
  const json = await run([...args, "--json"]);
  expect(json).not.toMatch(CONTROL);
  expect(stringsIn(JSON.parse(json.split("\n")[0]!))).toContainEqual(expect.stringContaining(HARMFUL));
});
