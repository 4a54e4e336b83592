/**
 * Holds the links of this node's meshes, and decides which rights the links grant to guests. A guest may call a handler
 * on this node if the link offers that handler, or all handlers of this node's type. The guest may also look up members
 * of the offered types, and use topics as far as the link offers them.
 *
 * A guest may have been revoked while this node was off. After a start, the node therefore admits guests only once its
 * signed documents about linked meshes match those of another member. If no member answers within 10 s, the node admits
 * guests anyway.
 *
 * `MeshAdmissions` owns this object. The object holds one set of links (`MeshLinks`) for each mesh that has an
 * authority.
 */
import { invariant } from "@meshwork/base";
import {
  type Admission,
  type Hello,
  isOffered,
  isReservedOperation,
  MeshLinks,
  offeredTopics,
  offeredTypes,
  parseName,
  RULES_OPERATION,
  type Seed,
  TOPIC_OPERATIONS,
  TOPICS_OFFER,
  type Verify,
} from "@meshwork/protocol";
import type { LinkedPeer } from "@meshwork/transport";
import type { StoredMesh } from "../identity/stored-membership.js";

/** The operation with which a guest sends the newest charter of its mesh. */
export const CHARTER_OPERATION = "mesh.charter";
/** The only built-in operations that every guest may call. */
const GUEST_OPERATIONS: readonly string[] = ["mesh.directory", CHARTER_OPERATION, RULES_OPERATION];
/**
 * The operations with which a guest writes and reads the topics that its own mesh stores at this mesh's keepers. A node
 * serves them only if this mesh's offer to the guest's mesh includes that node's type.
 */
const TOPICS_OF_GUESTS: readonly string[] = [
  TOPIC_OPERATIONS.give,
  TOPIC_OPERATIONS.read,
  TOPIC_OPERATIONS.starts,
  TOPIC_OPERATIONS.pass,
];

/** The operations with which guests read the topics that this mesh offers them. */
const READS: readonly string[] = [TOPIC_OPERATIONS.read, TOPIC_OPERATIONS.starts, TOPIC_OPERATIONS.pass];

/** The type of the short-lived node with which `mesh revoke` calls a linked mesh. */
export const COURIER_TYPE = "mesh-revoke";

/**
 * Whether the guest is the short-lived node that `mesh revoke` starts. That node may deliver its mesh's revocations
 * even if the link offers nothing, but gains no other rights.
 */
export const bringsRevocations = (guest: LinkedPeer | undefined): boolean =>
  guest?.type === COURIER_TYPE && guest.via === undefined;

const offerFor = (operation: string) => (TOPICS_OF_GUESTS.includes(operation) ? TOPICS_OFFER : operation);

export class LinkedMeshes {
  readonly #ownMesh: string;
  readonly #byMesh: ReadonlyMap<string, MeshLinks>;
  #isOpen = false;
  #onChange = () => {};
  /** When each linked mesh last called this node, by the monotonic clock. The map has at most `MAX_LINKS` entries. */
  readonly #lastGuests = new Map<string, number>();

  constructor(
    ownMesh: string,
    followed: ReadonlyMap<string, StoredMesh>,
    verify: Verify,
    admissionOf: (mesh: string) => Admission | undefined,
  ) {
    this.#ownMesh = ownMesh;
    const known = [...followed].map(([mesh, { root, links = [] }]): [string, MeshLinks] => {
      const own = new MeshLinks({ mesh, root, verify, own: admissionOf(mesh) });
      for (const document of links) own.offer(document);
      return [mesh, own];
    });
    this.#byMesh = new Map(known);
  }

  /** The number of meshes that this node knows only because a backbone vouches for them. */
  get vouchedMeshes(): number {
    return [...this.#byMesh.values()].reduce((sum, links) => sum + links.vouchedMeshes, 0);
  }

  /** Returns the links of a mesh, or undefined if the mesh has no authority. */
  of(mesh: string): MeshLinks | undefined {
    return this.#byMesh.get(mesh);
  }

  /** Returns the seeds of each linked mesh, by the name that this node's own mesh uses for it. */
  contacts(): ReadonlyMap<string, readonly Seed[]> {
    return new Map(this.of(this.#ownMesh)?.links.map(({ name, seeds }) => [name, seeds]));
  }

  /**
   * `listener` is called when this node begins to admit guests, and when a signed document about a linked mesh, such as
   * its charter, has changed.
   */
  onChange(listener: () => void): void {
    this.#onChange = listener;
  }

  /** The links of this node's own mesh. Undefined until this node admits guests. */
  get openLinks(): MeshLinks | undefined {
    return this.#isOpen ? this.of(this.#ownMesh) : undefined;
  }

  /** Admits guests from now on. */
  open(): void {
    if (this.#isOpen) return;
    this.#isOpen = true;
    this.#onChange();
  }

  /**
   * After a start, this node admits no guests until it knows that its signed documents about linked meshes are up to
   * date. This method receives the version numbers (`serials`) of another member's documents. If this node has the same
   * versions, it starts admitting guests. Having newer versions than that member is not enough, because both nodes may
   * have just started with outdated documents.
   */
  memberHas(serials: readonly number[]): void {
    if (this.of(this.#ownMesh)?.isLevelWith(serials) === true) this.open();
  }

  documentsChanged(): void {
    const names = this.of(this.#ownMesh)?.links.map(({ name }) => name);
    for (const name of this.#lastGuests.keys()) if (names?.includes(name) !== true) this.#lastGuests.delete(name);
    this.#onChange();
  }

  /** Returns undefined if the peer belongs to no mesh that this node's own mesh is linked with. */
  peerOf(id: string, hello: Hello | undefined): LinkedPeer | undefined {
    if (hello === undefined) return undefined;
    const { mesh, name, credentials: passes = [] } = hello;
    const found = this.of(this.#ownMesh)?.nodeOf({ id, mesh, type: parseName(name)?.type, passes });
    return found && { mesh: found.name, type: found.type, ...(found.via !== undefined && { via: found.via }) };
  }

  /** Returns the node types of this mesh on which the guest may call at least one operation. */
  typesFor(guest: LinkedPeer): readonly string[] {
    return offeredTypes(this.#offersTo(guest));
  }

  /**
   * Returns the topics of this mesh that a guest may read. A guest that comes through a backbone may read none, because
   * it could not verify the events.
   */
  topicsFor(guest: LinkedPeer): readonly string[] {
    return guest.via === undefined ? offeredTopics(this.#offersTo(guest)) : [];
  }

  /** Whether nodes of the type `ownType` may keep topics for the guest's mesh. */
  mayKeepFor(guest: LinkedPeer, ownType: string): boolean {
    return isOffered(this.#offersTo(guest), ownType, TOPIC_OPERATIONS.read);
  }

  #offersTo({ mesh, via }: LinkedPeer): readonly string[] {
    const link = this.#isOpen ? this.of(this.#ownMesh)?.links.find(({ name }) => name === (via ?? mesh)) : undefined;
    // If this mesh is linked with a backbone, the link's offers apply only to the meshes that the backbone vouches for.
    // The backbone's own members (the speakers) are offered nothing. The reason is that a speaker's pass for the
    // backbone stays valid when its own mesh revokes it. An offer to speakers would therefore let a revoked speaker
    // keep calling this mesh.
    const isSpeaker = link?.pass !== undefined && via === undefined;
    return isSpeaker ? [] : (link?.offers ?? []);
  }

  /** Whether this mesh is the guest's backbone. Such a guest may look up speakers here, but may not call handlers. */
  isBackboneOf({ via }: LinkedPeer): boolean {
    return this.#isOpen && via === this.#ownMesh;
  }

  /** Whether the guest may query this node's directory. */
  mayAsk(guest: LinkedPeer): boolean {
    return this.isBackboneOf(guest) || this.#offersTo(guest).length > 0;
  }

  /**
   * Returns why the guest may not call this operation on a node of type `ownType`, or undefined if the call is allowed.
   */
  refusalOf(guest: LinkedPeer, ownType: string, operation: string): string | undefined {
    if (operation === RULES_OPERATION && bringsRevocations(guest)) return undefined;
    if (GUEST_OPERATIONS.includes(operation) && this.mayAsk(guest)) return undefined;
    if (isReservedOperation(operation) && !TOPICS_OF_GUESTS.includes(operation))
      return `${operation} is closed to other meshes`;
    const offers = this.#offersTo(guest);
    const mayRead = READS.includes(operation) && this.topicsFor(guest).length > 0;
    if (!mayRead && !isOffered(offers, ownType, operation)) {
      const isNarrow = offeredTypes(offers).includes(ownType);
      return this.missingOffer(guest, isNarrow ? `${ownType}:${offerFor(operation)}` : ownType);
    }
    invariant(this.#isOpen, "a guest gets in before this node knows whom others have removed");
    this.#lastGuests.set(guest.via ?? guest.mesh, performance.now());
    return undefined;
  }

  /** Returns the monotonic time at which a node of the linked mesh `name` last called this node. */
  lastGuestMs(name: string): number | undefined {
    return this.#lastGuests.get(name);
  }

  /**
   * Returns the error message for a guest that has asked for something that this mesh does not offer. `missing` is what
   * the guest asked for: a node type, one handler of a type, or a topic (`topic:NAME`). The message names the command
   * with which this mesh's operator can extend the offer.
   */
  missingOffer(guest: LinkedPeer, missing: string): string {
    const offers = [...this.#offersTo(guest), missing].join();
    const how = `mesh link ${guest.via ?? guest.mesh} --offer ${offers}`;
    return `${this.#ownMesh} offers no ${missing} to ${guest.mesh}; its operator can change that: ${how}`;
  }
}
