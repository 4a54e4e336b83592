/**
 * Tests `mesh node` with a settings file, and with the flags that it remembers from its last start
 * (docs/how-to/node-file.md).
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { startNode } from "meshwork";
import { expect, test } from "vitest";
import { freePort } from "../kit/free-port.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { mesh } from "../kit/mesh-command.mjs";
import { runningCommand } from "../kit/running-command.mjs";
import { eventually } from "../kit/wait.mjs";

const MESH = `file${process.pid}`;

test("a file configures the same node from any directory", async () => {
  const [home, elsewhere] = [temporaryDirectory(), temporaryDirectory()];
  const http = `127.0.0.1:${await freePort()}`;
  const lines = [`MESH_ID=${MESH}`, "MESH_NODE_TYPE=office", "MESH_KEEP=sales=30d", `MESH_HTTP=${http}`];
  writeFileSync(join(home, "mesh.env"), [...lines, "MESH_TAGS=floor=2", "MESH_LABEL=Berlin, till 2"].join("\n"));
  const first = await runningCommand(["node"], { cwd: home });
  expect((await fetch(`http://${http}/openapi.json`)).headers.get("content-type")).toContain("json");
  const other = await startNode({ mesh: MESH, type: "till", seeds: [first.seed], dataDir: temporaryDirectory() });
  const tags = () => other.directory.entries({ type: "office" })[0]?.record.tags;
  await eventually("the office is known", () => tags() !== undefined);
  expect(tags()).toEqual({ floor: "2", label: "Berlin, till 2" });
  await other.close();
  expect((await mesh(["node", "--check"], {}, home)).stdout).toMatch(new RegExp(`${MESH}\\.office\n`));
  await first.stop();

  const second = await runningCommand(["node", "--config", join(home, "mesh.env")], { cwd: elsewhere });
  expect([second.name, existsSync(join(elsewhere, ".mesh"))]).toEqual([first.name, false]);
  await second.stop();
});

test("a start without flags takes those of the last start, and another start warns of what it drops", async () => {
  const cwd = temporaryDirectory();
  const http = `127.0.0.1:${await freePort()}`;
  const names = ["--mesh", MESH, "--type", "office"];
  const serve = ["--serve", `price=http://${http}/price?key=hunter2`];
  const first = await runningCommand(["node", ...names, "--keep", "sales", "--http", http, ...serve], { cwd });
  expect((await mesh(["append", "sales", "--data", "tea"], {}, cwd)).code).toBe(0);
  await first.stop();
  const file = join(cwd, ".mesh", `${MESH}.office`, "last-start.json");
  expect(readFileSync(file, "utf8")).not.toContain("hunter2");

  const again = await runningCommand(["node"], { cwd });
  expect(again.name).toBe(first.name);
  expect(again.output()).toContain(`flags of the last start: ${names.join(" ")} --keep sales --http ${http}\n`);
  expect(again.output()).toContain("also had --serve");
  expect((await mesh(["read", "sales"], {}, cwd)).stdout).toContain("tea");
  await again.stop();

  // A failed start must not change the flags that the node remembers.
  expect((await mesh(["node", ...names, "--keep", "sales=soon"], {}, cwd)).code).toBe(1);
  const fewer = await runningCommand(["node", ...names], { cwd });
  expect(fewer.output()).toContain("warning: this node no longer keeps sales");
  expect(fewer.output()).toContain(`warning: this node no longer listens on ${http}`);
  await fewer.stop();

  for (const path of [file, `${file}.copy`]) writeFileSync(path, "{");
  const damaged = await runningCommand(["node", ...names], { cwd });
  expect(damaged.output()).toContain("the flags of the last start are lost");
  await damaged.stop();
});

test("a remembered seed whose port has changed does not keep a node from its closed mesh", async () => {
  const cwd = temporaryDirectory();
  const run = async (...args: string[]) => (await mesh(args, {}, cwd)).stdout.trim();
  await run("authority", "create", MESH, "--closed");
  const gateway = await runningCommand(["node", "--mesh", MESH, "--type", "gateway"], { cwd });
  const till = await runningCommand(
    ["node", "--ticket", await run("invite", "--type", "till"), "--seed", gateway.seed],
    {
      cwd,
    },
  );
  await Promise.all([till.stop(), gateway.stop()]);

  const again = (type: string) => runningCommand(["node", "--data-dir", `.mesh/${MESH}.${type}`], { cwd });
  const nodes = [await again("gateway"), await again("till")];
  await eventually("the till is back", async () =>
    (await run("members", "--node", `.mesh/${MESH}.gateway`)).includes(till.name),
  );
  await Promise.all(nodes.map((node) => node.stop()));
});

test("a node of an open mesh keeps its mesh and type when it starts with other flags", async () => {
  const cwd = temporaryDirectory();
  const first = await runningCommand(["node", "--mesh", MESH, "--type", "office", "--keep", "sales=30d"], { cwd });
  await first.stop();
  const labelled = await runningCommand(["node", "--label", "Main"], { cwd });
  await labelled.stop();
  expect(labelled.output()).toContain("no longer keeps sales");
  const again = await runningCommand(["node"], { cwd });
  await again.stop();
  expect(again.output()).toContain("--label Main");
  expect([labelled.name, again.name]).toEqual([first.name, first.name]);
});
