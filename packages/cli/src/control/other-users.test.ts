/**
 * Tests that commands ignore files that another user has put in the default search locations. The tests need root in
 * order to act as that other user.
 */
import { once } from "node:events";
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Authority, startNode } from "@meshwork/node";
import { ownMark } from "@meshwork/telemetry/process";
import { expect, onTestFinished, test, vi } from "vitest";
import { nodesNear } from "../authority/local-nodes.js";
import { fakeConsole, mesh } from "../testing/command.js";
import { socketOf } from "./socket.js";

const NOBODY = 65_534;

function sharedDirectory(): string {
  const shared = mkdtempSync(join(tmpdir(), "meshwork-shared-"));
  chmodSync(shared, 0o1777);
  onTestFinished(() => rmSync(shared, { recursive: true }));
  return shared;
}

test.skipIf(process.getuid?.() !== 0)("a socket that another user has put below ./.mesh gets nothing", async () => {
  const cwd = sharedDirectory();
  const directory = join(cwd, ".mesh", "x");
  mkdirSync(directory, { recursive: true });
  let calls = 0;
  const server = createServer((socket) => {
    calls += 1;
    socket.on("error", () => {});
    socket.end(`${JSON.stringify({ name: "m.x.aaaaaa", mesh: "m", observes: [], dataDir: "x", version: "1" })}\n`);
  });
  onTestFinished(() => void server.close());
  await once(server.listen(socketOf(directory)), "listening");
  for (const path of [join(cwd, ".mesh"), directory, socketOf(directory)]) chownSync(path, NOBODY, NOBODY);
  await mesh(["members"], { cwd });
  expect(calls).toBe(0);
  // A node that the user names explicitly is trusted.
  await mesh(["members", "--node", directory], { cwd });
  expect(calls).toBe(1);
});

test.skipIf(process.getuid?.() !== 0)(
  "nodes of another user below ./.mesh lead no command into their mesh",
  async () => {
    const cwd = sharedDirectory();
    const authority = Authority.create(join(cwd, "m.authority"), "m", "closed").path;
    const node = await startNode({ mesh: "m", type: "broker", authority, dataDir: join(cwd, ".mesh", "x") });
    onTestFinished(() => node.close());
    const nodes = () => nodesNear(join(cwd, ".mesh"), { env: {}, cwd }).map(({ name }) => name);
    await vi.waitFor(() => expect(nodes()).toEqual([node.name]));
    chownSync(node.dataDir, NOBODY, NOBODY);
    expect(nodes()).toEqual([]);
    // The nodes in a directory that the user names explicitly are trusted.
    expect(nodesNear(join(cwd, ".mesh"), { env: {}, cwd: "/" })).toHaveLength(1);
  },
);

test.skipIf(process.getuid?.() !== 0)("a console.json of another user is used only if it is named", async () => {
  const cwd = sharedDirectory();
  const console_ = await fakeConsole({ "GET /api/nodes": { atMs: 0, nodes: [] } });
  onTestFinished(() => console_.close());
  const file = join(cwd, ".mesh", "console.json");
  mkdirSync(join(cwd, ".mesh"));
  writeFileSync(file, JSON.stringify({ url: console_.url, token: console_.token, ...ownMark() }));
  chownSync(file, NOBODY, NOBODY);
  const env = { MESH_CONSOLE_TOKEN: "secret".repeat(4) };
  await mesh(["members"], { cwd, env });
  expect(console_.requests).toEqual([]);
  await mesh(["members", "--data-dir", ".mesh"], { cwd });
  expect(console_.requests).not.toEqual([]);
});
