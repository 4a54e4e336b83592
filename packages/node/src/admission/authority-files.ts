/**
 * Helper functions that name, read and write the authority's key file (`mesh1.authority`) and its companion files, such as
 * `mesh1.links`.
 */

import { MeshError } from "@meshwork/base";
import type { ParseContent, SmallFile } from "@meshwork/log";
import { readPrivateJson } from "../identity/private-json.js";

export const AUTHORITY_SUFFIX = ".authority";

/**
 * Returns the path of a file beside the authority's file. For example, the arguments `mesh1.authority` and `links`
 * yield `mesh1.links`.
 */
export function pathBeside(authorityPath: string, ending: string): string {
  return `${authorityPath.replace(new RegExp(`\\${AUTHORITY_SUFFIX}$`), "")}.${ending}`;
}

/** Returns undefined if the file does not exist, or if the mesh has to supply it again. Throws MESH_E_AUTHORITY. */
export function readAuthorityFile<T>(file: SmallFile, parse: ParseContent<T>): T | undefined {
  return readPrivateJson(file, parse, { damaged: "MESH_E_AUTHORITY", unreadable: "MESH_E_AUTHORITY" });
}

/** Writes `content` as JSON to a file that only its owner can read. Throws MESH_E_AUTHORITY. */
export function writeAuthorityFile(file: SmallFile, content: object): void {
  try {
    file.write(content);
  } catch (error) {
    throw new MeshError("MESH_E_AUTHORITY", `${file.name}: ${(error as Error).message}`, { cause: error });
  }
}

/**
 * Call this before signing the next version of a file's document. Throws MESH_E_AUTHORITY if the file was damaged and
 * the mesh has not supplied it yet, because the next version would lack everything that the file held.
 */
export function checkNotLost({ isLost, path }: SmallFile): void {
  if (!isLost) return;
  const hint = `run the command while a member is reachable, or restore the file from a backup. To begin with an empty list, delete ${path}.damaged`;
  throw new MeshError("MESH_E_AUTHORITY", `${path} was damaged, and no member has supplied it again`, { hint });
}
