import {
  chmodSync,
  chownSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { replaceFile } from "./whole-files.js";

const NOBODY = 65_534;

function temporaryDirectory(): string {
  const path = mkdtempSync(join(tmpdir(), "meshwork-private-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

test("a symbolic link stays, and its target changes", () => {
  const directory = temporaryDirectory();
  const [target, link] = [join(directory, "target"), join(directory, "link")];
  writeFileSync(target, "old");
  symlinkSync("target", link);
  replaceFile(link, "new", { isDurable: true });
  expect(lstatSync(link).isSymbolicLink()).toBe(true);
  expect(readFileSync(target, "utf8")).toBe("new");
});

// The write runs as a user who owns the file but not its directory, and so cannot replace the file by renaming. This
// simulates a bind-mounted file in a container.
test.skipIf(process.getuid?.() !== 0)("a file that cannot be replaced is overwritten", () => {
  const directory = temporaryDirectory();
  const path = join(directory, "mounted");
  writeFileSync(path, "a longer text than the new one");
  const before = lstatSync(path).ino;
  chmodSync(directory, 0o755);
  chownSync(path, NOBODY, NOBODY);
  process.seteuid!(NOBODY);
  try {
    replaceFile(path, "new", { isDurable: true });
  } finally {
    process.seteuid!(0);
  }
  expect(readFileSync(path, "utf8")).toBe("new");
  expect(lstatSync(path).ino).toBe(before);
  expect(readdirSync(directory)).toEqual(["mounted"]);
});
