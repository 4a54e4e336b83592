/**
 * Lists which live members of a mesh have a pass, and who issued it. Members may lack a pass in the admission mode
 * `ask`, which lets every node join and only marks the nodes that have none.
 */
import { type Authority, type MeshNode, Verifier } from "@meshwork/node";
import { Admission, formatSeed, operates } from "@meshwork/protocol";

export type Member = ReturnType<typeof membersOf>[number];

export function membersOf(node: MeshNode, authority: Authority) {
  const { mesh, root, charter } = authority;
  const admission = new Admission({ mesh, root, verify: new Verifier().verify });
  admission.offer(charter.bytes);
  return node.directory
    .entries({ mesh })
    .map(({ id, name, type, record }) => {
      const standing = admission.standingOf({ id, role: "member", type, credential: record.credential });
      const shown = standing.admitted && !authority.isRevoked(id) ? standing.pass : undefined;
      /** The member's pass. Undefined if the member shows no valid pass. */
      const pass = shown && {
        /** The node types that the pass admits. An empty list admits any type. */
        types: shown.types,
        /** The id of the node that issued the pass. Undefined if the authority itself issued it. */
        issuer: charter.issuers.find((issuer) => issuer.id.startsWith(shown.issuer))?.id,
        isOperator: operates(
          shown,
          charter.issuers.some((issuer) => issuer.id === id),
        ),
        issuedAtMs: shown.issuedAtS * 1_000,
      };
      const seeds = record.addresses.map((address) => formatSeed({ id, address }));
      return { id, name, type, pass, seeds, keeps: record.keeps ?? [] };
    })
    .sort((a, b) => a.name.localeCompare(b.name));
}

export const isLive = (state: string): boolean => state === "alive" || state === "suspected";
