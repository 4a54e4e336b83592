/**
 * A node refuses a peer by closing the connection with a reason. This module converts such reasons into the errors that
 * callers get.
 */
import { MeshError } from "@meshwork/base";
import { isRefusalCode, REFUSAL_CODE, type Refusal } from "@meshwork/protocol";
import type { LinkCloseReason } from "../link/link.js";
import { CloseCode } from "../types.js";

/** The reason for which the peer refused this node. Undefined if the connection ended for another reason. */
export function refusalOf({ by, code, reason }: LinkCloseReason): Refusal | undefined {
  if (by !== "peer" || code !== CloseCode.notAdmitted) return undefined;
  return reason in REFUSAL_CODE ? (reason as Refusal) : "no-pass";
}

/** Returns the error for a peer that has refused this node. */
export function refusedBy(peerId: string, why: Refusal): MeshError {
  return new MeshError(REFUSAL_CODE[why], `${peerId} refused this node (${why})`);
}

/** Returns the error for a peer that this node has refused. */
export function refusedPeer(peerId: string, why: Refusal): MeshError {
  if (why === "other-authority") return new MeshError("MESH_E_OTHER_AUTHORITY", `${peerId} trusts that authority`);
  return new MeshError("MESH_E_REFUSED", `${peerId} does not belong to a mesh of this node (${why})`);
}

/** Whether the error means that this node refused a peer, or that a peer refused this node. */
export function isRefusal(error: unknown): error is MeshError {
  return error instanceof MeshError && (isRefusalCode(error.code) || error.code === "MESH_E_REFUSED");
}
