/** Tests `mesh client` against a running node. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startNode } from "@meshwork/node";
import { expect, onTestFinished, test } from "vitest";
import { mesh } from "../testing/command.js";

test("a client can expire, and its list says when", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "meshwork-client-"));
  const node = await startNode({ mesh: "shop", type: "desk", dataDir, sharedProcess: true });
  onTestFinished(() => node.close().then(() => rmSync(dataDir, { recursive: true })));
  const client = (line: string) => mesh(["client", ...line.split(" ")], {}, node);
  expect((await client("add till --read sales --expires 90d")).err).toContain("the access of till expires at");
  await client("allow till --read prices");
  const [{ expiresAtMs }] = JSON.parse((await client("list --json")).out);
  expect((expiresAtMs - Date.now()) / 86_400_000).toBeCloseTo(90, 1);
  await client("add till --new-token --expires 1ms");
  await client("add desk");
  await expect.poll(async () => (await client("list")).out).toMatch(/till .* \(expired\).*\ndesk +never/);
  expect((await client("add till --new-token")).err).toContain("no longer expires");
  expect((await client("list")).out).not.toContain("expires");
  expect((await client("add other --expires 90")).exitCode).toBe(2);
});
