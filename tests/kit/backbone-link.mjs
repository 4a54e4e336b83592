import { LinksFile } from "@meshwork/node";
import { parseSeed } from "@meshwork/protocol";

/**
 * Signs a new list of links for the mesh of `authority`. The list has only one link, to a backbone that vouches for
 * that mesh.
 * @param {import("@meshwork/node").Authority} authority
 * @param {import("@meshwork/node").Authority} backbone
 * @param {string} seed the seed of a member of the backbone
 * @param {readonly string[]} offers the node types that all other meshes may call
 */
export function linkBackbone(authority, backbone, seed, offers) {
  const { mesh, root } = backbone;
  const pass = backbone.vouchFor(authority.mesh, authority.root);
  return new LinksFile(authority).change([{ mesh, name: mesh, root, seeds: [parseSeed(seed)], offers, pass }]);
}
