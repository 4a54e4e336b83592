/**
 * Finds the copies through which a service reads files that belong to root. systemd makes a copy when the service starts,
 * and deploy/meshwork-renewal@.service keeps a second copy up to date while the service runs.
 */
import { createHash } from "node:crypto";
import { accessSync, constants } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { attempt } from "../index.js";

/** The name depends on the whole path, so a setting that was changed by hand never gets the copy of the former file. */
export function copyNameOf(path: string): string {
  const name = basename(path).replace(/[^\w.-]/g, "_");
  return `${createHash("sha256").update(path).digest("hex").slice(0, 8)}-${name.slice(0, 64)}`;
}

/** Returns the up-to-date copy of a credential, or of a file that this process cannot read, if there is such a copy. */
export function renewedCopyOf(path: string): string | undefined {
  const credentials = process.env.CREDENTIALS_DIRECTORY;
  if (!credentials) return undefined;
  const isCredential = dirname(path) === resolve(credentials);
  if (!isCredential && isReadable(path)) return undefined;
  // The credentials are in /run/credentials/UNIT, and the renewed copies are in /run/meshwork-renewal/UNIT.
  const copies = join(credentials, "../../meshwork-renewal", basename(credentials));
  const copy = join(copies, isCredential ? basename(path) : copyNameOf(path));
  return isReadable(copy) ? copy : undefined;
}

/** Returns the path of systemd's copy if only that copy is readable, and otherwise `path`. */
export function readablePath(path: string, { CREDENTIALS_DIRECTORY }: Readonly<NodeJS.ProcessEnv>): string {
  if (!CREDENTIALS_DIRECTORY || isReadable(path)) return path;
  const copy = join(CREDENTIALS_DIRECTORY, copyNameOf(path));
  return isReadable(copy) ? copy : path;
}

const isReadable = (path: string): boolean => attempt(() => accessSync(path, constants.R_OK) ?? true) ?? false;
