import { LinksFile } from "@meshwork/node";
import { parseSeed } from "@meshwork/protocol";

/**
 * Signs a new links document for a mesh. Its only link is to a backbone that vouches for the mesh.
 * @param {import("@meshwork/node").Authority} authority
 * @param {import("@meshwork/node").Authority} backbone
 * @param {string} seed a member of the backbone
 * @param {readonly string[]} offers the types that all other meshes may call
 */
export function linkBackbone(authority, backbone, seed, offers) {
  const { mesh, root } = backbone;
  const pass = backbone.vouchFor(authority.mesh, authority.root);
  return new LinksFile(authority).change([{ mesh, name: mesh, root, seeds: [parseSeed(seed)], offers, pass }]);
}
