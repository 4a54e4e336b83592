/** Checks which files a program loads when it imports meshwork. */
import { isAscii } from "node:buffer";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { MESH_BIN } from "../kit/mesh-command.mjs";

const ROOT = join(import.meta.dirname, "..", "..");
const DIST = "packages/meshwork/dist";
/** For each file of the bundle, esbuild lists its sources and its imports. */
const { outputs } = JSON.parse(readFileSync(join(ROOT, "out/build/bundle.meta.json"), "utf8"));

const sourcesOf = (files: Iterable<string>): string[] =>
  [...files].flatMap((file) =>
    Object.entries<{ bytesInOutput: number }>(outputs[file]?.inputs ?? {}).flatMap(([path, { bytesInOutput }]) =>
      bytesInOutput > 0 ? path : [],
    ),
  );

const importsOf = (file: string, how: string): string[] =>
  outputs[file].imports.flatMap(({ path, kind }) => (kind === how && path in outputs ? path : []));

/** Returns the file and all files that it imports statically, directly or indirectly. */
function loadedWith(file: string, found = new Set<string>()): ReadonlySet<string> {
  if (found.has(file)) return found;
  found.add(file);
  for (const path of importsOf(file, "import-statement")) loadedWith(path, found);
  return found;
}

test.each(["index.js", "node-process.js"])("%s loads the code for HTTP clients only when it is asked for", (name) => {
  const files = loadedWith(`${DIST}/${name}`);
  const clients = (file: string) => readFileSync(join(ROOT, file), "utf8").includes("MESH_E_NO_SUCH_KEY");
  expect(files.size).toBeGreaterThan(3);
  expect([...files].filter(clients)).toEqual([]);
  const later = [...files].flatMap((file) => importsOf(file, "dynamic-import"));
  expect(later.some((file) => [...loadedWith(file)].some(clients))).toBe(true);
});

test.each(["index.js", "node-process.js", "cli.js", "commands.js"])("%s loads neither sinks nor pg", (name) => {
  const isOfSinks = (path: string) =>
    /node_modules\/pg\/|\/src\/sinks?\/|packages\/postgres\/|hyparquet|@nats-io/.test(path);
  expect(sourcesOf(loadedWith(`${DIST}/${name}`)).filter(isOfSinks)).toEqual([]);
  expect(sourcesOf(Object.keys(outputs)).some(isOfSinks)).toBe(true);
});

test("the large files of a node are ASCII, which V8 stores with one byte for each character", () => {
  const large = [...loadedWith(`${DIST}/node-process.js`)].filter((file) => outputs[file].bytes > 100_000);
  expect(large.length).toBeGreaterThan(0);
  expect(large.filter((file) => !isAscii(readFileSync(join(ROOT, file))))).toEqual([]);
});

test("`mesh node` loads nothing of the packages that launch, harm or simulate clusters", () => {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-bundle-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  // V8's coverage names every file that the process has loaded, also on demand.
  const loadedBy = (...args: string[]) => {
    const coverage = mkdtempSync(join(directory, "coverage-"));
    execFileSync(process.execPath, [MESH_BIN, ...args], {
      cwd: directory,
      env: { NODE_V8_COVERAGE: coverage },
      stdio: "pipe",
    });
    const { result } = JSON.parse(readFileSync(join(coverage, readdirSync(coverage)[0]!), "utf8"));
    const files: URL[] = result.flatMap(({ url }: { url: string }) => (url.startsWith("file:") ? new URL(url) : []));
    // A script has the name of its module, and `start.js` holds many modules.
    const modules = files.map((file) => relative(ROOT, fileURLToPath(file)).replace("/scripts/", "/chunks/"));
    const started = readFileSync(join(ROOT, DIST, "scripts/start.js"), "utf8").match(/chunks\/[\w-]+\.js(?=":)/g) ?? [];
    const sources = sourcesOf([...modules, ...started.map((name) => `${DIST}/${name}`)]);
    return [...new Set(sources.flatMap((path) => /^packages\/(\w+)\//.exec(path)?.[1] ?? []))];
  };
  const ofNode = loadedBy("node", "--mesh", "shop", "--type", "till", "--http", "0", "--mqtt", "0", "--check");
  expect(ofNode).toEqual(expect.arrayContaining(["cli", "node", "clients", "mqtt"]));
  expect(ofNode.filter((name) => /chaos|simulator|supervisor|testbed/.test(name))).toEqual([]);
  expect(loadedBy("chaos", "--help")).toContain("chaos");
});
