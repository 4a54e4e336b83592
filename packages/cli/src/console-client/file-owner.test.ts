import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { isOfOtherUser } from "./file-owner.js";

const NOBODY = 65_534;

function place() {
  const root = mkdtempSync(join(tmpdir(), "meshwork-owner-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, "node"));
  const path = join(root, "node", "control.sock");
  writeFileSync(path, "");
  return { root, path };
}

test("the user's own files are not of another user, and neither is what does not exist", () => {
  const { root, path } = place();
  expect(isOfOtherUser(path, root)).toBe(false);
  expect(isOfOtherUser(join(root, "none", "control.sock"), root)).toBe(false);
});

test.skipIf(process.platform === "win32")("everybody can replace a file in a directory that all may write", () => {
  const { root, path } = place();
  chmodSync(root, 0o777);
  expect(isOfOtherUser(path, root)).toBe(true);
  chmodSync(root, 0o1777);
  expect(isOfOtherUser(path, root)).toBe(false);
});

test.skipIf(process.getuid?.() !== 0)("a file of another user is found, also below a directory of another user", () => {
  for (const part of ["", "node", "node/control.sock"]) {
    const { root, path } = place();
    chownSync(join(root, part), NOBODY, NOBODY);
    expect([part, isOfOtherUser(path, root)]).toEqual([part, true]);
  }
});
