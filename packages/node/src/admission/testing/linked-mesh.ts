/**
 * A test fixture: a second closed mesh, `lima`, to which a test can link its own mesh `m`. The members of `lima` are
 * not real nodes. Each consists only of a `Transport`, a node's connection layer.
 */
import { join } from "node:path";
import type { Link } from "@meshwork/protocol";
import type { Transport } from "@meshwork/transport";
import type { MeshNode } from "../../api/types.js";
import { Authority } from "../authority.js";
import { LinksFile } from "../links-file.js";
import { type ClosedMesh, type PeerOptions, randomId } from "./closed-mesh.js";

export class LinkedMesh {
  readonly authority: Authority;
  readonly #mesh: ClosedMesh;

  constructor(mesh: ClosedMesh, name = "lima") {
    this.#mesh = mesh;
    this.authority = Authority.create(join(mesh.nodes.directory, `${name}.authority`), name, "closed");
  }

  /**
   * Links the test's mesh `m` to this mesh. The authority of `m` signs the new list of links, and the node `through`
   * publishes the list. If `offers` is undefined, the link is removed.
   */
  link(through: MeshNode, offers: readonly string[] | undefined, changes: Partial<Link> = {}): void {
    const { mesh, root } = this.authority;
    const link: Link = { mesh, root, name: mesh, seeds: [], offers: offers ?? [], ...changes };
    const file = new LinksFile(this.#mesh.authority);
    through.admission.publish(file.change(offers === undefined ? [] : [link]).bytes);
  }

  /**
   * Creates a peer of `lima` that calls `m` as a guest. Guests do not gossip, so the peer's hello lists no gossip
   * swarms.
   */
  guest({ id = randomId(), type = "desk", ...options }: PeerOptions = {}): Transport {
    const { mesh, charter } = this.authority;
    const pass = this.authority.issuePass(id, "member", [type]);
    return this.#mesh.peer({ id, type, mesh, topics: [], pass, passMesh: mesh, charter: charter.bytes, ...options });
  }
}
