/** What the authority's file and the files beside it have in common. */
import { basename } from "node:path";
import { MeshError } from "@meshwork/protocol";
import { writePrivateFile } from "../identity/write-private-file.js";

export const AUTHORITY_SUFFIX = ".authority";

/** Returns `mesh1.links` for `mesh1.authority` and the ending `links`. */
export function pathBeside(authorityPath: string, ending: string): string {
  return `${authorityPath.replace(new RegExp(`\\${AUTHORITY_SUFFIX}$`), "")}.${ending}`;
}

/** Throws MESH_E_AUTHORITY. */
export function writeAuthorityFile(path: string, content: object): void {
  try {
    writePrivateFile(path, content);
  } catch (error) {
    throw new MeshError("MESH_E_AUTHORITY", `${basename(path)}: ${(error as Error).message}`, { cause: error });
  }
}
