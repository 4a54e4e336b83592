/** Tests `mesh table` in a node whose keeper has stopped. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bootNode, type NodeOptions } from "@meshwork/node";
import { expect, onTestFinished, test } from "vitest";
import { mesh } from "../testing/command.js";

test("mesh table answers offline from an empty copy", async () => {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-table-"));
  const common = { mesh: "shop", bind: "127.0.0.1:0", sharedProcess: true };
  const start = (type: string, more: NodeOptions) =>
    bootNode({ ...common, type, dataDir: join(directory, type), ...more }, { env: {} });
  const office = await start("office", { keep: ["blocked"] });
  const till = await start("till", { seeds: [office.seed] });
  onTestFinished(async () => {
    await Promise.all([office, till].map((node) => node.close({ drainMs: 0 })));
    rmSync(directory, { recursive: true });
  });
  await (await till.table("blocked")).close();
  await office.close({ drainMs: 0 });
  await expect.poll(() => till.directory.size, { timeout: 30_000 }).toBe(1);
  const answer = await mesh(["table", "blocked", "--json"], {}, till);
  expect(answer).toEqual({ exitCode: 0, out: "{}\n", err: expect.stringContaining("may lack the changes since") });
}, 120_000);
