/**
 * Writes the objects of an archive into a data directory, as the log files of one topic.
 *
 * The files are written to a hidden folder, which is renamed to the topic's folder at the end. A node therefore never
 * opens a partly restored topic. If the command is killed, the next restore removes the hidden folder. During the
 * restore, the data directory is locked against nodes and other restores.
 *
 * Each `mesh archive restore` owns one `RestoredTopic`, which holds at most `MAX_PASSES` passes in memory.
 */
import { appendFile, rename, rm, rmdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { MeshError } from "@meshwork/base";
import type { RestoredObject } from "@meshwork/events";
import { boundPlaceOf, makeDirectory, NodeDisk, PRIVATE_FOLDER, syncName } from "@meshwork/log";
import { takeLock } from "@meshwork/node/parts";
import { entriesOf, isInUse } from "../control/node-directories.js";
import { undecided } from "../terminal/failure.js";

/** The maximum number of writers' passes that a node loads from its file `.passes`, which has one pass per line. */
const MAX_PASSES = 32_768;

export class RestoredTopic {
  /** The folder of the topic. */
  readonly path: string;
  readonly #dataDir: string;
  readonly #unfinished: string;
  readonly #bound: string;
  readonly #passes = new Set<string>();
  #fileNumber = 0;
  /**
   * The data directory's lock. Taking the lock creates the directory, so the lock is taken only when the archive's
   * first object arrives. A restore that fails because of a wrong name or an unreachable bucket then leaves no
   * directory behind.
   */
  #lock: { release(): void } | undefined;

  /** Throws MESH_E_USAGE if a node runs in the data directory, or if the directory already has files of this topic. */
  constructor(dataDir: string, key: string) {
    this.#dataDir = dataDir;
    this.path = join(dataDir, "topics", key);
    this.#unfinished = join(dirname(this.path), ".restoring");
    const { folder, name } = boundPlaceOf(key);
    this.#bound = join(dataDir, folder, name);
    if (isInUse(dataDir)) throw undecided(`another process uses ${dataDir}`, "stop its node, or name a new directory");
    if (entriesOf(this.path).length > 0)
      throw undecided(
        `${this.path} already has files, and this command replaces none`,
        "name a new directory, or move that folder away",
      );
  }

  add({ followsGap, file, passes }: RestoredObject): Promise<void> {
    return this.#onDisk(async () => {
      if (this.#lock === undefined) {
        makeDirectory(this.#dataDir, PRIVATE_FOLDER);
        this.#lock = takeLock(this.#dataDir);
        await rm(this.#unfinished, { recursive: true, force: true });
      }
      // Log files are numbered consecutively. If the archive has a gap before this object, skip one number. The node
      // that later opens these files then assumes that a file was lost, and asks other nodes for the missing events.
      this.#fileNumber += followsGap ? 2 : 1;
      await (
        await new NodeDisk(this.#unfinished).create(`${String(this.#fileNumber).padStart(10, "0")}.log`, file)
      ).close();
      for (const line of passes) this.#passes.add(line);
      if (this.#passes.size >= MAX_PASSES) await this.#storePasses();
    });
  }

  /**
   * Moves the restored files from their temporary folder to the topic's folder. Resolves with false if no archive
   * object was restored.
   */
  async finish(): Promise<boolean> {
    if (this.#lock === undefined) return false;
    await this.#onDisk(async () => {
      // Store the writers' passes before the events, because a node of a closed mesh accepts events only if it has
      // their writer's pass.
      await this.#storePasses();
      // If the topic's folder exists and is empty, remove it first, because Windows cannot rename onto an existing
      // folder. If the folder has files, ignore the error of `rmdir`, because `rename` then fails too.
      await rmdir(this.path).catch(() => {});
      // The bound of an earlier log would make the node report the events as lost that the archive does not have.
      await rm(this.#bound, { force: true });
      await rename(this.#unfinished, this.path);
      syncName(this.path);
    });
    return true;
  }

  /** Removes the files of an unfinished restore, and releases the data directory's lock. */
  async close(): Promise<void> {
    if (this.#lock === undefined) return;
    await rm(this.#unfinished, { recursive: true, force: true }).catch(() => {});
    this.#lock.release();
  }

  /**
   * Appends the writers' passes from the archive to the file `.passes`, which may also hold the passes of other topics'
   * writers. The appended text starts with a newline, because a crash may have cut off the file's last line.
   */
  async #storePasses(): Promise<void> {
    if (this.#passes.size === 0) return;
    await appendFile(join(dirname(this.path), ".passes"), `\n${[...this.#passes].join("\n")}\n`, {
      mode: 0o600,
      flush: true,
    });
    this.#passes.clear();
  }

  async #onDisk(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (cause) {
      throw new MeshError("MESH_E_DATA_DIR", `${this.#dataDir}: ${(cause as Error).message}`, { cause });
    }
  }
}
