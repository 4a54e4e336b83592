/**
 * Says which nodes may write to a kept topic, and what their signatures name. Both depend on its realm, which is the key without the last part:
 *
 * | key | topic | written by |
 * |---|---|---|
 * | `shop/sales` | of a mesh in which this node takes part | members of shop |
 * | `shop/@acme/orders` | of the linked mesh acme, at the keepers of shop | members of acme |
 * | `peru/orders` | of this mesh, at the keepers of the linked mesh peru | members of this mesh |
 * | `peru/@peru/toys` | of the linked mesh peru, which offers it to this one | members of peru |
 *
 * Both sides of a link may call it as they like. So a writer signs a linked mesh's topic for the key of the keepers' authority. In the last row, the second
 * name is what peru calls itself, as in the signatures of its members.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Admission, type DirectoryEntry, isTopicName, MeshError, parseKeptName } from "@meshwork/protocol";
import type { Transport } from "@meshwork/transport";
import type { MeshAdmissions } from "../admission/mesh-admissions.js";
import type { IncomingRequest } from "../api/types.js";
import type { Directories } from "../directory/directories.js";
import { topicOf } from "../pubsub/topic-gossip.js";
import { describe } from "../values/user-values.js";
import { TopicRefusal } from "./topic-refusal.js";

export interface TopicRealmsOptions {
  readonly self: string;
  /** The type of this node. */
  readonly type: string;
  /** The meshes in which this node takes part, its own first. */
  readonly meshes: readonly string[];
  readonly admissions: Pick<MeshAdmissions, "of" | "passOf" | "links">;
  readonly directories: Pick<Directories, "of">;
  readonly transport: Pick<Transport, "peer">;
}

export class TopicRealms {
  readonly #options: TopicRealmsOptions;

  constructor(options: TopicRealmsOptions) {
    this.#options = options;
  }

  get #ownMesh(): string {
    return this.#options.meshes[0]!;
  }

  /** The key of a topic that a program or another member names. Throws if the name is not valid, or this node has no way to the mesh. */
  keyOf(topic: string, mesh: string = this.#ownMesh): string {
    const name = typeof topic === "string" ? parseKeptName(topic) : undefined;
    const takesPart = this.#options.meshes.includes(mesh);
    if (name === undefined || (name.tenant !== undefined && !takesPart))
      throw new MeshError("MESH_E_BAD_OPERATION", `the topic ${describe(topic)}`);
    if (takesPart || this.#linkOf(mesh) !== undefined) return `${mesh}/${topic}`;
    const why = `the node neither belongs to the mesh ${describe(mesh)} nor observes it, and has no link with it`;
    throw new MeshError("MESH_E_BAD_OPTION", why);
  }

  /** The key of a topic that a caller names. A guest names topics of its own mesh, or reads one that this mesh offers (`@shop/toys`). */
  keyFor({ guest }: IncomingRequest["from"], topic: string, isRead = false): string {
    if (guest === undefined) return this.keyOf(topic);
    const { links } = this.#options.admissions;
    const { tenant, topic: name } = parseKeptName(topic) ?? {};
    if (tenant === this.#ownMesh && name !== undefined && isRead) {
      if (links.topicsFor(guest).includes(name)) return `${this.#ownMesh}/${name}`;
      throw new TopicRefusal(links.missingOffer(guest, `topic:${name}`));
    }
    if (!links.mayKeepFor(guest, this.#options.type))
      throw new TopicRefusal(links.missingOffer(guest, this.#options.type));
    if (this.#linkOf(guest.mesh) !== undefined && isTopicName(topic)) return `${this.#ownMesh}/@${guest.mesh}/${topic}`;
    throw new MeshError("MESH_E_REFUSED", `${guest.mesh} has no topic ${topic} here`);
  }

  /** Whether the keepers are in a linked mesh. */
  isRemote(key: string): boolean {
    return !this.#options.meshes.includes(homeOf(key));
  }

  /** The topic of that name that the linked mesh itself has. `key`: that of this mesh's own topic there. Undefined for all other topics. */
  offeredKeyOf(key: string): string | undefined {
    const link = this.isRemote(key) && tenantOf(key) === undefined ? this.#linkOf(homeOf(key)) : undefined;
    return link && `${link.name}/@${link.mesh}/${topicOf(key)}`;
  }

  /** Whether a linked mesh offers the topic to this one. */
  isOffered(key: string): boolean {
    return this.isRemote(key) && tenantOf(key) !== undefined;
  }

  signedNameOf(key: string): string {
    if (this.isOffered(key)) return topicOf(key).slice(1);
    if (!this.isRemote(key) && tenantOf(key) === undefined) return key;
    const home = homeOf(key);
    const keepers = this.isRemote(key) ? this.#linkOf(home)?.root : this.#options.admissions.of(home)?.root;
    if (keepers === undefined) throw new MeshError("MESH_E_UNKNOWN_MESH", `${home}: the link has ended`);
    return `@${keepers}/${key.slice(key.lastIndexOf("/") + 1)}`;
  }

  /** The key of the authority of the linked mesh that owns the topic or keeps it. Undefined for all other topics, and without a link. */
  ownerOf(key: string): string | undefined {
    const tenant = tenantOf(key);
    if (tenant !== undefined) return this.#linksOf(homeOf(key))?.admissionOf(tenant)?.root;
    return this.isRemote(key) ? this.#linkOf(homeOf(key))?.root : undefined;
  }

  /** Whether writers need a pass. */
  isClosed(realm: string): boolean {
    return realm.includes("/") || this.isRemote(realm) || this.admissionOf(realm)?.mode === "closed";
  }

  /** The type of a member, if its record has a pass that names it. */
  provenTypeOf({ mesh, record }: DirectoryEntry): string | undefined {
    const admission = this.#options.admissions.of(mesh);
    if (admission?.mode !== "closed") return undefined;
    const { id, type, credential } = record;
    const standing = admission.standingOf({ id, role: "member", type, credential });
    return standing.admitted && (standing.pass?.types.length ?? 0) > 0 ? type : undefined;
  }

  /** Says which writers had a pass. */
  admissionOf(realm: string): Admission | undefined {
    const { admissions } = this.#options;
    const tenant = tenantOf(realm);
    if (this.isOffered(realm)) return this.#linksOf(this.#ownMesh)?.admissionOf(homeOf(realm));
    if (tenant !== undefined) return this.#linksOf(homeOf(realm))?.admissionOf(tenant);
    return admissions.of(this.isRemote(realm) ? this.#ownMesh : realm);
  }

  /** The pass that a node shows now. */
  credentialOf(realm: string, id: string): Uint8Array | undefined {
    const { self, admissions, transport, directories } = this.#options;
    const mesh = this.admissionOf(realm)?.mesh;
    if (mesh === undefined) return undefined;
    if (id === self) return admissions.passOf(mesh);
    // Guests and visitors that append have no record.
    const shown = transport.peer(id)?.hello?.credentials?.find((credential) => credential.mesh === mesh);
    return shown?.pass ?? directories.of(mesh)?.get(id)?.record.credential;
  }

  #linksOf(mesh: string) {
    return this.#options.admissions.links.of(mesh);
  }

  #linkOf(name: string) {
    return this.#linksOf(this.#ownMesh)?.links.find((link) => link.name === name);
  }
}

/** The mesh of the keepers. */
const homeOf = (key: string): string => key.split("/", 1)[0]!;
export const realmOf = (key: string): string => key.slice(0, key.lastIndexOf("/"));

/** The linked mesh to which the topic or realm belongs. */
export function tenantOf(key: string): string | undefined {
  const rest = topicOf(key);
  return rest.startsWith("@") ? rest.slice(1).split("/")[0] : undefined;
}

/** Beside the topics of a linked mesh. */
const OWNER_FILE = ".owner";

/**
 * The directory of a linked mesh belongs to the key of its authority. If a link with another mesh later gets the same name, that mesh does not get the old
 * events: this throws the error of that code.
 */
export function checkOwner(directory: string, owner: string, code: "MESH_E_REFUSED" | "MESH_E_DATA_DIR"): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const path = join(directory, OWNER_FILE);
  const known = existsSync(path) ? readFileSync(path, "utf8") : "";
  // A crash can cut it off.
  if (known.length < owner.length) writeFileSync(path, owner, { mode: 0o600 });
  else if (known !== owner)
    throw new MeshError(code, `${directory} has events of another mesh with this name; move it away`);
}
