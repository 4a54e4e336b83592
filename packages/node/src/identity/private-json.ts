/**
 * Reads the JSON files of identities and authorities. Each file's format is described in the module that writes the
 * file.
 */
import { MeshError, type MeshErrorCode } from "@meshwork/protocol";
import { readTextFile } from "../values/text-file.js";

/**
 * Returns undefined if the file does not exist. Throws if the file is unreadable or invalid, because a node must not
 * treat a damaged file as missing. The default error code is MESH_E_AUTHORITY.
 */
export function readPrivateJson<T>(
  path: string,
  read: (json: Record<string, unknown>) => T,
  unreadable: MeshErrorCode = "MESH_E_AUTHORITY",
  damaged: MeshErrorCode = "MESH_E_AUTHORITY",
): T | undefined {
  let text: string;
  try {
    text = readTextFile(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw new MeshError(unreadable, `${path}: ${(error as Error).message}`, { cause: error });
  }
  try {
    if (text.trim() === "") throw new Error("the file is empty");
    const json: unknown = JSON.parse(text);
    if (typeof json !== "object" || json === null) throw new Error("it is not an object");
    const { version } = json as { version?: unknown };
    if (version !== 1) throw new Error(`its format is ${JSON.stringify(version)}, and this program reads format 1`);
    return read(json as Record<string, unknown>);
  } catch (error) {
    const why = error instanceof SyntaxError ? "it is not JSON" : (error as Error).message;
    throw new MeshError(damaged, `${path}: ${why}`, { cause: error });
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
