/** The endpoints that show who may join a mesh, invite nodes, and revoke nodes. */

import { ANY_CONFLICT, body, create, fails, get, NODE_NAME_CODES, post } from "../../schemas/endpoint-parts.js";
import { AdmissionView, Invitation, InvitationRequest, Revocation, RevocationRequest } from "../../schemas/schemas.js";

export const admission = get(
  "/api/admission",
  AdmissionView,
  "The admission rules of each mesh, and the nodes that hold a pass",
);

export const invite = create("/api/invitations", Invitation, "A ticket for new nodes", {
  description: "The ticket is a secret. Only this answer contains it.",
  request: { body: body(InvitationRequest) },
  ...fails("MESH_E_NO_AUTHORITY", "MESH_E_OVERLOADED"),
});

export const revoke = post("/api/revocations", Revocation, "The node is removed, or already was", {
  description:
    "Removes a node from every mesh whose authority's file this console has. Its process keeps running, but no member accepts it any more.",
  request: { body: body(RevocationRequest) },
  ...fails(...NODE_NAME_CODES, "MESH_E_NO_AUTHORITY", "MESH_E_OWN_NODE", ANY_CONFLICT),
});
