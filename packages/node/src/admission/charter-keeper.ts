/**
 * Applies charters and lists of links to a running node. When a new version of such a document takes effect, this class
 * saves it and forwards it to other nodes. The class also removes members that are no longer admitted, and disconnects
 * members and guests that have lost access.
 *
 * The node owns this object and ends it with `stop`. The object holds one timer, and one `DocumentExchange` for pulling
 * documents. For each mesh, it also holds a `CharterRepeats`, which decides when to broadcast the charter again.
 */

import { MeshError, parseHostAddress } from "@meshwork/base";
import {
  CHARTER_LEAD,
  CharterRepeats,
  formatSeed,
  LINKS_LEAD,
  parseSeed,
  RULES_LEAD,
  VOUCHER_LEAD,
} from "@meshwork/protocol";
import type { Swarm } from "../config/meshes.js";
import { RetriedWrite } from "../identity/retried-write.js";
import { type StoredMesh, writeMembership } from "../identity/stored-membership.js";
import { NODE_PROBLEMS } from "../problem-table.js";
import type { AdmissionParts } from "./admission-parts.js";
import { DocumentExchange } from "./document-exchange.js";
import { RulesKeeper } from "./rules-keeper.js";

/** How many members a node remembers as seeds for its next start. */
const MAX_SEEDS = 8;
const MAX_ADDRESSES = 16;
const LEADS: readonly (number | undefined)[] = [CHARTER_LEAD, LINKS_LEAD, VOUCHER_LEAD];
const MAX_NAMED = 4;
const SAVE_SEEDS_MS = 60_000;

export class CharterKeeper {
  readonly rules: RulesKeeper;
  readonly #parts: AdmissionParts;
  readonly #onCharter: (mesh: Swarm) => void;
  readonly #save: RetriedWrite;
  readonly #repeats = new Map<string, CharterRepeats>();
  readonly #documents: DocumentExchange;
  /** The seeds of each followed mesh that this node has chosen for its next start. */
  readonly #nextSeeds = new Map<string, readonly string[]>();
  #saveTimer: NodeJS.Timeout | undefined;
  #stopWatching = () => {};
  #stopWatchingRules = () => {};

  /** `onCharter` is called when a new charter of a mesh takes effect. */
  constructor(parts: AdmissionParts, onCharter: (mesh: Swarm) => void) {
    const { admissions, directories, swarms } = parts;
    this.#parts = parts;
    this.#onCharter = onCharter;
    this.#documents = new DocumentExchange(parts);
    this.rules = new RulesKeeper(parts, (mesh) => {
      admissions.links.documentsChanged();
      // Remove the revoked members from the membership protocol before closing their connections. In the opposite
      // order, the protocol would see the lost connections and mark these members as suspected.
      parts.onCharter(mesh);
      parts.transport.judgeAgain();
    });
    const lasting = "charter and pass are kept in memory until they can be written";
    this.#save = new RetriedWrite(
      () => this.#write(),
      parts.problems,
      "membership.json",
      () => lasting,
    );
    for (const { mesh } of swarms) {
      const admission = admissions.of(mesh);
      if (admission !== undefined) this.#repeats.set(mesh, new CharterRepeats(admission));
    }
    admissions.attach(
      (peerId) => directories.byId(peerId) !== undefined,
      (mesh, content) => {
        this.#apply(mesh, content);
        parts.broadcast(mesh, content);
      },
    );
  }

  start(): void {
    if (this.#parts.followed.size === 0) return;
    // Save the rules first, because `membership.json` records which rules the next start has to find.
    this.rules.start();
    this.#save.run();
    this.#stopWatchingRules = this.#parts.admissions.onRulesChange(() => this.#save.run());
    // Every minute, save members from the directory as seeds for this node's next start. A leaf skips this, because it
    // has no list of members. It would only rewrite the same file, which wears out an SD card.
    if (this.#parts.options.isLeaf) return;
    this.#saveTimer = setInterval(() => this.#save.run(), SAVE_SEEDS_MS).unref();
    this.#saveFirstMember();
  }

  /**
   * A node that starts without seeds assumes that it is alone, and answers reads from its own disk. So it saves the
   * first member at once, in case it is killed before the next regular save.
   */
  #saveFirstMember(): void {
    const { swarms, followed, directories } = this.#parts;
    const { mesh } = swarms[0]!;
    if (followed.get(mesh)?.seeds.length !== 0) return;
    this.#stopWatching = directories.onChange(() => {
      if (this.seedsOf(mesh).length === 0) return;
      this.#stopWatching();
      this.#save.run();
    });
  }

  /**
   * Saves this node's new addresses in `membership.json` in its data directory, from which `mesh invite` reads them.
   */
  addressesChanged(): void {
    if (this.#saveTimer !== undefined) this.#save.run();
  }

  stop(): void {
    clearInterval(this.#saveTimer);
    this.#stopWatching();
    this.#stopWatchingRules();
    if (this.#saveTimer !== undefined) this.#save.run();
    this.#save.end();
    this.rules.stop();
  }

  /** Handles a broadcast that carries a document signed by an authority. Returns false for any other broadcast. */
  received(mesh: Swarm, content: Uint8Array): boolean {
    if (content[0] === RULES_LEAD) {
      this.rules.take(mesh, [content]);
      return true;
    }
    if (!LEADS.includes(content[0])) return false;
    const outcome = this.#parts.admissions.offer(mesh.mesh, content);
    if (outcome === "applied") this.#apply(mesh, content);
    else if (outcome === "conflict") {
      this.#parts.problems.raise(
        NODE_PROBLEMS["conflicting-documents"],
        `${content[0] === LINKS_LEAD ? "links" : "charter"} of ${mesh.mesh}`,
        new MeshError(
          "MESH_E_AUTHORITY",
          `two different ${content[0] === LINKS_LEAD ? "lists of links" : "charters"} of ${mesh.mesh} have the same serial; sign a new one`,
        ),
      );
    }
    return true;
  }

  /**
   * Called when a peer reports the version number (`serial`) of its charter during a directory sync. If the peer has
   * missed the newest charter, this node broadcasts the charter again.
   */
  peerHas(mesh: string, serial: number): void {
    const topic = this.#parts.swarms.find((candidate) => candidate.mesh === mesh);
    const charter = this.#repeats.get(mesh)?.peerHas(serial, performance.now());
    if (topic !== undefined && charter !== undefined) this.#parts.broadcast(topic, charter);
  }

  /**
   * Called when a member reports which versions (`serials`) it has of the signed documents about linked meshes, such as
   * the list of links. If this node lacks any of these versions, it fetches the documents from that member.
   */
  async peerHasLinks(mesh: string, serials: readonly number[], peerId: string): Promise<void> {
    const { swarms, admissions } = this.#parts;
    const isLacking = admissions.links.of(mesh)?.lacks(serials) === true;
    const news = isLacking ? await this.#documents.takeFrom(peerId, mesh) : 0;
    if (news !== undefined && news > 0) this.#changed();
    if (news !== undefined && mesh === swarms[0]?.mesh) admissions.links.memberHas(serials);
  }

  #apply(mesh: Swarm, content: Uint8Array): void {
    const charter = this.#parts.admissions.of(mesh.mesh)?.charter?.bytes;
    this.#changed(charter !== undefined && Buffer.from(charter).equals(content) ? mesh : undefined);
  }

  /**
   * Saves the changed charters and link documents, and checks whether they still admit each connected peer. `ofCharter`
   * is the mesh whose charter has changed. It is undefined if the change concerns a list of links or a document of a
   * linked mesh.
   */
  #changed(ofCharter?: Swarm): void {
    const { transport, admissions, hello } = this.#parts;
    this.#save.run();
    if (ofCharter === undefined) admissions.links.documentsChanged();
    transport.setHello({ ...hello, credentials: admissions.credentials() });
    if (ofCharter !== undefined) {
      transport.setAlpns(admissions.alpns());
      // Remove the members that lost access from the membership protocol before closing their connections. In the
      // opposite order, the protocol would see the lost connections and mark these members as suspected.
      this.#onCharter(ofCharter);
    }
    transport.judgeAgain();
  }

  #write(): void {
    const { options, identity, swarms, followed, admissions } = this.#parts;
    // Check that no other node has taken over the data directory, so that this node does not overwrite that node's
    // pass.
    identity.holdDirectory();
    const ownSeeds = this.#parts.seeds();
    const meshes = [...followed].map(([mesh, stored]): [string, StoredMesh] => {
      const seeds = this.#chooseSeeds(mesh, this.#nextSeeds.get(mesh) ?? stored.seeds);
      this.#nextSeeds.set(mesh, seeds);
      const charter = admissions.of(mesh)?.charter?.bytes;
      const links = admissions.links.of(mesh)?.documents();
      return [mesh, { ...stored, charter, links, rulesSeen: admissions.rulesSeenIn(mesh), seeds }];
    });
    writeMembership(options.dataDir, {
      mesh: swarms[0]!.mesh,
      type: options.type,
      addresses: ownSeeds.map(({ address }) => address),
      relay: ownSeeds[0]?.relay,
      meshes: new Map(meshes),
    });
  }

  /** Returns the seeds for this node's next start: the present members, and some of the `previous` seeds. */
  #chooseSeeds(mesh: string, previous: readonly string[]): readonly string[] {
    const present = this.seedsOf(mesh);
    if (present.length === 0) return previous;
    // Keep the seeds that have a host name, because a host name stays valid when its address changes. They cannot be
    // rebuilt from the members' records, which contain only IP addresses.
    const named = previous.filter(hasName).slice(0, MAX_NAMED);
    // Keep the seeds of issuers too, because tickets need an issuer to stay at its address. The present members may
    // never come back, and a node that remembered only them would not find its mesh again.
    const issuers = new Set(this.#parts.admissions.of(mesh)?.charter?.issuers.map(({ id }) => id));
    for (const seed of present) issuers.delete(parseSeed(seed).id);
    const ofIssuers = previous.filter((seed) => !hasName(seed) && issuers.has(parseSeed(seed).id));
    return [...named, ...present, ...ofIssuers.slice(0, MAX_ADDRESSES)];
  }

  /**
   * Returns seeds for the members that this node has known longest. These members are the most likely to be still
   * running when this node next starts.
   */
  seedsOf(mesh: string): string[] {
    return (
      this.#parts.directories
        .entries({ mesh })
        .filter(({ id, record }) => id !== this.#parts.transport.id && record.addresses.length > 0)
        .sort((a, b) => a.firstSeenAtMs - b.firstSeenAtMs)
        .slice(0, MAX_SEEDS)
        .flatMap(({ id, record }) =>
          record.addresses.map((address, rank) => ({
            rank,
            seed: formatSeed({ id, address, relay: record.relayUrl }),
          })),
        )
        // List the first address of every member before any second address.
        .sort((a, b) => a.rank - b.rank)
        .slice(0, MAX_ADDRESSES)
        .map(({ seed }) => seed)
    );
  }
}

function hasName(seed: string): boolean {
  const address = parseHostAddress(parseSeed(seed).address);
  return !("why" in address) && address.isName;
}
