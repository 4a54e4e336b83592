/**
 * Stores the files that members send with `mesh cp`. A file appears in the directory only once it has been written
 * completely. If its name is already taken, a number is added to the new file's name.
 */
import { randomBytes } from "node:crypto";
import { constants } from "node:fs";
import { copyFile, link, mkdir, open, readdir, rm, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import type { Duplex } from "node:stream";
import { MeshError } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import { checkReserve } from "@meshwork/events";
import { NodeFolder } from "@meshwork/log";
import type { IncomingStream, MeshNode } from "@meshwork/node";
import { numbered, safeFileName } from "./file-name.js";
import { StoredFiles } from "./stored-files.js";

/**
 * The operation with which nodes receive files. The sender opens a stream with the body `{ name, bytes }`, where
 * `bytes` is the file's size, and writes the file to the stream. The receiver answers with `stored as <name>`.
 */
export const FILE_OPERATION = "file";
const MAX_SAME_NAME = 10_000;
const PARTIAL = /^\.[0-9a-f]{16}\.part$/;
const ABANDONED_MS = 86_400_000;

export function inbox(
  { mesh, dataDir }: MeshNode,
  {
    directory,
    maxBytes,
    onFile,
  }: {
    readonly directory: string;
    readonly maxBytes: number;
    /** Called with the path of each new file and the name of its sender. */
    readonly onFile: (path: string, from: string) => void;
  },
) {
  const files = new StoredFiles(join(dataDir, "inbox-files"), maxBytes);
  let cleaned: Promise<void> | undefined;
  return async (stream: Duplex, incoming: IncomingStream): Promise<void> => {
    const { from } = incoming;
    const { name, bytes } = incoming.json<{ readonly name?: unknown; readonly bytes?: unknown }>() ?? {};
    if (from.mesh !== mesh) throw refused(`only members of ${mesh} may send files`);
    if (typeof name !== "string" || !Number.isSafeInteger(bytes)) throw refused("the file has no name or size");
    const size = bytes as number;
    if (size > maxBytes) throw refused(`the file has ${size} bytes, and this node takes at most ${maxBytes}`);
    await mkdir(directory, { recursive: true, mode: 0o700 });
    cleaned ??= removeAbandoned(directory);
    await cleaned;
    const partial = join(directory, `.${randomBytes(8).toString("hex")}.part`);
    const arrival = await files.begin(from.id, size);
    try {
      await checkReserve(new NodeFolder(directory), files.arrivingBytes);
      await receive(stream, partial, size);
      const path = await publish(partial, directory, safeFileName(name));
      await arrival.stored(path);
      onFile(path, from.name ?? from.id);
      stream.end(`stored as ${basename(path)}`);
    } finally {
      await rm(partial, { force: true });
      arrival.end();
    }
  };
}

/**
 * Removes the partial files that a killed node has left. Files from the last 24 hours are kept, because another node
 * that shares the directory may still be writing them.
 */
async function removeAbandoned(directory: string): Promise<void> {
  for (const name of await readdir(directory)) {
    if (!PARTIAL.test(name)) continue;
    const path = join(directory, name);
    const { mtimeMs } = await stat(path).catch(() => ({ mtimeMs: Number.POSITIVE_INFINITY }));
    if (PROCESS_CLOCK.wallMs() - mtimeMs > ABANDONED_MS) await rm(path, { force: true });
  }
}

async function receive(stream: Duplex, path: string, size: number): Promise<void> {
  const file = await open(path, "wx", 0o600);
  try {
    let received = 0;
    for await (const chunk of stream) {
      received += (chunk as Buffer).length;
      if (received > size) break;
      await file.writeFile(chunk as Buffer);
    }
    if (received !== size) throw refused(`the file should have ${size} bytes, and ${received} arrived`);
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Gives a fully received file its final name. If that name is taken, a number is added. */
async function publish(partial: string, directory: string, name: string): Promise<string> {
  for (let number = 1; number <= MAX_SAME_NAME; number++) {
    const path = join(directory, numbered(name, number));
    try {
      await linkOrCopy(partial, path);
      return path;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
  }
  throw refused(`${MAX_SAME_NAME} files are called ${name}`);
}

/** Creates a hard link, or a copy on file systems that have no hard links. */
async function linkOrCopy(from: string, to: string): Promise<void> {
  try {
    await link(from, to);
  } catch (error) {
    if (!["EPERM", "ENOTSUP", "ENOSYS"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    await copyFile(from, to, constants.COPYFILE_EXCL);
  }
}

const refused = (why: string) => new MeshError("MESH_E_REFUSED", why);
