/**
 * The flags for the body that a command sends or stores. `--data` is the body itself, and `--file` names a file, or
 * standard input with `-`.
 */
import { createReadStream, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { usage } from "../../terminal/failure.js";
import { partsOf } from "../../terminal/input-parts.js";
import type { Io } from "../../terminal/io.js";

export interface BodyFlags {
  readonly data?: string | undefined;
  readonly file?: string | undefined;
}

export function checkBodyFlags({ data, file }: BodyFlags): void {
  if (data !== undefined && file !== undefined) throw usage("give --data or --file, not both");
}

/** Returns the body, or undefined if neither `--data` nor `--file` is given. Throws MESH_E_USAGE. */
export async function bodyOf(io: Io, { data, file }: BodyFlags): Promise<string | Uint8Array | undefined> {
  if (file === undefined) return data;
  checkBodyFlags({ data, file });
  try {
    return file === "-" ? await io.readInput() : readFileSync(resolve(io.cwd, file));
  } catch (error) {
    throw usage(`--file ${file}: ${(error as Error).message}`);
  }
}

/**
 * Yields the body from `--data` or `--file` in chunks as they arrive, until `stop` aborts. If neither flag is given, it
 * reads standard input.
 */
export async function* bodyPartsOf(
  io: Io,
  { data, file = "-" }: BodyFlags,
  stop: AbortSignal,
): AsyncGenerator<Uint8Array> {
  try {
    if (data !== undefined) yield Buffer.from(data);
    else if (file !== "-") yield* partsOf(createReadStream(resolve(io.cwd, file)), stop);
    else yield* io.readInputParts?.(stop) ?? [await io.readInput()];
  } catch (error) {
    throw usage(`--file ${file}: ${(error as Error).message}`);
  }
}
