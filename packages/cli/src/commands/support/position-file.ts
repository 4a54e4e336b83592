/**
 * The half of `mesh read --position-file` that runs in the user's process, because only that process knows what has
 * reached standard output. The node may also lack the right to write the file.
 *
 * 1. The file never covers an event whose line has not left this process. After a failure, events repeat.
 * 2. The file is replaced as a whole, so a crash leaves the old or the new position.
 * 3. One command at a time uses a file. It holds a lock in the directory `FILE.lock`.
 */
import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, realpathSync, rmdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { attempt, MeshError } from "@meshwork/base";
import { userPath } from "@meshwork/base/system";
import { checkedLine, parseCheckedLine } from "@meshwork/events";
import { replaceFile } from "@meshwork/log";
import { takeLock } from "@meshwork/node/parts";
import { usage } from "../../terminal/failure.js";
import type { Io } from "../../terminal/io.js";
import { printable } from "../../terminal/plain-text.js";
import type { Checkpoint, Resume } from "./printed-progress.js";

/**
 * If the reader of a pipe ends, it may not have read this much of the output. A pipe holds 64 KiB, a local socket about
 * 200 KiB, and the reader has a buffer of its own.
 */
const UNREAD_CHARS = 512 << 10;

interface Printed {
  readonly checkpoint: Checkpoint | undefined;
  /** The length of the output up to the checkpoint. */
  readonly chars: number;
}

/** Runs the command line `args` through `run`, and keeps the file up to date. Resolves with the exit code. */
export async function withPositionFile(
  name: string,
  args: readonly string[],
  io: Io,
  run: (args: readonly string[], io: Io) => Promise<number>,
): Promise<number> {
  if (name.trim() === "") throw usage("--position-file needs the name of a file");
  const warn = (line: string) => io.err(printable(line));
  const file = new PositionFile(name, io.cwd);
  try {
    const resume: Resume = { file: name, word: randomBytes(16).toString("hex"), saved: file.read(warn) };
    const failed = new AbortController();
    let chars = 0;
    let saving = Promise.resolve();
    /** Two earlier checkpoints. The older one is the start, or lies at least `UNREAD_CHARS` before the newer one. */
    let [older, newer]: [Printed, Printed] = [
      { checkpoint: resume.saved, chars },
      { checkpoint: resume.saved, chars },
    ];
    const isDelivered = async () => (await io.delivered?.()) ?? true;
    const save = async (printed: Printed): Promise<void> => {
      // The starting point of a new file covers no output, so it is stored whatever happens to the output.
      if (older.checkpoint === undefined) [older, newer] = [printed, printed];
      else if (failed.signal.aborted || !(await isDelivered())) return;
      file.write(printed.checkpoint!);
      if (printed.chars - newer.chars >= UNREAD_CHARS) [older, newer] = [newer, printed];
    };
    const exitCode = await run(withFlag(args, `--resume=${JSON.stringify(resume)}`), {
      ...io,
      out: (text) => {
        if (failed.signal.aborted) return;
        chars += text.length;
        io.out(text);
      },
      err: (text) => {
        if (!text.startsWith(resume.word)) return io.err(text);
        const printed = {
          checkpoint: JSON.parse(Buffer.from(text.slice(resume.word.length), "base64").toString()),
          chars,
        };
        saving = saving.then(() => save(printed)).catch((error) => failed.abort(error));
      },
      untilInterrupted: () => AbortSignal.any([io.untilInterrupted(), failed.signal]),
    });
    await saving;
    if (failed.signal.aborted) throw file.unusable(failed.signal.reason);
    if (!(await isDelivered()) && !io.goesToFile && older.checkpoint !== undefined) {
      file.write(older.checkpoint);
      warn(`the output was closed, so the next read with ${name} repeats the last events\n`);
    }
    return exitCode;
  } finally {
    file.close();
  }
}

function withFlag(args: readonly string[], flag: string): string[] {
  const end = args.includes("--") ? args.indexOf("--") : args.length;
  return [...args.slice(0, end), flag, ...args.slice(end)];
}

class PositionFile {
  readonly #name: string;
  readonly #path: string;
  readonly #lock: ReturnType<typeof takeLock>;

  /** Throws if another command uses the file, or if its directory cannot be written. */
  constructor(name: string, cwd: string) {
    const path = resolve(cwd, userPath(name));
    this.#name = name;
    this.#path = attempt(() => realpathSync(path)) ?? path;
    try {
      makeDirectory(this.#lockDirectory);
      this.#lock = takeLock(this.#lockDirectory);
    } catch (error) {
      if (!(error instanceof MeshError)) throw this.unusable(error);
      throw this.unusable(error.detail, "wait until the other `mesh read` has ended, or give each its own file");
    }
  }

  get #lockDirectory(): string {
    return `${this.#path}.lock`;
  }

  /** Returns undefined for a new file. An empty file, as from `mktemp`, counts as new. */
  read(warn: (line: string) => void): Checkpoint | undefined {
    let text: string;
    try {
      text = readFileSync(this.#path, "utf8").trim();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
      throw this.unusable(error);
    }
    if (text === "") return void warn(`${this.#name} is empty, so this read begins anew\n`);
    const saved = attempt(() => parseCheckedLine<Checkpoint>(text));
    if (typeof saved?.topic === "string" && saved.after !== undefined) return saved;
    const hint = "restore it, or delete it to begin anew; --after or --since then chooses the start";
    throw this.unusable("it is damaged, or is not a position file", hint);
  }

  write(checkpoint: Checkpoint): void {
    try {
      if (!this.#lock.isHeld()) throw new Error(`its lock in ${this.#lockDirectory} is gone`);
      replaceFile(this.#path, checkedLine(checkpoint), { isDurable: true });
    } catch (error) {
      throw this.unusable(error, "check the directory and its disk; the next read repeats some events");
    }
  }

  unusable(why: unknown, hint = "check that the directory exists, and that you may write there"): MeshError {
    if (why instanceof MeshError) return why;
    const detail = `${this.#name}: ${why instanceof Error ? why.message : why}`;
    return new MeshError("MESH_E_OUTPUT", detail, { summary: "the position file cannot be used", hint });
  }

  /** Leaves no lock behind. The directory stays if another command has taken the lock meanwhile. */
  close(): void {
    attempt(() => {
      this.#lock.release();
      rmSync(join(this.#lockDirectory, "lock.spare"), { force: true });
      rmdirSync(this.#lockDirectory);
    });
  }
}

function makeDirectory(path: string): void {
  try {
    mkdirSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
}
