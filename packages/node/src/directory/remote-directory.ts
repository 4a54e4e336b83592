/**
 * Encodes the request and the reply of `mesh.directory`, with which a node queries another node's directory. The reply
 * is a JSON list of `RemoteDirectoryEntry`. It holds the live members first, then the departed ones, newest first.
 * Times are sent as ages, because nodes do not share a clock.
 *
 * The reply normally contains all live members. If they exceed the size limit of a reply, the request fails with
 * MESH_E_BODY_TOO_LARGE. Departed members are added as long as there is room. If the request has a filter, the reply
 * lists only a few matching members.
 */

import { MeshError } from "@meshwork/base";
import { describe } from "@meshwork/events/values";
import {
  type DepartedEntry,
  type Departure,
  type DirectoryEntry,
  isNodeType,
  MAX_BODY_BYTES,
  parseKeptName,
} from "@meshwork/protocol";
import type { RemoteAccuser, RemoteDirectoryEntry } from "../api/types.js";

/**
 * The maximum number of addresses in a received directory entry. A member's record holds at most 8, but later versions
 * of meshwork may allow more.
 */
const MAX_ADDRESSES = 64;
/**
 * The most accusers (nodes that declared a member dead) that are accepted per entry. An obituary has two, but later
 * versions may allow more.
 */
const MAX_ACCUSERS = 8;
/**
 * The maximum number of tags in a received directory entry. A member's record holds at most 16, but later versions of
 * meshwork may allow more.
 */
const MAX_TAGS = 64;
const MAX_TEXT_CHARS = 512;
const ID = /^[0-9a-f]{64}$/;

/**
 * The maximum number of nodes that a reply lists if the directory request has a filter. Nodes that run earlier versions
 * of meshwork ignore the filter and send their whole directory.
 */
export const MAX_FOUND = 8;

export interface MemberFilter {
  readonly type?: string | undefined;
  /** Selects the members that have all these tags. */
  readonly tags?: Readonly<Record<string, string>> | undefined;
  /** A prefix of the member's id. */
  readonly id?: string | undefined;
  /**
   * Selects the members that keep this topic for the caller's mesh. A name such as `@lima/toys` means the topic `toys`
   * that the mesh lima owns and offers to the caller.
   */
  readonly keeps?: string | undefined;
}

interface Labelled {
  readonly id: string;
  readonly type: string;
  readonly tags?: Readonly<Record<string, string>> | undefined;
}

const ID_START = /^[0-9a-f]{1,64}$/;

export function matchesFilter(member: Labelled, { type, tags, id }: MemberFilter): boolean {
  if (type !== undefined && type !== member.type) return false;
  if (id !== undefined && !member.id.startsWith(id)) return false;
  return hasTags(member.tags, tags);
}

export function hasTags(tags: Labelled["tags"], wanted: Labelled["tags"]): boolean {
  return Object.entries(wanted ?? {}).every(([key, value]) => tags?.[key] === value);
}

/**
 * Parses the filter of a directory request, ignoring unknown fields. Returns undefined if the request has no filter.
 * Throws MESH_E_BAD_ARGUMENT if the filter is invalid.
 */
export function readFilter(body: unknown): MemberFilter | undefined {
  if (body === undefined || body === null) return undefined;
  const { type, tags, id, keeps } = body as Record<string, unknown>;
  const isValid =
    typeof body === "object" &&
    (type === undefined || (typeof type === "string" && isNodeType(type))) &&
    (id === undefined || (typeof id === "string" && ID_START.test(id))) &&
    (tags === undefined || (typeof tags === "object" && tags !== null)) &&
    (keeps === undefined || (typeof keeps === "string" && parseKeptName(keeps) !== undefined));
  if (isValid) return { type, tags, id, keeps } as MemberFilter;
  const form = "{ type, tags, id, keeps }";
  throw new MeshError("MESH_E_BAD_ARGUMENT", `the filter is ${describe(body)}; it must be like ${form}`);
}

export function encodeRemoteDirectory(
  entries: readonly DirectoryEntry[],
  nowMs: number,
  departed: readonly Departure[] = [],
): string {
  const lines = entries.map((entry) => JSON.stringify(liveLine(entry, nowMs)));
  // The size of the JSON array includes its two brackets, and one comma per entry.
  let sizeBytes = 2 + lines.reduce((sum, line) => sum + Buffer.byteLength(line) + 1, 0);
  if (departed.length > 0) {
    const nameOf = namesOf(entries, departed);
    for (const departure of departed) {
      const line = JSON.stringify(departedLine(departure, nowMs, nameOf));
      sizeBytes += Buffer.byteLength(line) + 1;
      if (sizeBytes > MAX_BODY_BYTES) break;
      lines.push(line);
    }
  }
  return `[${lines.join(",")}]`;
}

/**
 * Encodes the reply to a node that has asked for the members that match a filter. If a member uses a relay,
 * `relayNodeOf` returns the node that runs that relay.
 */
export function encodeFound(
  entries: readonly DirectoryEntry[],
  nowMs: number,
  relayNodeOf: (entry: DirectoryEntry) => DirectoryEntry | undefined,
): string {
  const lines = entries.map((entry) => {
    const { relayUrl, tags } = entry.record;
    const server = relayNodeOf(entry);
    const relayNode = server && { id: server.id, addresses: server.record.addresses };
    return { ...liveLine(entry, nowMs), relayUrl, relayNode, tags };
  });
  return JSON.stringify(lines);
}

const ageAt = (nowMs: number, thenMs: number) => Math.max(0, Math.round(nowMs - thenMs));

function line(entry: DepartedEntry, nowMs: number) {
  const { id, name, mesh, type, record, receivedAtMs } = entry;
  return { id, name, mesh, type, addresses: record.addresses, ageMs: ageAt(nowMs, receivedAtMs) };
}

function liveLine(entry: DirectoryEntry, nowMs: number): RemoteDirectoryEntry {
  const { suspectedSinceMs, firstSeenAtMs } = entry;
  const state = suspectedSinceMs === undefined ? "alive" : "suspected";
  return { ...line(entry, nowMs), state, stateAgeMs: ageAt(nowMs, suspectedSinceMs ?? firstSeenAtMs) };
}

function departedLine(
  { entry, state, sinceMs, by }: Departure,
  nowMs: number,
  nameOf: ReadonlyMap<string, string>,
): RemoteDirectoryEntry {
  const accusers = by.map((id): RemoteAccuser => {
    const name = nameOf.get(id);
    return name === undefined ? { id } : { id, name };
  });
  return { ...line(entry, nowMs), state, stateAgeMs: ageAt(nowMs, sinceMs), ...(by.length > 0 && { by: accusers }) };
}

/** Maps ids to names. Departed members are included, because they may have signed another member's obituary. */
function namesOf(entries: readonly DirectoryEntry[], departed: readonly Departure[]): ReadonlyMap<string, string> {
  const names = new Map(departed.map(({ entry }) => [entry.id, entry.name]));
  for (const { id, name } of entries) names.set(id, name);
  return names;
}

/**
 * Decodes another node's reply to a directory request, ignoring unknown fields. Throws MESH_E_PROTOCOL if the reply is
 * malformed.
 */
export function decodeRemoteDirectory(body: Uint8Array | string): RemoteDirectoryEntry[] {
  try {
    const lines = JSON.parse(typeof body === "string" ? body : new TextDecoder().decode(body)) as unknown;
    if (!Array.isArray(lines)) throw new Error("it is not a list");
    return lines.map(decodeLine);
  } catch (error) {
    throw new MeshError("MESH_E_PROTOCOL", `the directory in the reply cannot be read: ${(error as Error).message}`);
  }
}

function decodeLine(value: unknown): RemoteDirectoryEntry {
  const fields = fieldsOf(value);
  const { addresses, relayUrl, relayNode, tags, stateAgeMs, by } = fields;
  return {
    id: id(fields.id),
    name: text(fields.name),
    mesh: text(fields.mesh),
    type: text(fields.type),
    addresses: list(addresses, MAX_ADDRESSES).map(text),
    ...(relayUrl !== undefined && { relayUrl: text(relayUrl) }),
    ...(relayNode !== undefined && { relayNode: decodeRelayNode(relayNode) }),
    ...(tags !== undefined && { tags: texts(tags) }),
    ageMs: age(fields.ageMs),
    state: text(fields.state),
    ...(stateAgeMs !== undefined && { stateAgeMs: age(stateAgeMs) }),
    ...(by !== undefined && { by: list(by, MAX_ACCUSERS).map(decodeAccuser) }),
  };
}

function decodeRelayNode(value: unknown): NonNullable<RemoteDirectoryEntry["relayNode"]> {
  const fields = fieldsOf(value);
  return { id: id(fields.id), addresses: list(fields.addresses, MAX_ADDRESSES).map(text) };
}

function decodeAccuser(value: unknown): RemoteAccuser {
  const { id: accuser, name } = fieldsOf(value);
  return name === undefined ? { id: id(accuser) } : { id: id(accuser), name: text(name) };
}

function texts(value: unknown): Readonly<Record<string, string>> {
  const entries = Object.entries(fieldsOf(value));
  if (entries.length > MAX_TAGS) throw new Error("a field is too long");
  return Object.fromEntries(entries.map(([key, item]) => [key, text(item)]));
}

function id(value: unknown): string {
  if (typeof value !== "string" || !ID.test(value)) throw new Error("an id is not 64 hex digits");
  return value;
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) throw new Error("an entry is not an object");
  return value as Record<string, unknown>;
}

function text(value: unknown): string {
  if (typeof value !== "string" || value.length > MAX_TEXT_CHARS) throw new Error("a field is not a text, or too long");
  return value;
}

function age(value: unknown): number {
  if (typeof value !== "number" || !Number.isFinite(value)) throw new Error("an age is not a number");
  return Math.max(0, value);
}

function list(value: unknown, max: number): readonly unknown[] {
  if (!Array.isArray(value) || value.length > max) throw new Error("a field is not a list, or too long");
  return value;
}
