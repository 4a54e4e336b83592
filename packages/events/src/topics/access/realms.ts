/**
 * Decides which nodes may write to a topic, and which topic name their signatures cover. Both depend on the topic's
 * realm. Internally, each topic has a key of the form `<realm>/<topic>`:
 *
 * | key | topic | written by |
 * |---|---|---|
 * | `shop/sales` | of a mesh in which this node takes part | members of shop |
 * | `shop/@acme/orders` | of the linked mesh acme, at the keepers of shop | members of acme |
 * | `peru/orders` | of this mesh, at the keepers of the linked mesh peru | members of this mesh |
 * | `peru/@peru/toys` | of the linked mesh peru, which offers it to this mesh | members of peru |
 *
 * Each side of a link may choose its own name for the other side. In the second and third row, writers and keepers may
 * therefore have different names for the keepers' mesh. So signatures identify that mesh by its authority's public key.
 * In the last row, `@peru` is the name that the linked mesh calls itself. Its members use that name in their
 * signatures.
 */
import { MeshError } from "@meshwork/base";
import {
  type Admission,
  type DirectoryEntry,
  decodePass,
  isKafkaName,
  isTopicName,
  meshNameOf,
  parseKeptName,
} from "@meshwork/protocol";
import type { EventsHost, Peer, TopicAccess } from "../../host.js";
import { meshOf, nameOf, tenantOf } from "../../topic-keys.js";
import { describe } from "../../values/user-values.js";
import { TopicRefusal } from "./refusal.js";

export class TopicRealms {
  readonly #access: TopicAccess;
  readonly #ownMesh: string;
  readonly #ownType: string;
  readonly #ownId: string;
  readonly #isLeaf: boolean;
  /**
   * Caches whether a pass names a type, because this node's type is needed for each append to a topic that has a rule.
   */
  readonly #namesType = new WeakMap<Uint8Array, boolean>();

  constructor({ self, access, leaf }: EventsHost) {
    this.#isLeaf = leaf !== undefined;
    this.#access = access;
    this.#ownMesh = self.mesh;
    this.#ownType = self.type;
    this.#ownId = self.id;
  }

  /**
   * Converts a topic name, given by a program or a member, into the internal key `<mesh>/<topic>`. Throws if the name
   * is not valid, or if this node has no access to the mesh.
   */
  keyOf(topic: string, mesh: string = this.#ownMesh): string {
    const name = typeof topic === "string" ? parseKeptName(topic) : undefined;
    const takesPart = this.#access.meshes.includes(mesh);
    if (this.#isLeaf && !takesPart)
      throw new MeshError(
        "MESH_E_LEAF",
        `it reaches only the topics of its own mesh, and not those of ${describe(mesh)}`,
      );
    if (name === undefined || (name.tenant !== undefined && !takesPart))
      throw new MeshError("MESH_E_BAD_OPERATION", `the topic ${describe(topic)}${kafkaHintFor(topic)}`);
    if (takesPart || this.#linkTo(mesh) !== undefined) return `${mesh}/${topic}`;
    const why = `the node neither belongs to the mesh ${describe(mesh)} nor observes it, and has no link with it`;
    throw new MeshError("MESH_E_BAD_OPTION", why);
  }

  /**
   * Returns the internal key for a topic name in a peer's request. A guest's request normally refers to a topic of the
   * guest's own mesh. A guest can also read a topic that this mesh offers, by a name such as `@shop/toys`.
   */
  keyFor({ guest }: Peer, topic: string, use: "read" | "write"): string {
    if (guest === undefined) return this.keyOf(topic);
    const access = this.#access;
    const { tenant, topic: name } = parseKeptName(topic) ?? {};
    if (tenant === this.#ownMesh && name !== undefined && use === "read") {
      if (access.topicsFor(guest).includes(name)) return `${this.#ownMesh}/${name}`;
      throw new TopicRefusal(access.missingOffer(guest, `topic:${name}`));
    }
    if (!access.mayKeepFor(guest, this.#ownType)) throw new TopicRefusal(access.missingOffer(guest, this.#ownType));
    if (this.#linkTo(guest.mesh) !== undefined && isTopicName(topic)) return `${this.#ownMesh}/@${guest.mesh}/${topic}`;
    throw new MeshError("MESH_E_REFUSED", `${guest.mesh} has no topic ${topic} here`);
  }

  /** Whether the topic's keepers are in a linked mesh. */
  isRemote(key: string): boolean {
    return !this.#access.meshes.includes(meshOf(key));
  }

  /**
   * Turns a key such as `peru/toys` into the key of the linked mesh's own topic, `peru/@peru/toys`. Returns undefined
   * for other kinds of keys.
   */
  offeredKeyOf(key: string): string | undefined {
    const link = this.isRemote(key) && tenantOf(key) === undefined ? this.#linkTo(meshOf(key)) : undefined;
    return link && `${link.name}/@${link.mesh}/${nameOf(key)}`;
  }

  /** Whether a linked mesh offers the topic to this mesh. */
  #isOffered(key: string): boolean {
    return this.isRemote(key) && tenantOf(key) !== undefined;
  }

  /** Returns the topic's name in the form that writers use when they sign their batches. */
  signedNameOf(key: string): string {
    if (this.#isOffered(key)) return nameOf(key).slice(1);
    if (!this.isRemote(key) && tenantOf(key) === undefined) return key;
    const mesh = meshOf(key);
    const root = this.isRemote(key) ? this.#linkTo(mesh)?.root : this.#access.admissionOf(mesh)?.root;
    if (root === undefined) throw new MeshError("MESH_E_UNKNOWN_MESH", `${mesh}: the link has ended`);
    return `@${root}/${key.slice(key.lastIndexOf("/") + 1)}`;
  }

  /**
   * For a tenant's topic, returns the public key of the tenant's authority. For a topic that a linked mesh keeps for
   * this mesh, returns the public key of that linked mesh's authority. Returns undefined for all other topics, and if
   * the link has ended.
   */
  ownerOf(key: string): string | undefined {
    const tenant = tenantOf(key);
    if (tenant !== undefined) return this.#access.linksOf(meshOf(key))?.admissionOf(tenant)?.root;
    return this.isRemote(key) ? this.#linkTo(meshOf(key))?.root : undefined;
  }

  /** Whether writers need a pass. */
  isClosed(realm: string): boolean {
    return realm.includes("/") || this.isRemote(realm) || this.admissionOf(realm)?.mode === "closed";
  }

  /** Returns the type of a member, if its record has a pass that names a type. */
  provenTypeOf({ mesh, record }: DirectoryEntry): string | undefined {
    const admission = this.#access.admissionOf(mesh);
    if (admission?.mode !== "closed") return undefined;
    const { id, type, credential } = record;
    const standing = admission.standingOf({ id, role: "member", type, credential });
    return standing.admitted && (standing.pass?.types.length ?? 0) > 0 ? type : undefined;
  }

  /**
   * Returns this node's type if its pass names a type, and undefined if the pass names none. Until the node has a pass,
   * this returns its configured type.
   */
  ownTypeIn(mesh: string): string | undefined {
    const pass = this.#access.credentialOf(mesh, this.#ownId);
    if (pass === undefined) return this.#ownType;
    if (!this.#namesType.has(pass)) this.#namesType.set(pass, decodePass(pass).types.length > 0);
    return this.#namesType.get(pass) ? this.#ownType : undefined;
  }

  /** Returns the `Admission` that verifies the passes of the realm's writers. */
  admissionOf(realm: string): Admission | undefined {
    const tenant = tenantOf(realm);
    if (this.#isOffered(realm)) return this.#access.linksOf(this.#ownMesh)?.admissionOf(meshOf(realm));
    if (tenant !== undefined) return this.#access.linksOf(meshOf(realm))?.admissionOf(tenant);
    return this.#access.admissionOf(this.isRemote(realm) ? this.#ownMesh : realm);
  }

  /** Returns the pass that a writer of the realm currently presents. */
  credentialOf(realm: string, id: string): Uint8Array | undefined {
    const mesh = this.admissionOf(realm)?.mesh;
    return mesh === undefined ? undefined : this.#access.credentialOf(mesh, id);
  }

  #linkTo(name: string) {
    return this.#access.linksOf(this.#ownMesh)?.links.find((link) => link.name === name);
  }
}

const kafkaHintFor = (topic: unknown): string =>
  typeof topic === "string" && isKafkaName(topic) ? ` (Kafka's topic of this name is ${meshNameOf(topic)})` : "";
