/** Tests that the command and the library refuse the versions of Node.js on which they would fail or damage text. */
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";

const BIN = join(import.meta.dirname, "../../packages/meshwork/bin/mesh.js");
const LIBRARY = new URL("../../packages/meshwork/dist/index.js", import.meta.url);

function runAs(version: string, ...args: string[]) {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions,"node",{value:"${version}"})`;
  return spawnSync(process.execPath, ["--import", pretend, ...args], { encoding: "utf8" });
}

test.each(["21.7.3", "22.2.0", "22.7.0"])("the command refuses Node.js %s", (version) => {
  expect(runAs(version, BIN, "--version")).toMatchObject({ status: 1, stderr: expect.stringContaining(version) });
});

test.each(["22.3.0", "22.8.0"])("the command accepts Node.js %s", (version) => {
  expect(runAs(version, BIN, "--version").status).toBe(0);
});

test("the library refuses Node.js 22.7.0 before it stores anything", () => {
  const dataDir = temporaryDirectory();
  const program = `
    const { startNode } = await import("${LIBRARY}");
    await startNode(${JSON.stringify({ mesh: "shop", type: "till", dataDir })})
      .then((node) => node.close(), (error) => console.log(error.code));`;
  expect(runAs("22.7.0", "--input-type=module", "-e", program).stdout).toBe("MESH_E_NODEJS_VERSION\n");
  expect(readdirSync(dataDir)).toEqual([]);
});
