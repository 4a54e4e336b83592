/** Finds Chromium. Uses only `MESH_CHROMIUM` if it is set, otherwise the usual places. Returns undefined if there is none. */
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

/** With `isHeadless`, a Chromium without windows is preferred. */
export function findChromium({ env = process.env, isHeadless = false } = {}) {
  if (env.MESH_CHROMIUM) return existsSync(env.MESH_CHROMIUM) ? env.MESH_CHROMIUM : undefined;
  const directories = [...PLACES, ...(env.PATH ?? "").split(delimiter).filter((path) => path !== "")];
  return [...(isHeadless ? [HEADLESS] : []), ...NAMES, ...MAC_NAMES]
    .flatMap((name) => directories.map((path) => join(path, name)))
    .find((path) => existsSync(path));
}
