/**
 * A guest may call only what its link offers. This file builds and recognises the refusal of any other call. The
 * handler does not run, and the guest receives MESH_E_NOT_ADMITTED.
 */
import type { MeshErrorCode } from "@meshwork/base";
import { OUTCOME_ERRORS, type ReplyFrame } from "@meshwork/protocol";

const CODE = "MESH_E_NOT_ADMITTED";

/**
 * Builds the reply to a guest that calls an operation which this mesh does not offer to the guest's mesh. A program's
 * handler cannot produce this reply: if a handler throws MESH_E_NOT_ADMITTED, the caller receives
 * MESH_E_HANDLER_FAILED.
 */
export function notOffered(message: string) {
  return { outcome: "refused", message, errorCode: CODE, notStarted: true } as const;
}

/** The error for a reply that is not `ok`. */
export function codeOfReply(
  outcome: Exclude<ReplyFrame["outcome"], "ok">,
  errorCode: string | undefined,
): MeshErrorCode {
  return outcome === "refused" && errorCode === CODE ? CODE : OUTCOME_ERRORS[outcome];
}
