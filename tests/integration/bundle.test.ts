/** Checks which files a program loads when it imports meshwork. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { MESH_BIN } from "../kit/mesh-command.mjs";

const DIST = join(import.meta.dirname, "..", "..", "packages", "meshwork", "dist");

/** Returns the file and all files that it imports statically, directly or indirectly. */
function loadedWith(file: string, found = new Set<string>()): ReadonlySet<string> {
  if (found.has(file)) return found;
  found.add(file);
  for (const [, path] of readFileSync(file, "utf8").matchAll(/^(?:import|\} from) "(\.[^"]+)"/gm))
    loadedWith(join(dirname(file), path!), found);
  return found;
}

test.each(["index.js", "node-process.js"])("%s loads the code for HTTP clients only when it is asked for", (name) => {
  const files = loadedWith(join(DIST, name));
  const clients = (file: string) => readFileSync(file, "utf8").includes("MESH_E_NO_SUCH_KEY");
  expect(files.size).toBeGreaterThan(3);
  expect([...files].filter(clients)).toEqual([]);
  const later = [...files].flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(/import\("(\.[^"]+)"\)/g)].map(([, path]) => join(dirname(file), path!)),
  );
  expect(later.some((file) => [...loadedWith(file)].some(clients))).toBe(true);
});

test.each(["index.js", "node-process.js", "cli.js", "commands.js"])("%s loads neither sinks nor pg", (name) => {
  const isOfSinks = (file: string) =>
    /node_modules\/pg\/|\/src\/sinks?\/|packages\/postgres\/|hyparquet|@nats-io/.test(readFileSync(file, "utf8"));
  expect([...loadedWith(join(DIST, name))].filter(isOfSinks)).toEqual([]);
  expect(readdirSync(join(DIST, "chunks")).some((file) => isOfSinks(join(DIST, "chunks", file)))).toBe(true);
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
    const packages = files.flatMap((file) => [...readFileSync(file, "utf8").matchAll(/^\/\/ packages\/(\w+)\//gm)]);
    return [...new Set(packages.map(([, name]) => name))];
  };
  const ofNode = loadedBy("node", "--mesh", "shop", "--type", "till", "--http", "0", "--mqtt", "0", "--check");
  expect(ofNode).toEqual(expect.arrayContaining(["cli", "node", "clients", "mqtt"]));
  expect(ofNode.filter((name) => /chaos|simulator|supervisor|testbed/.test(name!))).toEqual([]);
  expect(loadedBy("chaos", "--help")).toContain("chaos");
});
