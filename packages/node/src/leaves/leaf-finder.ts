/**
 * Finds the member that a leaf calls, and connects to it. A new connection costs about 16 kB of traffic, so the leaf
 * prefers members that are already connected. To find other members, the leaf queries its home.
 *
 * `NodeRuntime` owns this object, which caches the home's last `MAX_ANSWERS` answers.
 */

import { MeshError, setNewest } from "@meshwork/base";
import { describe } from "@meshwork/events/values";
import { type DirectoryEntry, type Named, parseNameQuery, resolveName, toName } from "@meshwork/protocol";
import type { Target } from "../api/types.js";
import { decodeRemoteDirectory, type MemberFilter, matchesFilter } from "../directory/remote-directory.js";
import type { Callee } from "../messages/calls.js";
import { DIRECTORY_OPERATION } from "../targets/directory-answers.js";
import type { TargetFinder } from "../targets/requests.js";
import { deadlineOf, type TimeLimit, within } from "../timers/shared-timer.js";
import { checkTarget } from "../values/arguments.js";
import type { Leaf } from "./leaf.js";
import type { Reachable } from "./leaf-dialer.js";
import { ask, type LeafParts } from "./leaf-parts.js";

const MAX_ANSWERS = 64;

type Member = Callee & Reachable & Named & Pick<MemberFilter, "tags">;

export class LeafFinder implements TargetFinder {
  readonly #parts: LeafParts;
  readonly #leaf: Leaf;
  readonly #answers = new Map<string, readonly Member[]>();

  constructor(parts: LeafParts, leaf: Leaf) {
    this.#parts = parts;
    this.#leaf = leaf;
  }

  find(target: Target, call: TimeLimit): Callee | Promise<Callee> {
    const { transport, directories, identity } = this.#parts;
    const filter = this.#filterOf(target);
    const self = directories.byId(identity.id);
    const includesSelf = typeof target !== "string" && target.includeSelf === true && target.pick !== "others";
    const mayBeSelf = filter.id !== undefined || includesSelf;
    if (self !== undefined && mayBeSelf && matchesFilter(self.record, filter)) return self;
    const connected = this.#known(filter).find(({ id }) => transport.isConnected(id));
    return connected ?? within(deadlineOf(call), this.#search(target, filter, call), "no connection");
  }

  listed(): DirectoryEntry {
    throw new MeshError("MESH_E_LEAF", "it has no list of members, and does not follow their figures");
  }

  another(target: Target, except: ReadonlySet<string>): Callee | undefined {
    return this.#known(this.#filterOf(target)).find(({ id }) => !except.has(id));
  }

  reach(member: Member): Promise<void> {
    return this.#leaf.dialer.connect(member);
  }

  #keepers(filter: MemberFilter): readonly Member[] {
    return this.#leaf.members.keepers
      .map(({ name, record }) => ({ ...record, name }))
      .filter((keeper) => matchesFilter(keeper, filter));
  }

  #known(filter: MemberFilter): readonly Member[] {
    return [...this.#keepers(filter), ...(this.#answers.get(JSON.stringify(filter)) ?? [])];
  }

  async #search(target: Target, filter: MemberFilter, call: TimeLimit): Promise<Callee> {
    const home = await this.#leaf.members.home(call);
    const keepers = this.#keepers(filter);
    const isKnown = keepers.length > 0 && (filter.id !== undefined || keepers[0]!.id === home.id);
    const found = isKnown
      ? keepers
      : decodeRemoteDirectory(await ask(this.#parts, home.id, DIRECTORY_OPERATION, filter));
    if (!isKnown) setNewest(this.#answers, JSON.stringify(filter), found, MAX_ANSWERS);
    const code = filter.id === undefined ? "MESH_E_NO_CANDIDATE" : "MESH_E_UNKNOWN_NAME";
    let failure: unknown = new MeshError(code, `${describe(target)}; a leaf can call members, but no other leaves`);
    for (const member of filter.id !== undefined && found.length > 1
      ? [resolveName<Member>(found, filter.id)]
      : found) {
      try {
        await this.reach(member);
        return member;
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  }

  #filterOf(target: Target): MemberFilter {
    checkTarget(target);
    const { mesh, ...filter } =
      typeof target === "string" ? ofName(target) : target.id === undefined ? ofSelection(target) : ofName(target.id);
    if (mesh === undefined || mesh === this.#parts.options.mesh) return filter;
    throw new MeshError("MESH_E_LEAF", `it reaches only its own mesh, and not ${describe(mesh)}`);
  }
}

type Wanted = MemberFilter & { readonly mesh?: string | undefined };

function ofSelection({ mesh, type, tags }: Exclude<Target, string>): Wanted {
  return { mesh: mesh && toName(mesh), type: type && toName(type), tags };
}

function ofName(name: string): Wanted {
  const query = parseNameQuery(name);
  if (query === undefined) throw new MeshError("MESH_E_UNKNOWN_NAME", describe(name));
  return { mesh: query.mesh, type: query.type, id: query.idPrefix };
}
