/**
 * Finds nodes in other meshes, which this node calls without joining them. To search a mesh, this node asks one of that
 * mesh's members for matching nodes. Every member knows its whole mesh, so a contact will do, and so will any node that
 * an earlier search has found. This node then dials one of the matching nodes, and the connection proves that node's
 * id.
 *
 * The addresses in another mesh's link code may be missing or outdated. This node therefore also asks the nodes that
 * have called from that mesh (see `called`).
 *
 * For a mesh without contacts, this node looks up the mesh's speakers in the backbone. Each speaker publishes the seed
 * of a member to ask. That member must then prove which mesh it belongs to.
 *
 * If a matching node fails or refuses a call, it is forgotten, and the next matching node is dialled. If none is left,
 * the search is repeated. A search times out after 4 s.
 *
 * The node owns this object. It caches search results in `RemoteAnswers`. For each of up to `MAX_MESHES` meshes, it
 * also remembers up to `MAX_HELPERS` members to ask.
 */

import { dropOldest, MeshError, nearestWord } from "@meshwork/base";
import { describe } from "@meshwork/events/values";
import {
  formatSeed,
  isRefusalCode,
  longerName,
  NAME_ID_DIGITS,
  parseName,
  resolveName,
  type Seed,
} from "@meshwork/protocol";
import { CloseCode, type Transport } from "@meshwork/transport";
import { reachableAt } from "../addresses/reachable-at.js";
import type { MeshAdmissions } from "../admission/mesh-admissions.js";
import type { CallableMesh, RemoteDirectoryEntry } from "../api/types.js";
import type { Swarm } from "../config/meshes.js";
import type { ResolvedOptions } from "../config/options.js";
import { decodeRemoteDirectory, MAX_FOUND, type MemberFilter, matchesFilter } from "../directory/remote-directory.js";
import { homeOf } from "../directory/speaker-home.js";
import { type PeerLiveness, SILENT_MS } from "../mesh/peer-liveness.js";
import { SeedAddresses } from "../mesh/seed-addresses.js";
import type { Calls } from "../messages/calls.js";
import { asMeshError } from "../messages/request-client.js";
import { sample } from "../values/sample.js";
import { DIRECTORY_OPERATION } from "./directory-answers.js";
import { withFailover } from "./failover.js";
import { RemoteAnswers, type RemoteNode } from "./remote-answers.js";

/** How many nodes of a mesh are remembered for later searches, besides its contacts. */
const MAX_HELPERS = 16;
/**
 * A search in another mesh first queries up to this many nodes that have recently called from that mesh. The configured
 * contacts come later, because their addresses may be outdated.
 */
const MAX_BEFORE_CONTACTS = 2;
const MAX_MESHES = 1_000;
/**
 * The timeout of a search for nodes in another mesh. It is shorter than the default timeout of the call that waits for
 * the search. The caller thus gets the search's error, which names the members that did not answer.
 */
const SEARCH_MS = 4_000;
const SILENT = new MeshError("MESH_E_UNREACHABLE", "no answer");
const LIVE: readonly string[] = ["alive", "suspected"];

export interface RemoteMeshesOptions {
  readonly options: ResolvedOptions;
  /** The meshes that this node takes part in, its own first. */
  readonly swarms: readonly Swarm[];
  readonly admissions: MeshAdmissions;
  readonly transport: Transport;
  readonly liveness: PeerLiveness;
  readonly calls: Calls;
  readonly answersAt: (id: string, address: string) => Promise<boolean>;
}

/** A node of a linked mesh. The node has called this mesh. */
interface Caller {
  readonly id: string;
  /** The address from which the caller connected. Undefined without a direct path. */
  readonly address: string | undefined;
}

interface Known {
  /**
   * The ids of the remote mesh's members that this node can ask for their directory. The member that answered most
   * recently comes first.
   */
  helpers: readonly string[];
  /** The monotonic time at which this node last called a node of the remote mesh. */
  calledAtMs: number | undefined;
  /**
   * The seeds that the mesh's speakers have published in the backbone. Empty if this node has contacts for the mesh.
   */
  homes: readonly Seed[];
  /** The remote mesh's nodes that have called this node's mesh, most recent first. */
  callers: readonly Caller[];
}

export class RemoteMeshes {
  readonly #options: RemoteMeshesOptions;
  readonly #addresses: SeedAddresses;
  readonly #answers = new RemoteAnswers();
  readonly #known = new Map<string, Known>();
  /** Maps each query to its running search. Callers with the same query share one search. */
  readonly #searches = new Map<string, Promise<readonly RemoteNode[]>>();
  /** Called when a linked mesh without any known address becomes reachable, because one of its nodes has called. */
  onReachable: (mesh: string) => void = () => {};

  constructor(options: RemoteMeshesOptions) {
    this.#options = options;
    this.#addresses = new SeedAddresses(options.transport, options.answersAt);
    options.calls.onFailed = (id) => this.forget(id);
  }

  sizes(): Record<string, number> {
    return {
      remoteAnswers: this.#answers.size,
      remoteSearches: this.#searches.size,
      remoteMeshes: this.#known.size,
    };
  }

  /** Stops checking the addresses to which the contacts' host names resolve. */
  stop(): void {
    this.#addresses.stop();
  }

  /**
   * Lists the meshes that this node can call, starting with its own. Each mesh is listed once. If this node is a member
   * or an observer of a mesh, any contact for that mesh is ignored, because the node's own directory already lists the
   * mesh's nodes.
   */
  callable(): readonly CallableMesh[] {
    const { swarms, admissions } = this.#options;
    const contacts = this.#contacts();
    // List the meshes that this node has found through the backbone and has called. Only for such meshes has the
    // backbone supplied seeds (`homes`). Checking `homes` leaves out formerly linked meshes, which may still be in
    // `#known`.
    const called = [...this.#known].filter(
      ([mesh, { calledAtMs, homes }]) => calledAtMs !== undefined && homes.length > 0 && !contacts.has(mesh),
    );
    const found = this.#backbone === undefined ? [] : called.map(([mesh]) => mesh);
    const others = [...contacts.keys(), ...found].filter((mesh) => !swarms.some((own) => own.mesh === mesh));
    const ageOf = (atMs: number) => Math.round(performance.now() - atMs);
    return [
      ...swarms.map(({ mesh, role }) => ({ mesh, as: role })),
      ...others.map((mesh) => {
        const seeds = contacts.get(mesh);
        const calledAtMs = this.#known.get(mesh)?.calledAtMs;
        const link = this.#ownLinks?.links.find(({ name }) => name === mesh);
        const guestMs = link && admissions.links.lastGuestMs(mesh);
        return {
          mesh,
          as: link ? ("link" as const) : seeds ? ("contact" as const) : ("backbone" as const),
          ...(seeds && { contacts: seeds.map(formatSeed) }),
          ...(calledAtMs !== undefined && { lastCallAgeMs: ageOf(calledAtMs) }),
          ...(link && { offers: link.offers }),
          ...(guestMs !== undefined && { lastGuestAgeMs: ageOf(guestMs) }),
        };
      }),
    ];
  }

  /** Finds a matching node in another mesh, connects to it, and returns it. */
  async select(mesh: string, filter: MemberFilter): Promise<RemoteNode> {
    // Check that the mesh can still be called before using a cached answer, because its link may have ended since.
    if (!this.#contacts().has(mesh) && this.#backbone === undefined) throw this.#unknownMesh(mesh);
    const remembered = this.#answers.get(questionOf(mesh, filter));
    if (remembered.length > 0) {
      const node = await this.#reachOneOf(remembered).catch(() => undefined);
      if (node !== undefined) return node;
    }
    return this.#reachOneOf(await this.find(mesh, filter));
  }

  /** Queries another mesh for matching nodes, without connecting to the nodes that it finds. */
  find(mesh: string, filter: MemberFilter): Promise<readonly RemoteNode[]> {
    const question = questionOf(mesh, filter);
    const search =
      this.#searches.get(question) ?? this.#search(mesh, filter).finally(() => this.#searches.delete(question));
    this.#searches.set(question, search);
    return search;
  }

  /** Connects to a contact, so that the contact learns this node's address. */
  async greet(contact: Seed): Promise<void> {
    this.#addresses.add(contact);
    await this.#addresses.connect(contact.id, { forCalls: true });
  }

  /**
   * Remembers a node of the linked mesh `mesh` that has called this mesh. Returns false, and remembers nothing, if
   * `mesh` is no longer linked or if the caller's address is already among that mesh's seeds. Whether the caller
   * belongs to `mesh` is verified later, when this node queries the caller.
   */
  called(mesh: string, caller: Caller): boolean {
    const contacts = this.#contacts().get(mesh);
    if (contacts === undefined || contacts.some(({ id, address }) => id === caller.id && address === caller.address))
      return false;
    const known = this.#knownOf(mesh);
    const isFirst = contacts.length === 0 && known.callers.length === 0 && known.helpers.length === 0;
    known.callers = [caller, ...known.callers.filter(({ id }) => id !== caller.id)].slice(0, MAX_HELPERS);
    if (isFirst) this.onReachable(mesh);
    return true;
  }

  /** Finds a node by its whole id. Returns undefined if no mesh has it. */
  async byId(id: string): Promise<RemoteNode | undefined> {
    const contacts = this.#contacts();
    const remembered = this.#answers.byId(id);
    const known = remembered && this.#seedsOf(remembered.mesh) ? remembered : undefined;
    const isAsked = (mesh: string) =>
      [...(this.#seedsOf(mesh) ?? []), ...(this.#known.get(mesh)?.callers ?? [])].some((node) => node.id === id) ||
      this.#known.get(mesh)?.helpers.includes(id) === true;
    const mesh = known?.mesh ?? [...contacts.keys(), ...this.#known.keys()].find(isAsked);
    if (mesh === undefined)
      return Promise.any([...contacts.keys()].map((name) => this.select(name, { id }))).catch(() => undefined);
    for (const seed of this.#seedsOf(mesh) ?? []) this.#addresses.add(seed);
    if (known === undefined) return this.#reachMember(mesh, id);
    await this.reach(known);
    return known;
  }

  /** Returns another node from the cached search result, for a call whose first node has failed. */
  another(mesh: string, filter: MemberFilter, except: ReadonlySet<string>): RemoteNode | undefined {
    const others = this.#answers.get(questionOf(mesh, filter)).filter(({ id }) => !except.has(id));
    return sample(others, 1, Math.random)[0];
  }

  /** Forgets a node that has failed or refused a call. */
  forget(id: string): void {
    this.#answers.forget(id);
  }

  async #reachOneOf(nodes: readonly RemoteNode[]): Promise<RemoteNode> {
    let failure: unknown;
    for (const [index, node] of sample(nodes, nodes.length, Math.random).entries()) {
      try {
        await this.reach(node, index < nodes.length - 1);
        return node;
      } catch (error) {
        this.forget(node.id);
        failure = error;
      }
    }
    throw failure;
  }

  /**
   * Connects to the node, or checks that an existing connection is alive. `hasOthers` means that the caller has other
   * nodes to try, and shortens the timeout.
   */
  async reach(
    { mesh, id, relayNode }: { readonly mesh: string; readonly id: string; readonly relayNode?: string | undefined },
    hasOthers = false,
  ): Promise<void> {
    const { transport, liveness } = this.#options;
    // Check that an existing connection is still alive. This node receives no gossip from the other mesh, so nobody
    // tells it if the peer has died.
    const isAlive = transport.isConnected(id) && (await liveness.isAlive(id));
    if (!isAlive) {
      if (hasOthers && transport.isConnected(id)) throw new MeshError("MESH_E_UNREACHABLE", `${id} is silent`);
      transport.disconnect(id, CloseCode.probeTimeout);
      // The node `id` may use a relay, which runs on the member `relayNode`. That relay serves only nodes that are
      // connected to `relayNode`, so dial `relayNode` too. Do not wait for that dial, because a direct path may work
      // without the relay.
      if (relayNode !== undefined && relayNode !== id && !transport.isConnected(relayNode))
        this.#addresses.connect(relayNode, { forCalls: true }).catch(() => {});
      await this.#addresses.connect(id, { forCalls: true, ...(hasOthers && { timeoutMs: SILENT_MS }) });
    }
    if (!this.#isMember(mesh, id)) throw new MeshError("MESH_E_OTHER_AUTHORITY", `${id} has no pass for ${mesh}`);
    this.#knownOf(mesh).calledAtMs = performance.now();
  }

  /**
   * Connects to a node of another mesh by its id alone. The node's type is taken from the hello message with which the
   * node introduces itself.
   */
  async #reachMember(mesh: string, id: string): Promise<RemoteNode> {
    await this.reach({ mesh, id });
    const hello = this.#options.transport.peer(id)?.hello;
    return nodeOf(mesh, { id, type: parseName(hello?.name ?? "")?.type ?? "" });
  }

  /**
   * Whether the connected node has proven with a pass that it belongs to `mesh`. No proof is needed for an open mesh.
   */
  #isMember(mesh: string, id: string): boolean {
    const { options, transport, admissions } = this.#options;
    const needsNoProof = options.contacts.has(mesh) && !admissions.links.contacts().has(mesh);
    return needsNoProof || admissions.links.peerOf(id, transport.peer(id)?.hello)?.mesh === mesh;
  }

  /** Searches another mesh for nodes that match the filter. Returns at least one node, or throws. */
  async #search(mesh: string, filter: MemberFilter): Promise<readonly RemoteNode[]> {
    const { transport } = this.#options;
    const seeds = this.#contacts().get(mesh) ?? (await this.#seedsFromBackbone(mesh));
    for (const seed of seeds) this.#addresses.add(seed);
    const known = this.#knownOf(mesh);
    known.homes = this.#contacts().has(mesh) ? [] : seeds;
    const callers = known.callers.slice(0, seeds.length > 0 ? MAX_BEFORE_CONTACTS : MAX_HELPERS);
    // `callers` are nodes of the other mesh that have called this node. Give their addresses to the transport only now,
    // when a search needs them. If every incoming call added an address, the other mesh could fill the transport's
    // address table.
    for (const { id, address } of callers) transport.learnAddresses(id, address === undefined ? [] : [address]);
    // First ask the remote mesh's nodes that have called this node recently, because they are probably alive.
    const helpers = [...callers.map(({ id }) => id), ...known.helpers];
    const members = new Map(helpers.map((id) => [id, id.slice(0, NAME_ID_DIGITS)]));
    for (const { id } of seeds)
      members.set(id, seeds.flatMap((seed) => (seed.id === id ? seed.address : [])).join(" or "));
    if (members.size === 0) {
      const how = "ask its operator for the one that mesh link prints while a node runs there";
      throw new MeshError(
        "MESH_E_UNREACHABLE",
        `the link code of ${mesh} had no address, and none of its nodes has called; ${how}`,
      );
    }
    const { from, entries } = await this.#ask(mesh, members, filter).catch((error: unknown) => {
      // The query has failed. Drop the cached speakers, so that the next search asks the backbone for the current
      // speakers.
      const backbone = this.#contacts().has(mesh) ? undefined : this.#backbone;
      if (backbone !== undefined) this.#answers.set(questionOf(backbone, { type: mesh }), []);
      throw error;
    });
    // Keep only nodes of the answering member's own mesh, because earlier versions also list the meshes that they
    // observe.
    const theirMesh = transport.peer(from)?.hello?.mesh;
    const isWanted = (entry: RemoteDirectoryEntry) =>
      entry.mesh === theirMesh && LIVE.includes(entry.state) && matchesFilter(entry, filter);
    const found = sample(entries.filter(isWanted), MAX_FOUND, Math.random);
    for (const entry of found) {
      transport.learnAddresses(entry.id, reachableAt(entry));
      if (entry.relayNode !== undefined) transport.learnAddresses(entry.relayNode.id, entry.relayNode.addresses);
    }
    known.helpers = [...new Set([from, ...found.map(({ id }) => id), ...known.helpers])].slice(0, MAX_HELPERS);
    const nodes = found.map((entry) => nodeOf(mesh, entry));
    checkFound(mesh, filter, nodes);
    this.#answers.set(questionOf(mesh, filter), nodes);
    return nodes;
  }

  /**
   * Asks members of `mesh` for the nodes that match `filter`, until one member answers. If a member has not answered
   * after 1.5 s, the next member is asked too. If all fail and one of them has refused this node, throws that refusal.
   * Otherwise throws MESH_E_UNREACHABLE, with a list of the members that were asked. `members` maps the id of each
   * member to ask to its description in that list.
   */
  async #ask(mesh: string, members: ReadonlyMap<string, string>, filter: MemberFilter) {
    const { calls, liveness } = this.#options;
    const failures = new Map<string, MeshError>();
    const ids = [...members.keys()].map((id) => ({ id }));
    try {
      return await withFailover({
        liveness,
        first: ids[0]!,
        isIdempotent: true,
        signal: AbortSignal.timeout(SEARCH_MS),
        next: (tried) => ids.find(({ id }) => !tried.has(id)),
        ask: async ({ id }, signal) => {
          if (signal.aborted) throw SILENT;
          failures.set(id, SILENT);
          try {
            const { body } = await calls.request(() => this.#reachMember(mesh, id), DIRECTORY_OPERATION, filter, {
              signal,
            });
            return { from: id, entries: decodeRemoteDirectory(body) };
          } catch (error) {
            if (!signal.aborted) failures.set(id, asMeshError(error));
            // Report every failure as MESH_E_UNREACHABLE (`SILENT`). After that error, the query is retried at the
            // remote mesh's next member.
            throw SILENT;
          }
        },
      });
    } catch {
      const refusal = [...failures.values()].find(({ code }) => isRefusalCode(code));
      if (refusal !== undefined) throw refusal;
      const asked = [...failures].map(([id, { message, detail }]) => `${members.get(id)} (${detail || message})`);
      throw new MeshError("MESH_E_UNREACHABLE", `no known node of the mesh ${mesh} answers: ${asked.join(", ")}`);
    }
  }

  get #ownLinks() {
    const { options, admissions } = this.#options;
    return admissions.links.of(options.mesh);
  }

  /** The name of this mesh's backbone, if it has one. */
  get #backbone(): string | undefined {
    return this.#ownLinks?.backbone?.name;
  }

  /**
   * Returns the seeds of other meshes, by the name that this node uses for each mesh. It merges the option `contacts`
   * with the seeds in the links, which may change at any time.
   */
  #contacts(): ReadonlyMap<string, readonly Seed[]> {
    const { options, admissions } = this.#options;
    const all = new Map(options.contacts);
    for (const [mesh, seeds] of admissions.links.contacts()) all.set(mesh, [...seeds, ...(all.get(mesh) ?? [])]);
    return all;
  }

  /**
   * Returns another mesh's seeds. They come from the option `contacts` or from a link, or else from an earlier lookup
   * in the backbone. Returns undefined if none of these sources knows the mesh.
   */
  #seedsOf(mesh: string): readonly Seed[] | undefined {
    return this.#contacts().get(mesh) ?? (this.#backbone === undefined ? undefined : this.#known.get(mesh)?.homes);
  }

  /**
   * Queries the backbone for the mesh's speakers, and returns the seeds that they publish. Throws if there are none.
   */
  async #seedsFromBackbone(mesh: string): Promise<readonly Seed[]> {
    const backbone = this.#backbone;
    if (backbone === undefined) throw this.#unknownMesh(mesh);
    const filter = { type: mesh };
    const remembered = this.#answers.get(questionOf(backbone, filter));
    try {
      const speakers = remembered.length > 0 ? remembered : await this.#search(backbone, filter);
      const seeds = speakers.flatMap(({ home }) => home ?? []);
      if (seeds.length > 0) return seeds;
    } catch (error) {
      if (!(error instanceof MeshError) || error.code !== "MESH_E_NO_CANDIDATE") throw error;
    }
    throw this.#unknownMesh(mesh);
  }

  #knownOf(mesh: string): Known {
    const known = this.#known.get(mesh) ?? { helpers: [], calledAtMs: undefined, homes: [], callers: [] };
    this.#known.set(mesh, known);
    const contacts = this.#contacts();
    for (const name of this.#known.keys())
      if (!contacts.has(name) && this.#backbone === undefined) this.#known.delete(name);
    dropOldest(this.#known, MAX_MESHES);
    return known;
  }

  #unknownMesh(mesh: string): MeshError {
    const names = [...this.#options.swarms.map((own) => own.mesh), ...this.#contacts().keys()];
    const nearest = nearestWord(names, mesh);
    const hint = nearest === undefined ? `known are ${names.join(", ")}` : `did you mean ${nearest}?`;
    return new MeshError("MESH_E_UNKNOWN_MESH", `${describe(mesh)} (${hint})`);
  }
}

function nodeOf(
  mesh: string,
  { id, type, relayNode, tags }: Partial<RemoteDirectoryEntry> & { readonly id: string; readonly type: string },
): RemoteNode {
  const name = longerName(mesh, type, id, NAME_ID_DIGITS);
  return { id, mesh, type, name, relayNode: relayNode?.id, home: homeOf({ tags }) };
}

function questionOf(mesh: string, { type, id, keeps, tags = {} }: MemberFilter): string {
  return JSON.stringify([mesh, type, id, keeps, Object.entries(tags).sort()]);
}

/** Throws if no node was found, or if an id prefix matches several nodes. */
function checkFound(mesh: string, filter: MemberFilter, nodes: readonly RemoteNode[]): void {
  if (filter.id !== undefined)
    resolveName(nodes, filter.type === undefined ? filter.id : `${mesh}.${filter.type}.${filter.id}`);
  else if (nodes.length === 0) throw new MeshError("MESH_E_NO_CANDIDATE", describe({ mesh, ...filter }));
}
