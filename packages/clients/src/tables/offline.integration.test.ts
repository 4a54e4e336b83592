/** Tests what HTTP clients are told about tables while their node reaches no keeper. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startNode } from "@meshwork/node";
import { expect, onTestFinished, test, vi } from "vitest";
import { addClient, serveClients } from "../index.js";

test("an offline node dates its copy of a table, and answers 503 for a table that it has never had", async () => {
  const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const directory = mkdtempSync(join(tmpdir(), "meshwork-offline-"));
  const options = (type: string) => ({ mesh: "shop", type, dataDir: join(directory, type), sharedProcess: true });
  const office = await startNode({ ...options("office"), keep: ["*"] });
  await office.append("prices", 320, { key: "tea" });
  const startedAtMs = Date.now();
  const till = await startNode({ ...options("till"), seeds: [office.seed], follow: ["prices"] });
  onTestFinished(async () => {
    await Promise.all([office.close(), till.close()]);
    warnings.mockRestore();
    rmSync(directory, { recursive: true });
  });
  const headers = { authorization: `Bearer ${addClient(join(directory, "till"), "screen", { read: ["*"] })}` };
  const port = await serveClients(till, { http: "127.0.0.1:0" });
  const get = (path: string) => fetch(`http://127.0.0.1:${port}/tables/${path}`, { headers });
  const prices = await till.table("prices", { from: "disk" });
  await expect.poll(() => prices.isCurrent, { timeout: 30_000 }).toBe(true);
  expect((await get("prices/tea")).headers.has("mesh-stale-since")).toBe(false);
  await office.close();
  const offlineAtMs = Date.now();
  await expect.poll(() => prices.isCurrent, { timeout: 30_000 }).toBe(false);

  const tea = await get("prices/tea");
  expect([await tea.json(), tea.headers.get("mesh-current")]).toEqual([320, "false"]);
  const sinceMs = Date.parse(tea.headers.get("mesh-stale-since")!);
  expect([sinceMs >= startedAtMs, sinceMs <= offlineAtMs]).toEqual([true, true]);
  await till.table("opened", { from: "disk" });
  const answers = await Promise.all(["prices/cake", "stock/tea", "stock", "opened/tea", "opened"].map(get));
  expect(answers.map(({ status }) => status)).toEqual([404, 503, 503, 503, 503]);
}, 120_000);
