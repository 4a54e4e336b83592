/**
 * Helper functions that name and write the authority's key file (`mesh1.authority`) and its companion files, such as
 * `mesh1.links`.
 */
import { basename } from "node:path";
import { MeshError } from "@meshwork/protocol";
import { writePrivateFile } from "../identity/write-private-file.js";

export const AUTHORITY_SUFFIX = ".authority";

/**
 * Returns the path of a file beside the authority's file. For example, the arguments `mesh1.authority` and `links`
 * yield `mesh1.links`.
 */
export function pathBeside(authorityPath: string, ending: string): string {
  return `${authorityPath.replace(new RegExp(`\\${AUTHORITY_SUFFIX}$`), "")}.${ending}`;
}

/** Writes `content` as JSON to a file that only its owner can read. Throws MESH_E_AUTHORITY. */
export function writeAuthorityFile(path: string, content: object): void {
  try {
    writePrivateFile(path, content);
  } catch (error) {
    throw new MeshError("MESH_E_AUTHORITY", `${basename(path)}: ${(error as Error).message}`, { cause: error });
  }
}
