/** The build removes a native library that was compiled from older sources, because it would bring old bugs back. */
import { appendFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, expect, test } from "vitest";

const checkout = mkdtempSync(join(tmpdir(), "meshwork-library-"));
afterEach(() => rmSync(checkout, { recursive: true, force: true }));

test("the library in the repository is used only as long as it comes from the current sources", async () => {
  const crate = join(checkout, "packages", "iroh-native");
  for (const path of ["scripts/lib", "packages/iroh-native/src", "packages/iroh-native/patches"])
    cpSync(path, join(checkout, path), { recursive: true });
  for (const name of ["Cargo.toml", "Cargo.lock", "build.rs"])
    cpSync(join("packages", "iroh-native", name), join(crate, name));
  const script = pathToFileURL(join(checkout, "scripts", "lib", "native-library.mjs")).href;
  const library: typeof import("../../scripts/lib/native-library.mjs") = await import(script);
  const { NATIVE_LIBRARY, PLATFORM, PREBUILT, placePrebuiltLibrary } = library;

  expect(placePrebuiltLibrary()).toBeUndefined();
  expect(existsSync(NATIVE_LIBRARY)).toBe(false);

  mkdirSync(PREBUILT);
  writeFileSync(join(PREBUILT, `${PLATFORM}.node`), "a library");
  library.writeManifest({ [PLATFORM]: { sources: library.sourcesDigest() } });
  expect(placePrebuiltLibrary()).toBeUndefined();
  expect(existsSync(NATIVE_LIBRARY)).toBe(true);

  library.placeLibrary(NATIVE_LIBRARY, library.sourcesDigest(), "another-system");
  const { name, diff } = library.readPatches()[0]!;
  writeFileSync(join(crate, "patches", name), `Another header\n\n${diff}`);
  expect(placePrebuiltLibrary()).toBeUndefined();
  expect(existsSync(library.libraryOf("another-system"))).toBe(true);

  appendFileSync(join(crate, "patches", name), "+changed\n");
  expect(placePrebuiltLibrary()).toContain("npm run native");
  expect(existsSync(library.libraryOf("another-system"))).toBe(false);
  writeFileSync(join(crate, "patches", name), diff);
  expect(placePrebuiltLibrary()).toBeUndefined();

  appendFileSync(join(crate, "src", "lib.rs"), "// changed\n");
  for (let build = 0; build < 2; build++) expect(placePrebuiltLibrary()).toContain("npm run native");
  expect(existsSync(NATIVE_LIBRARY)).toBe(false);
});
