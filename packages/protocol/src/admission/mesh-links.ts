/**
 * Holds one node's copy of its mesh's links, and the charters of the linked meshes. This class is a pure state machine.
 * It takes signed documents as input, and says which linked mesh a node belongs to.
 *
 * 1. Of the lists of links that this mesh's authority has signed, the one with the highest version number (serial)
 * applies.
 * 2. Each linked mesh has its own `Admission` object, which keeps that mesh's newest charter. When a new list of links
 * arrives, a linked mesh keeps its `Admission` if its name and its authority's key are unchanged.
 * 3. A node belongs to a linked mesh only if it has a member's pass, even if that mesh admits nodes without a pass.
 * 4. A mesh without a direct link is accepted if a backbone vouches for it. The backbone is either this mesh, or a
 * linked mesh that has issued a pass to this mesh.
 *
 * A node owns one instance for each mesh that has an authority. An instance holds one list of links, one `Admission`
 * for each link, and for each backbone the meshes for which it vouches (`VouchedMeshes`).
 */
import { readable } from "../wire/broadcast.js";
import type { Verify } from "../wire/signed.js";
import { Admission, type CharterOutcome, memberOf, type Shown } from "./admission.js";
import { decodeLinks, LINKS_LEAD, type Link, type SignedLinks, verifyLinks } from "./links.js";
import { decodeRevocationPage, type SignedRevocationPage } from "./revocations.js";
import { orderOf } from "./signed-document.js";
import {
  encodeVoucher,
  VOUCHER_LEAD,
  VouchedMeshes,
  type VouchedMeshesOptions,
  type VouchedNode,
} from "./vouched-meshes.js";

export interface MeshLinksOptions {
  readonly mesh: string;
  /** The public key of the mesh's own authority. */
  readonly root: string;
  readonly verify: Verify;
  /**
   * The object that holds this mesh's own charter and checks its passes (`Admission`). If it is set, this mesh can be a
   * backbone for other meshes.
   */
  readonly own?: VouchedMeshesOptions["backbone"] | undefined;
}

/** A node of a linked mesh, or of a mesh for which a backbone vouches. */
export interface LinkedNode {
  /** The name that this mesh uses for the node's mesh. */
  readonly name: string;
  /**
   * The backbone that vouches for the node's mesh, under the name that this mesh uses for it. Undefined if the node's
   * mesh is linked directly.
   */
  readonly via?: string;
  /** The node's type. Undefined if the node's pass names no type. */
  readonly type: string | undefined;
}

interface Linked {
  readonly link: Link;
  readonly admission: Admission;
  /** The meshes for which the linked mesh vouches. Undefined unless the linked mesh is a backbone. */
  readonly vouched: VouchedMeshes | undefined;
}

export class MeshLinks {
  readonly #options: MeshLinksOptions;
  #document: SignedLinks | undefined;
  #linked: readonly Linked[] = [];
  /** The meshes for which this mesh vouches as their backbone. */
  readonly #ownVouched: VouchedMeshes | undefined;

  constructor(options: MeshLinksOptions) {
    const { own, verify } = options;
    this.#options = options;
    this.#ownVouched = own && new VouchedMeshes({ backbone: own, verify });
  }

  get document(): SignedLinks | undefined {
    return this.#document;
  }

  get links(): readonly Link[] {
    return this.#document?.links ?? [];
  }

  /** The link with the backbone, if there is one. */
  get backbone(): Link | undefined {
    return this.links.find(({ pass }) => pass !== undefined);
  }

  /**
   * This mesh's voucher, which holds two things: the public key of this mesh's authority, and the pass that the
   * backbone has issued to this mesh. The voucher proves to the backbone's other meshes that the key belongs to this
   * mesh.
   */
  get voucher(): Uint8Array | undefined {
    const pass = this.backbone?.pass;
    return pass && encodeVoucher({ root: this.#options.root, pass });
  }

  get vouchedMeshes(): number {
    return this.#backbones().reduce((sum, { vouched }) => sum + vouched.size, 0);
  }

  #backbones(): { readonly name: string; readonly vouched: VouchedMeshes }[] {
    const own = this.#ownVouched === undefined ? [] : [{ name: this.#options.mesh, vouched: this.#ownVouched }];
    return [...own, ...this.#linked.flatMap(({ link: { name }, vouched }) => (vouched ? { name, vouched } : []))];
  }

  /**
   * Returns a linked mesh's `Admission`, which holds that mesh's charter. `name` is the name that this mesh uses for
   * the linked mesh.
   */
  admissionOf(name: string): Admission | undefined {
    return this.#linked.find(({ link }) => link.name === name)?.admission;
  }

  /**
   * A charter has room for only a limited number of revoked nodes, and further ones are listed in separate signed
   * pages. Returns these pages for all linked meshes.
   */
  revocationPages(): readonly SignedRevocationPage[] {
    return this.#linked.flatMap(({ admission }) => admission.revocations.pages);
  }

  /** Applies a signed list of nodes that a linked mesh has revoked, if the list is valid and new. */
  offerRevocations(content: Uint8Array): CharterOutcome {
    const page = readable(content, decodeRevocationPage);
    if (page === undefined) return "invalid";
    const linked = this.#linked.find(({ link }) => link.root === page.root && link.mesh === page.mesh);
    return linked?.admission.revocations.offer(content) ?? "foreign";
  }

  /**
   * Returns the list of links, then the charter of each linked mesh, and then the documents of the meshes for which a
   * backbone vouches.
   */
  documents(): readonly Uint8Array[] {
    const charters = this.#linked.flatMap(({ admission }) => admission.charter?.bytes ?? []);
    return [
      this.#document?.bytes ?? [],
      charters,
      ...this.#backbones().map(({ vouched }) => vouched.documents()),
    ].flat();
  }

  /**
   * Returns the version number (serial) of this mesh's list of links, followed by the serial of each linked mesh's
   * charter. A missing document has the serial 0. If a backbone vouches for further meshes, a digest of their charters
   * comes last.
   */
  serials(): readonly number[] {
    const digest = this.#digest();
    return [...this.#ownSerials(), ...(digest === 0 ? [] : [digest])];
  }

  #ownSerials(): number[] {
    return [this.#document?.serial ?? 0, ...this.#linked.map(({ admission }) => admission.serial)];
  }

  #digest(): number {
    return this.#backbones().reduce((sum, { vouched }) => (sum + vouched.digest) % Number.MAX_SAFE_INTEGER, 0);
  }

  /**
   * Whether a peer has a document that this node lacks. The argument holds the peer's version numbers: first that of
   * its list of links, then that of each linked mesh's charter.
   */
  lacks([serial = 0, ...charters]: readonly number[]): boolean {
    const [own = 0, ...ownCharters] = this.#ownSerials();
    if (serial !== own) return serial > own;
    const digest = charters[ownCharters.length];
    if (digest !== undefined && digest !== this.#digest()) return true;
    return ownCharters.some((mine, index) => (charters[index] ?? 0) > mine);
  }

  /**
   * Whether a peer has the same list of links and the same charters of linked meshes as this node. `serials` are the
   * version numbers of the peer's documents.
   */
  isLevelWith(serials: readonly number[]): boolean {
    return this.#ownSerials().every((mine, index) => mine === (serials[index] ?? 0));
  }

  /**
   * Whether a charter with this mesh name and version number (`serial`) could replace the charter that this node holds
   * for a linked mesh.
   */
  mayReplace(mesh: string, serial: number): boolean {
    return this.#linked.some(({ link, admission }) => link.mesh === mesh && admission.mayReplace(serial));
  }

  /**
   * Applies a signed document if it is valid and new. The document is this mesh's list of links, another mesh's
   * charter, or a voucher, which proves that a backbone vouches for a mesh.
   */
  offer(content: Uint8Array): CharterOutcome {
    if (content[0] === LINKS_LEAD) return this.#offerLinks(content);
    const isVoucher = content[0] === VOUCHER_LEAD;
    const outcomes = [
      ...(isVoucher ? [] : this.#linked.map(({ admission }) => admission.offer(content))),
      ...this.#backbones().map(({ vouched }) => (isVoucher ? vouched.vouch(content) : vouched.offer(content))),
    ];
    if (outcomes.includes("applied")) return "applied";
    return outcomes.find((outcome) => outcome !== "foreign") ?? "foreign";
  }

  #offerLinks(content: Uint8Array): CharterOutcome {
    const { mesh, root, verify } = this.#options;
    const links = readable(content, decodeLinks);
    if (links === undefined) return "invalid";
    if (links.mesh !== mesh || links.root !== root) return "foreign";
    const order = orderOf(links, this.#document);
    if (order === "older" || order === "known") return order;
    if (!verifyLinks(links, verify)) return "invalid";
    if (order === "conflict") return order;
    this.#document = links;
    const before = this.#linked;
    this.#linked = links.links.map((link) => {
      const known = before.find(({ admission }) => admission.root === link.root && admission.mesh === link.mesh);
      const admission = known?.admission ?? new Admission({ mesh: link.mesh, root: link.root, verify });
      const vouched = link.pass && (known?.vouched ?? new VouchedMeshes({ backbone: admission, verify }));
      return { link, admission, vouched };
    });
    return "applied";
  }

  /**
   * Whether the node `id` has already proven that it belongs to a linked mesh. Only linked meshes to which this mesh
   * offers something count.
   */
  hasProven(id: string): boolean {
    return this.#linked.some(
      ({ link, admission, vouched }) => link.offers.length > 0 && (vouched ?? admission).hasProven(id),
    );
  }

  /**
   * Finds the mesh to which a node belongs. Returns undefined unless the node proves membership of a linked mesh, or of
   * a mesh for which a backbone vouches.
   */
  nodeOf(shown: Shown): LinkedNode | undefined {
    return this.#linkedNode(shown) ?? this.#vouchedNode(shown);
  }

  #vouchedNode(shown: Shown): LinkedNode | undefined {
    for (const { name: via, vouched } of this.#backbones()) {
      const node = vouched.nodeOf(shown);
      if (node !== undefined && !this.#isTaken(node)) return { name: node.mesh, via, type: node.type };
    }
    return undefined;
  }

  /**
   * Checks a mesh for which a backbone vouches. Returns true if its name or its authority's key is already used by this
   * mesh or by a directly linked mesh. A direct link takes precedence over the backbone, and two meshes must never
   * share a name.
   */
  #isTaken({ mesh, root }: VouchedNode): boolean {
    const isSame = (other: { readonly name: string; readonly root: string }) =>
      other.name === mesh || other.root === root;
    return isSame({ name: this.#options.mesh, root: this.#options.root }) || this.links.some(isSame);
  }

  #linkedNode(shown: Shown): LinkedNode | undefined {
    for (const { link, admission } of this.#linked) {
      if (link.mesh !== shown.mesh) continue;
      const member = memberOf(admission, shown);
      if (member !== undefined) return { name: link.name, ...member };
    }
    return undefined;
  }
}
