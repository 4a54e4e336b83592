/**
 * Decides which error messages nodes of other meshes may see. A message can reveal files, addresses and statistics of
 * this mesh, so guests normally get only the error code.
 *
 * If a program's handler deliberately refuses a call (MESH_E_REFUSED or MESH_E_OVERLOADED), every caller gets the error
 * message too.
 */
import { isReservedOperation } from "@meshwork/protocol";

/**
 * The text that a guest receives instead of an error message that it may not see. Nodes of earlier versions require
 * every error to have a message.
 */
export const NOT_TOLD = "only nodes of its own mesh learn why";

export function tellsGuests(operation: string, code: unknown): boolean {
  // A guest may see why a keeper refused it. The message only says which permission is missing from the link between
  // the two meshes.
  if (isReservedOperation(operation) && code === "MESH_E_NOT_ADMITTED") return true;
  return !isReservedOperation(operation) && (code === "MESH_E_REFUSED" || code === "MESH_E_OVERLOADED");
}
