/** Checks which files a program loads when it imports meshwork. */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";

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
  const clients = (file: string) => readFileSync(file, "utf8").includes("MESH_E_OTHER_REQUEST");
  expect(files.size).toBeGreaterThan(3);
  expect([...files].filter(clients)).toEqual([]);
  const later = [...files].flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(/import\("(\.[^"]+)"\)/g)].map(([, path]) => join(dirname(file), path!)),
  );
  expect(later.some((file) => [...loadedWith(file)].some(clients))).toBe(true);
});

test.each(["index.js", "node-process.js", "cli.js", "commands.js"])("%s loads neither sinks nor pg", (name) => {
  const isOfSinks = (file: string) => /node_modules\/pg\/|\/src\/sinks?\//.test(readFileSync(file, "utf8"));
  expect([...loadedWith(join(DIST, name))].filter(isOfSinks)).toEqual([]);
  expect(readdirSync(join(DIST, "chunks")).some((file) => isOfSinks(join(DIST, "chunks", file)))).toBe(true);
});
