/**
 * Tests a node under the permission model of Node.js. The node must run with access only to native addons, its
 * program's files and its data directory.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";

const ROOT = realpathSync(join(import.meta.dirname, "..", ".."));
const LIBRARY = join(ROOT, "packages/meshwork/dist/index.js");
const FLAGS = ["--permission", "--experimental-permission"];

const PROGRAM = `
import { startNode } from ${JSON.stringify(pathToFileURL(LIBRARY).href)};
const start = (type, seeds) => startNode({ mesh: "walled", type, dataDir: "data/" + type, seeds, sharedProcess: true });
const a = await start("a", []);
const b = await start("b", [a.seed]);
await b.joined({ type: "a" });
const profile = await b.profileOf(a.name, { durationMs: 100 }).catch(({ code }) => code);
await Promise.all([a.close(), b.close()]);
const again = await start("a", []);
await again.close();
console.log(JSON.stringify({ kept: again.id === a.id, profile }));
`;

test("nodes join each other, keep their identity and refuse profiles", () => {
  const directory = realpathSync(temporaryDirectory());
  mkdirSync(join(directory, "data"));
  writeFileSync(join(directory, "program.mjs"), PROGRAM);
  const rights = [
    FLAGS.find((flag) => process.allowedNodeEnvironmentFlags.has(flag)) ?? "",
    "--allow-addons",
    ...[ROOT, directory].map((path) => `--allow-fs-read=${path}/*`),
    `--allow-fs-write=${directory}/data/*`,
  ];
  const answer = execFileSync(process.execPath, [...rights, "program.mjs"], {
    cwd: directory,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, MESH_TELEMETRY_URL: "", OTEL_SDK_DISABLED: "true" },
  });
  expect(JSON.parse(answer)).toEqual({ kept: true, profile: "MESH_E_REFUSED" });
});
