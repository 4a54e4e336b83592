import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { readPatches } from "../../scripts/lib/native-library.mjs";
import { withOriginalSources } from "../../scripts/lib/patched-crates.mjs";

test.each(readPatches())("$name says what it changes, what it gains, and when it can go", ({ header }) => {
  expect(header).toMatch(/^.+\n\nChange: .+\n\nGain: .+\n\nDrop it when: .+\n\n$/s);
});

test("the audit sees a source for every crate except the library itself", () => {
  const lock = withOriginalSources(readFileSync("packages/iroh-native/Cargo.lock", "utf8"));
  expect(lock.match(/(?<=^name = ").+(?="\nversion = .+\n(?!source = ))/gm)).toEqual(["meshwork-iroh-native"]);
});
