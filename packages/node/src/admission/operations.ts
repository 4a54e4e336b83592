/**
 * The admission operations that a node serves to members, guests and operators' commands:
 *
 * - `mesh.links`: a member applies the links that the operator's command sends, and answers with its current links. The
 *   answer confirms delivery, and shows any newer links that were signed with another copy of the authority's file.
 * - `mesh.documents`: a member returns the mesh's links, and the charters of other meshes (`DocumentExchange`).
 * - `mesh.charter`: a guest sends the newest charter of its mesh. It is signed, so it does not matter who brings it.
 * - `mesh.admitted-with`: an issuer lists the nodes that used the same ticket as a given node. The operator who removes
 *   that node needs this list, because the same person may have started the other nodes. Only operators get an
 *   answer. To answer, the issuer reads all its invitations.
 */
import { isNodeId, MeshError } from "@meshwork/base";
import type { Handler, MeshNode } from "../api/types.js";
import type { AdmissionParts } from "./admission-parts.js";
import { DOCUMENTS_OPERATION, documentsHandler } from "./document-exchange.js";
import { type AdmittedNode, admittedWith } from "./invitations.js";
import { CHARTER_OPERATION } from "./linked-meshes.js";

const LINKS_OPERATION = "mesh.links";
const ADMITTED_WITH_OPERATION = "mesh.admitted-with";
const ANSWER_MS = 2_000;

export function admissionHandlers(parts: AdmissionParts): Readonly<Record<string, Handler>> {
  const { options, swarms, admissions, transport } = parts;
  return {
    [LINKS_OPERATION]: ({ body }) => {
      if (body.length > 0) admissions.learnCharter(body);
      return { body: admissions.links.of(options.mesh)?.document?.bytes ?? new Uint8Array(0) };
    },
    [DOCUMENTS_OPERATION]: documentsHandler(admissions, options.mesh),
    [CHARTER_OPERATION]: ({ body }) => admissions.learnCharter(body),
    [ADMITTED_WITH_OPERATION]: ({ from, text }) => {
      const hello = transport.peer(from.id)?.hello;
      const meshes = swarms.map(({ mesh }) => mesh).filter((mesh) => admissions.isOperator(mesh, from.id, hello));
      if (meshes.length === 0) throw new MeshError("MESH_E_REFUSED", "only the mesh's operators may ask for this");
      return {
        body: JSON.stringify(admittedWith(options.dataDir, text()).filter(({ mesh }) => meshes.includes(mesh))),
      };
    },
  };
}

/**
 * Sends `links`, the signed list of the mesh's links, to a member. Returns the member's copy of that list, or an empty
 * array if the member has no copy. Returns undefined if the member does not answer, or runs an old version that lacks
 * this operation.
 */
export async function exchangeLinks(
  node: MeshNode,
  member: string,
  links: Uint8Array | undefined,
): Promise<Uint8Array | undefined> {
  try {
    return (await node.request(member, LINKS_OPERATION, links, { timeoutMs: ANSWER_MS })).body;
  } catch {
    return undefined;
  }
}

/**
 * Asks an issuer which nodes used the same ticket as the node `id`. Returns undefined if the issuer does not answer.
 */
export async function askAdmittedWith(node: MeshNode, issuer: string, id: string): Promise<AdmittedNode[] | undefined> {
  try {
    const answer = (await node.request(issuer, ADMITTED_WITH_OPERATION, id, { timeoutMs: ANSWER_MS })).json();
    return (answer as AdmittedNode[]).filter((user) => isNodeId(user.id) && typeof user.name === "string");
  } catch {
    // Report that there was no answer. The issuer cannot be reached, or runs an earlier version that lacks this
    // operation.
    return undefined;
  }
}
