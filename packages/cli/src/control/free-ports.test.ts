import { createSocket } from "node:dgram";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startNode } from "./start-node.js";

test("a start that finds its port taken leaves no identity behind", async () => {
  const root = mkdtempSync(join(tmpdir(), "meshwork-ports-"));
  const server = createServer().listen({ host: "127.0.0.1", port: 0 });
  const socket = createSocket("udp4").bind({ address: "127.0.0.1", port: 0 });
  onTestFinished(() => {
    server.close();
    socket.close();
    rmSync(root, { recursive: true });
  });
  await Promise.all([once(server, "listening"), once(socket, "listening")]);
  const tcp = `127.0.0.1:${server.address().port}`;
  const udp = `127.0.0.1:${socket.address().port}`;
  for (const option of [{ mqtt: tcp }, { http: tcp }, { relay: tcp }, { bind: udp }]) {
    const dataDir = join(root, Object.keys(option)[0]!);
    await expect(startNode({ mesh: "home", type: "hub", dataDir, ...option })).rejects.toMatchObject({
      code: "MESH_E_PORT_TAKEN",
    });
    expect(existsSync(dataDir)).toBe(false);
  }
});
