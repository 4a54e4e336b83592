/**
 * Reads the small files of nodes and authorities. Each file's format is described in the module that writes the file.
 */

import { MeshError, type MeshErrorCode } from "@meshwork/base";
import { DamagedFile, type ParseContent, type SmallFile } from "@meshwork/log";

export interface ReadOptions {
  /** The code of the error for a damaged file. Default: MESH_E_DATA_DIR. */
  readonly damaged?: MeshErrorCode;
  /** The code of the error for any other failure. Default: MESH_E_DATA_DIR. */
  readonly unreadable?: MeshErrorCode;
  /** Whether the file belongs to another process, so that this process must not repair it. */
  readonly peeks?: boolean;
}

/** Reads a file of format 1 as `SmallFile.read` does, and converts every failure into a `MeshError`. */
export function readPrivateJson<T>(file: SmallFile, parse: ParseContent<T>, options: ReadOptions = {}): T | undefined {
  const { damaged = "MESH_E_DATA_DIR", unreadable = "MESH_E_DATA_DIR", peeks = false } = options;
  const parseFormat1: ParseContent<T> = (json) => {
    if (json.version === 1) return parse(json);
    throw new Error(`its format is ${JSON.stringify(json.version)}, and this version of meshwork reads format 1`);
  };
  try {
    return peeks ? file.peek(parseFormat1) : file.read(parseFormat1);
  } catch (cause) {
    if (cause instanceof DamagedFile) throw new MeshError(damaged, cause.detail, { cause, hint: cause.hint });
    throw new MeshError(unreadable, `${file.path}: ${(cause as Error).message}`, { cause });
  }
}

/** Returns a field that must be a hex string of the given length. */
export function hexField(json: Record<string, unknown>, name: string, digits: number): string {
  const value = json[name];
  if (typeof value === "string" && value.length === digits && /^[0-9a-f]+$/.test(value)) return value;
  throw new Error(`${name} is not ${digits} hex digits`);
}

export function bytesField(json: Record<string, unknown>, name: string): Uint8Array | undefined {
  const value = json[name];
  if (value === undefined) return undefined;
  if (typeof value !== "string") throw new Error(`${name} is not text`);
  return Uint8Array.from(Buffer.from(value, "base64"));
}

export function listField(json: Record<string, unknown>, name: string): string[] {
  const value = json[name] ?? [];
  if (Array.isArray(value) && value.every((item) => typeof item === "string")) return value;
  throw new Error(`${name} is not a list of texts`);
}
