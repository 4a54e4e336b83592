/**
 * Finds Chromium's executable. If `MESH_CHROMIUM` is set, only that path is tried. Otherwise the standard installation
 * directories and `PATH` are searched.
 */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

const NAMES = ["chromium", "chromium-browser", "google-chrome-stable", "google-chrome"];
const PLACES = [
  "/usr/bin",
  "/usr/local/bin",
  "/snap/bin",
  "/Applications/Chromium.app/Contents/MacOS",
  "/Applications/Google Chrome.app/Contents/MacOS",
];
const MAC_NAMES = ["Chromium", "Google Chrome"];
/** The headless build of Chromium, which opens a page with a third of the CPU time. */
const HEADLESS = "chromium-headless-shell";

/**
 * Returns the path of Chromium, or undefined if it is not found. With `isHeadless`, Chromium's headless build is
 * preferred.
 */
export function findChromium({ env = process.env, isHeadless = false } = {}) {
  if (env.MESH_CHROMIUM) return existsSync(env.MESH_CHROMIUM) ? env.MESH_CHROMIUM : undefined;
  const directories = [...PLACES, ...(env.PATH ?? "").split(delimiter).filter((path) => path !== "")];
  return [...(isHeadless ? [HEADLESS] : []), ...NAMES, ...MAC_NAMES]
    .flatMap((name) => directories.map((path) => join(path, name)))
    .find((path) => existsSync(path));
}
