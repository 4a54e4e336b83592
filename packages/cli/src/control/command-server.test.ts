import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { startNode } from "@meshwork/node";
import { expect, onTestFinished, test, vi } from "vitest";
import { serveCommands } from "./command-server.js";
import { socketOf } from "./socket.js";

test("a client that sends no JSON loses its connection, and the next one gets an answer", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "meshwork-control-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  vi.stubEnv("XDG_CACHE_HOME", dataDir);
  onTestFinished(() => void vi.unstubAllEnvs());
  const node = await startNode({ mesh: "mesh1", type: "broker", dataDir });
  onTestFinished(() => node.close());
  const server = await serveCommands(node, async () => async (args, io) => {
    io.out(`ran ${args.join(" ")}`);
    return 0;
  });
  onTestFinished(() => server.close());
  const ask = async (line: string) => {
    const socket = connect(socketOf(dataDir));
    await once(socket, "connect");
    socket.write(`${line}\n`);
    return text(socket);
  };
  expect((await ask("GET / HTTP/1.1")).split("\n")).toHaveLength(2);
  expect(await ask(JSON.stringify({ args: ["members"] }))).toContain("ran members");
});
