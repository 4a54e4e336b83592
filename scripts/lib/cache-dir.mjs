/** The cache that all checkouts share: tools for the suites, builds, and the stamps of suites that have passed. */
import { homedir } from "node:os";
import { join } from "node:path";

export const CACHE_DIR = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "meshwork");
