/** Finds the damaged small files of a data directory for `mesh check`, without changing a file. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { COPY_SUFFIX, decodeChecked, kindOfPath, STORED_KINDS, type StoredKindRow } from "@meshwork/log";
import { entriesOf } from "../control/node-directories.js";

export interface DamagedSmallFile {
  /** The file's path below the data directory. */
  readonly path: string;
  readonly why: string;
  /** Whether the node repairs the file from its second copy, or the copy from the file, when it next reads it. */
  readonly hasIntactTwin: boolean;
}

/** `folders` are the paths of the realms' and topics' folders below the data directory. */
export function checkSmallFiles(dataDir: string, folders: readonly string[]): DamagedSmallFile[] {
  const paths = ["", "invitations", "kafka", ...folders].flatMap((folder) =>
    entriesOf(join(dataDir, folder)).map(({ name }) => (folder === "" ? name : `${folder}/${name}`)),
  );
  const originals = paths.map((path) => (path.endsWith(COPY_SUFFIX) ? path.slice(0, -COPY_SUFFIX.length) : path));
  return [...new Set(originals)].sort().flatMap((path) => {
    const kind = kindOfPath(path);
    const row = kind && STORED_KINDS[kind];
    const isChecked = row?.hasCopy || path.endsWith(".json");
    // The node builds a cache again by itself, and loses nothing by that.
    if (row?.place !== "data" || !isChecked || row.recovery === "cache" || row.recovery === "runtime") return [];
    const copy = row.hasCopy && existsSync(join(dataDir, path + COPY_SUFFIX)) ? path + COPY_SUFFIX : undefined;
    const ofCopy = copy && faultOf(join(dataDir, copy), {});
    const ofFile = faultOf(join(dataDir, path), row, copy && !ofCopy ? join(dataDir, copy) : undefined);
    return [
      ...(ofFile ? [{ path, why: ofFile, hasIntactTwin: copy !== undefined && !ofCopy }] : []),
      ...(ofCopy ? [{ path: copy!, why: ofCopy, hasIntactTwin: !ofFile }] : []),
    ];
  });
}

/** Says what is wrong with a file. A bare file has no checksum, so it is compared with its intact copy. */
function faultOf(path: string, row: Partial<StoredKindRow>, intactCopy?: string): string | undefined {
  try {
    const text = readFileSync(path, "utf8");
    if (!row.isBare) return void decodeChecked(text);
    const copied = intactCopy && (decodeChecked(readFileSync(intactCopy, "utf8")).content as { text?: string }).text;
    return copied === undefined || copied === text ? undefined : "it differs from its second copy";
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") return (error as Error).message;
    return intactCopy === undefined || row.mayBeDeleted ? undefined : "it is missing";
  }
}
