/**
 * Keeps a list of the files in the inbox, the directory that receives files from `mesh cp`. The files' total size is
 * limited to ten times the maximum size of one file, and one sender may use half of that total. So no member can fill
 * the disk or occupy the whole inbox.
 *
 * The inbox's code owns this object. The list is saved in the node's data directory, so that it survives restarts. A
 * file leaves the list when somebody moves or deletes it.
 */
import { appendFile, readFile, stat, writeFile } from "node:fs/promises";
import { MeshError } from "@meshwork/base";

export const INBOX_FILES = { perPeer: 5, total: 10 };
/** Each file counts as at least this size, because even an empty file takes space on the disk. */
const MIN_BYTES = 4_096;

interface StoredFile {
  readonly from: string;
  readonly bytes: number;
}

export class StoredFiles {
  readonly #list: string;
  readonly #maxBytes: number;
  readonly #arriving = new Set<StoredFile>();
  #stored: Promise<Map<string, StoredFile>> | undefined;

  /** `maxBytes` is the maximum size of one file. */
  constructor(list: string, maxBytes: number) {
    this.#list = list;
    this.#maxBytes = maxBytes;
  }

  /** The total size of the files that are still being received. */
  get arrivingBytes(): number {
    return bytesOf([...this.#arriving]);
  }

  /** Reserves room for an arriving file. Rejects with MESH_E_REFUSED if there is no room. */
  async begin(from: string, bytes: number) {
    this.#stored ??= this.#read();
    const stored = await this.#stored;
    const file = { from, bytes: Math.max(MIN_BYTES, bytes) };
    if (this.#refusalOf(file, stored) !== undefined) await this.#forgetMoved(stored);
    const refusal = this.#refusalOf(file, stored);
    if (refusal !== undefined) throw new MeshError("MESH_E_REFUSED", refusal);
    this.#arriving.add(file);
    return {
      /** Records that the file has arrived completely. */
      stored: async (path: string) => {
        stored.set(path, file);
        // Ignore a failure to save the list of received files. The only effect is that, after a restart, this file does
        // not count towards the inbox's size limit.
        await appendFile(this.#list, lineOf(path, file), { mode: 0o600 }).catch(() => {});
      },
      /**
       * Releases the room that was reserved in the inbox while the file was arriving. Call this whether or not the file
       * was stored.
       */
      end: () => void this.#arriving.delete(file),
    };
  }

  #refusalOf({ from, bytes }: StoredFile, stored: ReadonlyMap<string, StoredFile>): string | undefined {
    const all = [...stored.values(), ...this.#arriving];
    if (bytesOf(all) + bytes > INBOX_FILES.total * Math.max(MIN_BYTES, this.#maxBytes))
      return "the inbox is full until somebody moves its files elsewhere";
    const own = all.filter((file) => file.from === from);
    if (bytesOf(own) + bytes > INBOX_FILES.perPeer * Math.max(MIN_BYTES, this.#maxBytes))
      return "the files of this sender fill half of the inbox, until somebody moves them elsewhere";
    return undefined;
  }

  async #forgetMoved(stored: Map<string, StoredFile>): Promise<void> {
    for (const path of [...stored.keys()]) if (!(await exists(path))) stored.delete(path);
    const lines = [...stored].map(([path, file]) => lineOf(path, file));
    await writeFile(this.#list, lines.join(""), { mode: 0o600 }).catch(() => {});
  }

  async #read(): Promise<Map<string, StoredFile>> {
    const text = await readFile(this.#list, "utf8").catch(() => "");
    // Drop an unterminated last line, which a crash may have cut off.
    const lines = text.split("\n").slice(0, -1);
    return new Map(
      lines.map((line) => {
        const [from = "", bytes = "", ...path] = line.split(" ");
        return [path.join(" "), { from, bytes: Number(bytes) || MIN_BYTES }];
      }),
    );
  }
}

const bytesOf = (files: readonly StoredFile[]): number => files.reduce((sum, { bytes }) => sum + bytes, 0);
const lineOf = (path: string, { from, bytes }: StoredFile): string => `${from} ${bytes} ${path}\n`;

async function exists(path: string): Promise<boolean> {
  try {
    await stat(path);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ENOENT";
  }
}
