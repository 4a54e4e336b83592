/**
 * Hashes and verifies the entries of a backup while they are written or read.
 *
 * Each command owns one instance, which holds one line for each entry.
 */
import { createHash } from "node:crypto";
import { decodeChecked, type FileCopy, kindOfPath, LogChecks, STORED_KINDS } from "@meshwork/log";
import { ABOUT_ENTRY, type About, DATA, type ListLine, relativeToRoot, SETTINGS } from "./format.js";

export interface Summary extends About {
  readonly files: number;
  readonly bytes: number;
  readonly logs: number;
  readonly events: number;
  /** What was wrong with the node's files when the backup was made. */
  readonly damage: readonly string[];
}

const MAX_SMALL_BYTES = 16 * 1024 * 1024;

/** Whether the entry is one of meshwork's small JSON files. Damage to a cache does not matter. */
function hasChecksum({ path, size }: FileCopy): boolean {
  const kind = kindOfPath(path.startsWith(DATA) ? path.slice(DATA.length) : path.slice(SETTINGS.length));
  if (kind === undefined || kind === "inbox-file" || size > MAX_SMALL_BYTES) return false;
  const isJson =
    /\.(json|copy)$/.test(path) ||
    STORED_KINDS[kind].isNumbered ||
    kind === "archive-state" ||
    kind.startsWith("authority");
  return isJson && STORED_KINDS[kind].recovery !== "cache";
}

export class Contents {
  readonly list: ListLine[] = [];
  readonly #logChecks = new LogChecks();
  readonly #consoleChecks = new LogChecks();
  readonly #onBytes: (bytes: number) => void;
  readonly #damage: string[] = [];
  #bytes = 0;

  /** `onBytes` receives the number of bytes that have passed so far. */
  constructor(onBytes: (bytes: number) => void = () => {}) {
    this.#onBytes = onBytes;
  }

  /** Yields the entry's content unchanged, and then adds the entry to `list`. */
  async *pass(entry: FileCopy): AsyncGenerator<Uint8Array> {
    const hash = createHash("sha256");
    const small: Uint8Array[] | undefined = hasChecksum(entry) ? [] : undefined;
    for await (const chunk of this.#checksOf(entry.path).pass(entry)) {
      hash.update(chunk);
      small?.push(chunk);
      this.#bytes += chunk.length;
      this.#onBytes(this.#bytes);
      yield chunk;
    }
    this.list.push({ path: entry.path, size: entry.size, sha256: hash.digest("hex") });
    try {
      if (small !== undefined) decodeChecked(Buffer.concat(small).toString());
    } catch (error) {
      this.#damage.push(`${entry.path}: ${(error as Error).message}`);
    }
  }

  /** The events of a console's own node are verified, but do not count as events of the saved node. */
  #checksOf(path: string): LogChecks {
    return path.startsWith(DATA) ? this.#logChecks : this.#consoleChecks;
  }

  /** `list` is the backup's complete list. */
  async summary(about: About, list: readonly ListLine[]): Promise<Summary> {
    const { sizes, withdrawn } = resolveList(list);
    for (const path of withdrawn) this.#checksOf(path).withdraw(path);
    sizes.delete(ABOUT_ENTRY);
    const { logs, events, damage } = await this.#logChecks.report();
    const problems = list.flatMap((line) => ("problem" in line ? line.problem : []));
    const all = [...new Set([...problems, ...this.#damage, ...damage, ...(await this.#consoleChecks.report()).damage])];
    const bytes = [...sizes.values()].reduce((sum, size) => sum + size, 0);
    const consolePrefix = `${SETTINGS}${relativeToRoot(about.consoleDir ?? "/")}/`;
    const shown = all.map((text) =>
      text.replace(consolePrefix, `${about.consoleDir}/`).replace(/^data\/|^settings/, ""),
    );
    return { ...about, files: sizes.size, bytes, logs, events, damage: shown };
  }
}

/** Returns the sizes of the files that belong to the backup, and the paths of the entries that do not. */
export function resolveList(list: readonly ListLine[]): { sizes: Map<string, number>; withdrawn: string[] } {
  const sizes = new Map<string, number>();
  const withdrawn = new Set<string>();
  for (const line of list) {
    if ("path" in line) {
      sizes.set(line.path, line.size);
      withdrawn.delete(line.path);
    } else if ("withdrawn" in line && sizes.delete(line.withdrawn)) withdrawn.add(line.withdrawn);
  }
  return { sizes, withdrawn: [...withdrawn] };
}
