/** A row of the table of damage names one file, and asks all readers that depend on it. */
import { readdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Fault } from "./faults.js";
import type { Answers, Large } from "./shop.js";

export interface Row {
  /** The path below the recorded directory. A `*` in the file's name matches any characters. */
  readonly path: string;
  /** The large topic of the recording that the row needs. Default: `sales`. */
  readonly large?: Large | undefined;
  /** Creates the file if the recorded directory lacks it. `version` is 1 for its old version, and 2 for the current one. */
  readonly prepare?: (directory: string, version: 1 | 2) => Promise<void>;
  /** Rejects if a node or command refuses to start. */
  readonly ask: (directory: string, hasCopy: boolean) => Promise<Answers>;
  /** True if the other keeper or the mesh has no copy of the content, so a report is the best outcome. */
  readonly isOnlyCopy?: true;
  /** The faults that look exactly like a deliberate change by the operator, with the reason. They are not tried. */
  readonly deliberate?: Partial<Record<Fault, string>>;
}

/** Returns the last file that matches a row's path, or undefined. */
export function search(directory: string, path: string): string | undefined {
  const folder = join(directory, dirname(path));
  const pattern = new RegExp(`^${basename(path).replaceAll(".", "\\.").replaceAll("*", ".*")}$`);
  try {
    const name = readdirSync(folder).findLast((each) => pattern.test(each));
    return name && join(folder, name);
  } catch {
    return undefined;
  }
}

export function find(directory: string, path: string): string {
  const found = search(directory, path);
  if (found === undefined) throw new Error(`no file matches ${path}`);
  return found;
}
