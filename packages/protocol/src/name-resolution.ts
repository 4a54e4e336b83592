/**
 * Finds the one live node that a user means. The user can type a node's name with any number of id digits, or at least
 * six digits of its id. If several nodes match, the error lists their longer names. If no node matches, the error lists
 * similar names. The code never guesses a node.
 */
import { editDistance, listed, MeshError } from "@meshwork/base";
import { longerName, NAME_ID_DIGITS, parseName } from "./names.js";

export interface Named {
  readonly id: string;
  readonly mesh: string;
  readonly type: string;
}

const BARE_ID = /^[0-9a-f]{6,64}$/;
const MAX_LISTED = 8;
const MAX_SUGGESTIONS = 3;
/**
 * The maximum number of names that are searched for suggestions when a name is unknown. At about 2 µs per name, the
 * search takes up to 2 ms.
 */
const MAX_COMPARED = 1_000;
const MAX_COMPARED_LENGTH = 80;

interface Query {
  readonly mesh: string | undefined;
  readonly type: string | undefined;
  readonly idPrefix: string;
}

/** Returns the one entry that a name or id prefix matches. Throws MESH_E_UNKNOWN_NAME or MESH_E_AMBIGUOUS_NAME. */
export function resolveName<T extends Named>(entries: Iterable<T>, text: string): T {
  const query = parseNameQuery(text);
  const matches: T[] = [];
  if (query !== undefined) for (const entry of entries) if (matchesQuery(entry, query)) matches.push(entry);
  return only(matches, entries, text);
}

/**
 * An index of node names, for code that has to resolve a name for every message. That code must add and remove entries
 * whenever the directory of members changes.
 */
export class NameIndex<T extends Named> {
  /** The entries, indexed by the first six digits of their ids. */
  readonly #byDigits = new Map<string, readonly T[]>();

  /** Adds an entry, or replaces the one with the same mesh and id. */
  add(entry: T): void {
    this.remove(entry.mesh, entry.id);
    const key = entry.id.slice(0, NAME_ID_DIGITS);
    this.#byDigits.set(key, [...(this.#byDigits.get(key) ?? []), entry]);
  }

  remove(mesh: string, id: string): void {
    const key = id.slice(0, NAME_ID_DIGITS);
    const rest = this.#byDigits.get(key)?.filter((held) => held.id !== id || held.mesh !== mesh) ?? [];
    if (rest.length === 0) this.#byDigits.delete(key);
    else this.#byDigits.set(key, rest);
  }

  /** Returns the one entry that a name or id prefix matches. Throws MESH_E_UNKNOWN_NAME or MESH_E_AMBIGUOUS_NAME. */
  resolve(text: string): T {
    const query = parseNameQuery(text);
    if (query === undefined || query.idPrefix.length < NAME_ID_DIGITS) return resolveName(this.values(), text);
    const matches = this.#matching(query);
    return matches.length === 1 ? matches[0]! : only(matches, this.values(), text);
  }

  /** Returns all entries that match `text`, which is a node name or at least six digits of an id. */
  matching(text: string): T[] {
    const query = parseNameQuery(text);
    return query === undefined ? [] : this.#matching(query);
  }

  #matching(query: Query): T[] {
    const bucket = this.#byDigits.get(query.idPrefix.slice(0, NAME_ID_DIGITS)) ?? [];
    return bucket.filter((entry) => matchesQuery(entry, query));
  }

  *values(): IterableIterator<T> {
    for (const bucket of this.#byDigits.values()) yield* bucket;
  }
}

/** Returns undefined if the string is neither a name nor the start of an id. */
export function parseNameQuery(text: string): Query | undefined {
  const lower = text.trim().toLowerCase();
  if (BARE_ID.test(lower)) return { mesh: undefined, type: undefined, idPrefix: lower };
  return parseName(lower);
}

function matchesQuery(entry: Named, query: Query): boolean {
  return (
    entry.id.startsWith(query.idPrefix) &&
    (query.mesh === undefined || entry.mesh === query.mesh) &&
    (query.type === undefined || entry.type === query.type)
  );
}

function only<T extends Named>(matches: readonly T[], entries: Iterable<T>, text: string): T {
  const [first] = matches;
  if (first === undefined) throw unknownName(entries, text);
  if (matches.length > 1) throw ambiguousName(matches, text);
  return first;
}

function ambiguousName(matches: readonly Named[], text: string): MeshError {
  const names = matches.map((entry) => {
    const rivals = matches.filter((other) => other !== entry && other.mesh === entry.mesh && other.type === entry.type);
    const shared = rivals.reduce((most, rival) => Math.max(most, commonPrefix(entry.id, rival.id)), 0);
    return longerName(entry.mesh, entry.type, entry.id, Math.max(NAME_ID_DIGITS, shared + 1));
  });
  names.sort();
  return new MeshError("MESH_E_AMBIGUOUS_NAME", `${quoted(text)} is one of ${listed(names, MAX_LISTED)}`);
}

function unknownName(entries: Iterable<Named>, text: string): MeshError {
  const nearest = suggestNames(entries, text);
  const hint = nearest.length === 0 ? "" : ` (nearest: ${nearest.join(", ")})`;
  return new MeshError("MESH_E_UNKNOWN_NAME", quoted(text) + hint);
}

/**
 * Suggests up to three node names for a text that matches no node. Names that start with the text come first, followed
 * by names with a small edit distance.
 */
export function suggestNames(entries: Iterable<Named>, text: string): string[] {
  const wanted = text.trim().toLowerCase();
  if (wanted === "" || wanted.length > MAX_COMPARED_LENGTH) return [];
  const tolerance = Math.max(2, Math.floor(wanted.length / 3));
  const scored: { name: string; distance: number }[] = [];
  let compared = 0;
  for (const entry of entries) {
    if (++compared > MAX_COMPARED) break;
    const name = longerName(entry.mesh, entry.type, entry.id, NAME_ID_DIGITS);
    const distance = name.startsWith(wanted) ? 0 : editDistance(wanted, name, tolerance);
    if (distance <= tolerance) scored.push({ name, distance });
  }
  scored.sort((a, b) => a.distance - b.distance || (a.name < b.name ? -1 : 1));
  return scored.slice(0, MAX_SUGGESTIONS).map(({ name }) => name);
}

function commonPrefix(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}

function quoted(text: string): string {
  return JSON.stringify(text.length > 150 ? `${text.slice(0, 150)}…` : text);
}
