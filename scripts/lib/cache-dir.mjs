/**
 * Defines the cache directory that all checkouts share. It holds builds, the tools that test suites need, and files
 * that record which suites have passed.
 */
import { homedir } from "node:os";
import { join } from "node:path";

export const CACHE_DIR = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "meshwork");
