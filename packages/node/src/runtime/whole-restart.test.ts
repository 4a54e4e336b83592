/** Tests a node that keeps running while all other nodes of its mesh restart. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { bootNode } from "./boot.js";

const directory = mkdtempSync(join(tmpdir(), "meshwork-restart-"));
const nodes: MeshNode[] = [];
afterAll(async () => {
  await Promise.all(nodes.map((node) => node.close()));
  rmSync(directory, { recursive: true, force: true });
});

async function start(type: string, dataDir: string, seeds: string[] = []): Promise<MeshNode> {
  const options = { mesh: "shop", type, dataDir: join(directory, dataDir), seeds, sharedProcess: true };
  const node = await bootNode({ ...options, keep: type === "office" ? ["sales"] : [] }, { env: {} });
  nodes.push(node);
  return node;
}

async function untilFree(port: number): Promise<void> {
  for (let isFree = false; !isFree; ) {
    const socket = createSocket("udp4");
    socket.bind(port, "127.0.0.1");
    isFree = await once(socket, "listening").then(
      () => true,
      () => false,
    );
    if (isFree) socket.close();
    else await pause(20);
  }
}

test("a reader finds a restarted mesh again and goes on, although its only seed is gone for good", async () => {
  const lost = await start("registry", "registry");
  const office = await start("office", "office", [lost.seed]);
  const page = await start("page", "page", [lost.seed]);
  await page.joined({ type: "office" });
  const texts: string[] = [];
  const reading = (async () => {
    for await (const event of page.read("sales")) if (texts.push(event.text()) === 2) break;
  })();
  await office.append("sales", "before");
  await expect.poll(() => texts).toEqual(["before"]);
  await Promise.all([lost.close(), office.close()]);
  // Wait until the port is free, because the QUIC library closes its socket shortly after the node has closed.
  await untilFree(Number(office.seed.split(":").at(-1)));
  const again = await start("office", "office");
  expect(again.seed).toBe(office.seed);
  await again.append("sales", "after");
  await reading;
  expect(texts).toEqual(["before", "after"]);
  await expect
    .poll(() =>
      page.directory
        .entries()
        .map(({ id }) => id)
        .sort(),
    )
    .toEqual([again.id, page.id].sort());
});
