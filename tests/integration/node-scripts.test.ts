/** Tests the scripts, the code cache and the flags of V8 with which an installed `mesh node` runs. */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { runningCommand } from "../kit/running-command.mjs";
import { machineIn } from "../kit/shop.mjs";

const ROOT = join(import.meta.dirname, "../..");
const DIST = "packages/meshwork/dist";
const CONTENTS = ["package.json", "packages/meshwork/bin", DIST, "packages/iroh-native/dist"];
const SPY = `
  const [fs, v8, vm] = ["fs", "v8", "vm"].map((name) => require(name));
  const [{ setFlagsFromString }, { runInThisContext }] = [v8, vm.Script.prototype];
  fs.writeFileSync("seen", "");
  v8.setFlagsFromString = (flag) => (fs.appendFileSync("seen", flag), setFlagsFromString(flag));
  vm.Script.prototype.runInThisContext = function (options) {
    if (this.cachedDataRejected === false) fs.appendFileSync("seen", "cached");
    return runInThisContext.call(this, options);
  };`;

function install() {
  const [installed, cwd] = [temporaryDirectory(), temporaryDirectory()];
  for (const path of CONTENTS) cpSync(join(ROOT, path), join(installed, path), { recursive: true });
  writeFileSync(join(cwd, "spy.cjs"), SPY);
  writeFileSync(join(cwd, "mesh.env"), "MESH_ID=shop\nMESH_NODE_TYPE=till\nMESH_BIND_ADDR=127.0.0.1:0\n");
  const { env, run } = machineIn(cwd);
  const start = async (flags = "", ...args: string[]) => {
    const bin = join(installed, "packages/meshwork/bin/mesh.js");
    const node = await runningCommand(["node", ...args], {
      cwd,
      bin,
      env: { ...env, NODE_OPTIONS: `-r ./spy.cjs ${flags}` },
    });
    onTestFinished(() => node.stop());
    return node;
  };
  return { run, start, dist: join(installed, DIST), seen: () => readFileSync(join(cwd, "seen"), "utf8") };
}

test("a node starts from the cache, and saves memory only until it is told to keep a topic", async () => {
  const { run, start, seen } = install();
  await (await start()).stop();
  expect(seen()).toMatch(/cached.*--no-opt/);
  await run("config", "set", "MESH_KEEP=sales");
  await (await start()).stop();
  expect(seen()).not.toContain("--no-opt");
});

test("a node with other flags of V8 or without a cache starts silently, and writes no cache", async () => {
  const { start, seen, dist } = install();
  const cache = join(dist, "scripts/start.js.cache");
  for (const flags of ["--disallow-code-generation-from-strings", ""]) {
    const node = await start(flags);
    await node.stop();
    expect(`${seen()}${node.output()}`).not.toMatch(/cache|warn/i);
    expect(existsSync(cache)).toBe(flags !== "");
    rmSync(cache, { force: true });
  }
});

test("parts and commands use the node's own code, until an upgrade brings other commands", async () => {
  const { run, start, dist } = install();
  // Without the bundle's modules, no second copy can be loaded.
  const loader = readFileSync(join(dist, "script-loader.js"), "utf8");
  for (const name of readdirSync(join(dist, "chunks"))) if (!loader.includes(name)) rmSync(join(dist, "chunks", name));
  await start("", "--keep", "sales", ...["--http", "--mqtt", "--kafka"].flatMap((flag) => [flag, "127.0.0.1:0"]));
  await run("append", "sales", "--data", "tea");
  const commands = join(dist, "commands.js");
  utimesSync(commands, 1, 1);
  expect(await run("read", "sales", "--last", "1")).toContain("tea");
  writeFileSync(commands, 'export const runCommand = async (args, io) => (io.out("upgraded"), 0);');
  expect(await run("read", "sales", "--last", "1")).toContain("upgraded");
});

test("each script exports the same names and types of values as its module", () => {
  const program = `
    const loader = new (await import("./script-loader.js")).ScriptLoader();
    const shapeOf = (exports = {}) => Object.keys(exports).sort().map((name) => name + typeof exports[name]).join();
    const start = fs.readFileSync("scripts/start.js", "utf8");
    const names = fs.readdirSync("chunks").filter((name) => fs.existsSync("scripts/" + name) || start.includes(name));
    const shapes = names.map((name) => shapeOf(loader.load("chunks/" + name)));
    const modules = await Promise.all(names.map((name) => import("./chunks/" + name)));
    console.log(JSON.stringify([shapes, modules.map(shapeOf)]));`;
  const args = ["--input-type=module", "-e", `import fs from "node:fs";${program}`];
  const [scripts, modules] = JSON.parse(
    execFileSync(process.execPath, args, { cwd: join(ROOT, DIST), encoding: "utf8" }),
  );
  expect(scripts.length).toBeGreaterThan(100);
  expect(scripts).toEqual(modules);
});

test("no source exports a variable that can change, because scripts copy their imports", () => {
  const { inputs } = JSON.parse(readFileSync(join(ROOT, "out/build/bundle.meta.json"), "utf8"));
  const sources = Object.keys(inputs).filter((path) => path.startsWith("packages/"));
  expect(sources.filter((path) => /^export (let|var) /m.test(readFileSync(join(ROOT, path), "utf8")))).toEqual([]);
});
