/**
 * Decides which error messages nodes of other meshes may see. A message can name files, addresses and figures of this
 * mesh, so guests normally get only the code.
 *
 * A program's deliberate refusals (MESH_E_REFUSED and MESH_E_OVERLOADED) reach all callers with their message.
 */
import { isReservedOperation } from "@meshwork/protocol";

/**
 * The text that a guest receives instead of an error message that it may not see. Nodes of earlier versions require
 * every error to have a message.
 */
export const NOT_TOLD = "only nodes of its own mesh learn why";

export function tellsGuests(operation: string, code: unknown): boolean {
  // A guest may see why a keeper refused it, because the message says what the link between the two meshes does not
  // offer.
  if (isReservedOperation(operation) && code === "MESH_E_NOT_ADMITTED") return true;
  return !isReservedOperation(operation) && (code === "MESH_E_REFUSED" || code === "MESH_E_OVERLOADED");
}
