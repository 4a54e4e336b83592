import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const root = fileURLToPath(new URL("../../..", import.meta.url));

/** The test imitates a clone that has not been built. It copies only the files that the command needs. */
test("npx --no-install mesh in a clone builds nothing, and says what to do", () => {
  const clone = mkdtempSync(join(tmpdir(), "meshwork-clone-"));
  try {
    for (const file of ["package.json", "package-lock.json", ".npmrc", "scripts", "packages/meshwork/bin"]) {
      cpSync(join(root, file), join(clone, file), { recursive: true });
    }
    for (const folder of ["packages", "examples"]) {
      for (const name of readdirSync(join(root, folder))) {
        const file = join(folder, name, "package.json");
        if (existsSync(join(root, file))) cpSync(join(root, file), join(clone, file));
      }
    }
    mkdirSync(join(clone, "node_modules"));
    const { status, stderr, stdout } = spawnSync("npx", ["--no-install", "mesh", "status"], {
      cwd: clone,
      encoding: "utf8",
      env: { PATH: process.env.PATH, HOME: clone },
    });
    expect(stderr.trimEnd().split("\n").at(-1)).toBe("meshwork is not built: run npm run build");
    expect(stdout).toBe("");
    expect(status).toBe(1);
  } finally {
    rmSync(clone, { recursive: true, force: true });
  }
});
