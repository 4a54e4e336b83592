/**
 * Answers `mesh.directory`, with which another node asks for this node's whole directory, or for the members that match
 * a filter.
 */
import { NotOffered } from "@meshwork/base";
import { type DirectoryEntry, keepsTopic, parseKeptName } from "@meshwork/protocol";
import type { LinkedPeer } from "@meshwork/transport";
import type { LinkedMeshes } from "../admission/linked-meshes.js";
import type { Handler } from "../api/types.js";
import type { Directories } from "../directory/directories.js";
import type { PeerViews } from "../directory/peer-view.js";
import {
  encodeFound,
  encodeRemoteDirectory,
  MAX_FOUND,
  type MemberFilter,
  matchesFilter,
  readFilter,
} from "../directory/remote-directory.js";
import { homeOf } from "../directory/speaker-home.js";
import { sample } from "../values/sample.js";

export const DIRECTORY_OPERATION = "mesh.directory";

export interface DirectoryAnswersOptions {
  /** The node's own mesh. */
  readonly mesh: string;
  readonly directories: Directories;
  readonly links: LinkedMeshes;
  readonly views: PeerViews;
}

export class DirectoryAnswers {
  readonly #options: DirectoryAnswersOptions;

  constructor(options: DirectoryAnswersOptions) {
    this.#options = options;
  }

  readonly answer: Handler = ({ from, json }) => {
    const filter = readFilter(json());
    if (from.guest !== undefined) return { body: this.#offered(from.guest, filter ?? {}) };
    return { body: filter === undefined ? this.tell(from.id) : this.#find(from.id, filter) };
  };

  /** Encodes all members that the peer may know of. */
  tell(peerId: string): string {
    const { directories, views } = this.#options;
    const { hasMesh } = views.of(peerId);
    const live = directories.entries().filter(({ mesh }) => hasMesh(mesh));
    const departed = directories.departed().filter(({ entry }) => hasMesh(entry.mesh));
    return encodeRemoteDirectory(live, performance.now(), departed);
  }

  /**
   * Returns up to `MAX_FOUND` matching members of this node's own mesh, for a peer that calls the mesh without joining
   * it.
   */
  #find(peerId: string, filter: MemberFilter): string {
    const { views, mesh } = this.#options;
    return views.of(peerId).hasMesh(mesh) ? this.#sample(filter) : "[]";
  }

  /** Answers a guest's query with only the members that the guest may call. */
  #offered(guest: LinkedPeer, filter: MemberFilter): string {
    const { links, directories, mesh } = this.#options;
    if (links.isBackboneOf(guest)) {
      const speakers = directories.entries({ mesh }).filter((entry) => {
        return homeOf(entry.record) !== undefined && matchesFilter({ ...entry, tags: entry.record.tags }, filter);
      });
      return encodeFound(sample(speakers, MAX_FOUND, Math.random), performance.now(), () => undefined);
    }
    const { tenant, topic = "" } = parseKeptName(filter.keeps ?? "") ?? {};
    if (tenant !== undefined) return this.#keepersOf(guest, tenant, topic);
    const offers = links.typesFor(guest);
    if (filter.type !== undefined && !offers.includes(filter.type))
      throw new NotOffered(links.missingOffer(guest, filter.type));
    if (offers.length === 0 && topic !== "") throw new NotOffered(links.missingOffer(guest, `topic:${topic}`));
    const keeps = filter.keeps && `@${guest.mesh}/${filter.keeps}`;
    return this.#sample({ ...filter, keeps }, offers);
  }

  /** Returns the keepers from which a guest can read a topic of this mesh. */
  #keepersOf(guest: LinkedPeer, owner: string, topic: string): string {
    const { links, mesh } = this.#options;
    if (owner !== mesh || !links.topicsFor(guest).includes(topic))
      throw new NotOffered(links.missingOffer(guest, `topic:${topic}`));
    return this.#sample({ keeps: topic }, "all types");
  }

  /**
   * Returns a random sample of the members that match `filter`. For a guest, `offers` lists the node types that may be
   * returned. `offers` is undefined if the caller is not a guest.
   */
  #sample(filter: MemberFilter, offers?: readonly string[] | "all types"): string {
    const { directories, mesh } = this.#options;
    const members = directories.entries({ mesh });
    const isOffered = ({ type, record }: DirectoryEntry) =>
      offers === undefined || ((offers === "all types" || offers.includes(type)) && record.admitsGuests === true);
    const isKeeper = ({ record }: DirectoryEntry) =>
      filter.keeps === undefined || keepsTopic(record.keeps, filter.keeps);
    const matching = members.filter(
      (entry) => isOffered(entry) && isKeeper(entry) && matchesFilter({ ...entry, tags: entry.record.tags }, filter),
    );
    const relayNodeOf = ({ record: { relayUrl } }: DirectoryEntry) =>
      offers && members.find(({ record }) => record.servesRelay === true && record.relayUrl === relayUrl);
    const found = sample(matching, MAX_FOUND, Math.random);
    // `offers` is "all types" when a guest is looking for a topic's keepers. Hide the keepers' tags, because the guest
    // only needs to know how to reach the keepers.
    const shown = offers === "all types" ? found.map(withoutTags) : found;
    return encodeFound(shown, performance.now(), relayNodeOf);
  }
}

function withoutTags(entry: DirectoryEntry): DirectoryEntry {
  const { tags: _, ...record } = entry.record;
  return { ...entry, record };
}
