/**
 * Lets a member call a leaf, although leaves accept no connections. The member asks the keepers for the leaf's home,
 * and that home tells the leaf to dial the member. Requests and streams then use this direct connection, so no home can
 * read them or forge their sender.
 *
 * `MemberLeaves` owns this object. The object remembers at most `MAX_CALLED` names of leaves, and runs at most one
 * search per name at a time.
 */
import { randomBytes } from "node:crypto";
import { MeshError, setNewest } from "@meshwork/base";
import { textOf } from "@meshwork/events/values";
import {
  LEAF_DIAL,
  LEAF_LIMITS,
  LEAF_OPERATIONS,
  LEAF_STATUS,
  LEAF_STATUS_REPLY,
  LEAVES_FOUND,
  nodeName,
  parseNameQuery,
  resolveName,
} from "@meshwork/protocol";
import { CloseCode } from "@meshwork/transport";
import { introduce } from "../addresses/reachable-at.js";
import type { Handler } from "../api/types.js";
import { SILENT_MS } from "../mesh/peer-liveness.js";
import type { Callee } from "../messages/calls.js";
import type { Home } from "./home.js";
import type { KnownLeaves } from "./known-leaves.js";
import { ANSWER_MS, ask, type LeafParts } from "./leaf-parts.js";
import { isWitness } from "./leaf-reports.js";
import { statusMessage } from "./proofs.js";

const MAX_CALLED = 4_096;
/**
 * The maximum number of keepers that are asked where a leaf is. Keepers of the roster are asked first, because they
 * know the home of every leaf.
 */
const MAX_ASKED = 16;
const MAX_NAME_BYTES = 256;

interface Located {
  readonly id: string;
  readonly type: string;
  readonly home: string;
}

export class LeafCalls {
  readonly #parts: LeafParts;
  readonly #known: KnownLeaves;
  readonly #home: Home;
  readonly #called = new Map<string, Callee>();
  readonly #searches = new Map<string, Promise<Callee | undefined>>();

  readonly handlers: Readonly<Record<string, Handler>> = {
    [LEAF_OPERATIONS.find]: ({ body }) => {
      const name = Buffer.from(body.subarray(0, MAX_NAME_BYTES)).toString();
      return { body: LEAVES_FOUND.encode({ leaves: this.#matching(name) }) };
    },
    [LEAF_OPERATIONS.dial]: ({ from, body, signal }) => {
      const { id, ...caller } = LEAF_DIAL.decode(body);
      return this.#forward(id, LEAF_OPERATIONS.dial, LEAF_DIAL.encode({ ...caller, id: from.id }), signal);
    },
    [LEAF_OPERATIONS.status]: ({ body, signal }) =>
      this.#forward(LEAF_STATUS.decode(body).id, LEAF_OPERATIONS.status, body, signal),
  };

  constructor(parts: LeafParts, known: KnownLeaves, home: Home) {
    this.#parts = parts;
    this.#known = known;
    this.#home = home;
  }

  sizes(): Record<string, number> {
    return { leavesCalled: this.#called.size, leafSearches: this.#searches.size };
  }

  async #forward(
    leaf: string,
    operation: string,
    body: Uint8Array,
    signal: AbortSignal,
  ): Promise<{ readonly body: Uint8Array }> {
    if (!this.#home.has(leaf)) throw new MeshError("MESH_E_REFUSED", "the leaf has left this home");
    try {
      return { body: await ask(this.#parts, leaf, operation, body, { signal }) };
    } catch (cause) {
      // Leaves often lose their connection. Refuse the request, because any other error is logged as a failed handler.
      throw new MeshError("MESH_E_REFUSED", textOf(cause), { cause });
    }
  }

  #matching(name: string): Located[] {
    const entries = this.#known.names.matching(name).slice(0, LEAF_LIMITS.found);
    return entries.map(({ id, type }) => ({ id, type, home: this.#known.get(id)!.home }));
  }

  /**
   * Searches for the leaf with this name or id, and connects to it. If the name cannot belong to a leaf, the function
   * returns undefined at once instead of a promise. If the search finds no leaf, the promise resolves with undefined.
   */
  reach(name: string): Promise<Callee | undefined> | undefined {
    const mayBeElsewhere = () =>
      parseNameQuery(name) !== undefined && !this.#parts.directories.hasDeparted(name) && this.#otherHomes().length > 0;
    if (this.#matching(name).length === 0 && !this.#called.has(name) && !mayBeElsewhere()) return undefined;
    const search = this.#searches.get(name) ?? this.#reach(name).finally(() => this.#searches.delete(name));
    this.#searches.set(name, search);
    return search;
  }

  async #reach(name: string): Promise<Callee | undefined> {
    const { options, identity } = this.#parts;
    const called = this.#called.get(name);
    if (called !== undefined && (await this.#isConnected(called.id))) return called;
    this.#called.delete(name);
    const own = this.#matching(name);
    const found = own.length > 0 ? own : await this.#search(name);
    if (found.length === 0) return undefined;
    const { mesh } = options;
    const { id, type } = resolveName([...new Map(found.map((each) => [each.id, { ...each, mesh }])).values()], name);
    const leaf = { id, name: nodeName(mesh, type, id) };
    const homes = [...new Set(found.map(({ home }) => home))];
    if (homes.includes(identity.id) && this.#home.has(id)) return leaf;
    if (!(await this.#isConnected(id))) await this.#letDial(leaf, homes);
    setNewest(this.#called, name, leaf, MAX_CALLED);
    return leaf;
  }

  /**
   * Probes the leaf's connection, because it still looks open for over a minute after the leaf has lost power or
   * changed its address.
   */
  async #isConnected(id: string): Promise<boolean> {
    const { transport, liveness } = this.#parts;
    if (transport.isConnected(id) && (await liveness.isAlive(id))) return true;
    transport.disconnect(id, CloseCode.probeTimeout);
    return false;
  }

  /**
   * Asks each of `homes` to tell the leaf to dial this node. There can be several homes, because a leaf that has moved
   * stays listed at its former home for a while.
   */
  async #letDial({ id, name }: Callee, homes: readonly string[]): Promise<void> {
    const { directories, identity } = this.#parts;
    const { addresses, relayUrl } = directories.resolve(identity.id).record;
    const body = LEAF_DIAL.encode({ id, addresses, relayUrl });
    await Promise.any(homes.map((home) => this.#askHome(home, LEAF_OPERATIONS.dial, body))).catch(
      ({ errors: [cause] }) => {
        throw new MeshError(
          "MESH_E_UNREACHABLE",
          `the leaf ${name} could not connect to this node: ${cause.detail ?? cause.message}`,
          { cause },
        );
      },
    );
  }

  #otherHomes(): string[] {
    const { directories, options, identity } = this.#parts;
    return directories
      .entries({ mesh: options.mesh })
      .filter(({ id, record }) => record.takesLeaves && id !== identity.id)
      .sort((one, other) => Number(isWitness(other)) - Number(isWitness(one)))
      .slice(0, MAX_ASKED)
      .map(({ id }) => id);
  }

  async #search(name: string): Promise<Located[]> {
    const askOne = async (home: string) =>
      LEAVES_FOUND.decode(await this.#askHome(home, LEAF_OPERATIONS.find, Buffer.from(name), SILENT_MS)).leaves;
    return (await Promise.all(this.#otherHomes().map((home) => askOne(home).catch(() => [])))).flat();
  }

  async #askHome(home: string, operation: string, body: Uint8Array, timeoutMs = ANSWER_MS): Promise<Uint8Array> {
    introduce(this.#parts.transport, this.#parts.directories.resolve(home));
    return ask(this.#parts, home, operation, body, { timeoutMs });
  }

  /**
   * Sends the request `mesh.topic.status` to a leaf through its home, so that the leaf need not open another
   * connection.
   */
  async status(id: string, home: string, body: Uint8Array, timeoutMs?: number): Promise<Uint8Array> {
    const question = LEAF_STATUS.encode({ id, nonce: randomBytes(16), body });
    const reply = LEAF_STATUS_REPLY.decode(await this.#askHome(home, LEAF_OPERATIONS.status, question, timeoutMs));
    if (this.#parts.verifier.verify(id, statusMessage(question, reply.body), reply.signature)) return reply.body;
    throw new MeshError("MESH_E_PROTOCOL", `${home} has answered in the name of the leaf ${id}`);
  }
}
