/**
 * Tests the error for a missing native library. The test needs a new process, because a process tries to load the
 * library only once.
 */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";

const PROGRAM = `
  import { startNode } from "meshwork";
  await startNode({ mesh: "m", type: "a", dataDir: process.argv[1] }).then(
    (node) => node.close(),
    (error) => console.log(error.code, error.message),
  );`;

test("the error names a wrong path in MESH_IROH_BINDING", () => {
  const directory = temporaryDirectory();
  const file = join(directory, "typo.node");
  const { stdout } = spawnSync(process.execPath, ["--input-type=module", "--eval", PROGRAM, directory], {
    env: { ...process.env, MESH_IROH_BINDING: file },
    encoding: "utf8",
  });
  expect(stdout).toContain("MESH_E_PLATFORM");
  expect(stdout).toContain(`MESH_IROH_BINDING names ${file}, which does not exist`);
});
