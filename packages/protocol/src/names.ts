/**
 * Names of meshes, node types, operations and nodes. A node's name is `<mesh>.<type>.<first 6 hex digits of its id>`.
 * It is derived from the node's key and cannot be chosen. Six digits (24 bits) can collide. Any longer prefix of the id
 * is also a valid name of the node.
 */
import { MeshError } from "@meshwork/base";

/** How many digits of its id a node uses in its own name. */
export const NAME_ID_DIGITS = 6;

const LABEL = /^[a-z0-9][a-z0-9-]{0,62}$/;
const OPERATION = /^[a-z0-9][a-z0-9._-]{0,63}$/;
const ID_PREFIX = /^[0-9a-f]{1,64}$/;

/** Normalizes a name or id that a person has typed, so that letter case and surrounding spaces do not matter. */
export function toName(text: string): string {
  return text.trim().toLowerCase();
}

export function isMeshName(text: string): boolean {
  return LABEL.test(text);
}

export function isNodeType(text: string): boolean {
  return LABEL.test(text);
}

export function isOperationName(text: string): boolean {
  return OPERATION.test(text);
}

/** Operations starting with `mesh.` belong to meshwork itself. */
export function isReservedOperation(operation: string): boolean {
  return operation.startsWith("mesh.");
}

/** The name that a node gives itself. Throws MESH_E_BAD_MESH or MESH_E_BAD_TYPE. */
export function nodeName(mesh: string, type: string, id: string): string {
  if (!isMeshName(mesh)) throw new MeshError("MESH_E_BAD_MESH", JSON.stringify(mesh));
  if (!isNodeType(type)) throw new MeshError("MESH_E_BAD_TYPE", JSON.stringify(type));
  return longerName(mesh, type, id, NAME_ID_DIGITS);
}

/** A name with `digits` digits of the id, for cases where six are ambiguous. The caller must have checked mesh and type. */
export function longerName(mesh: string, type: string, id: string, digits: number): string {
  return `${mesh}.${type}.${id.slice(0, digits)}`;
}

export interface ParsedName {
  readonly mesh: string;
  readonly type: string;
  /** The beginning of the node's id, as 1 to 64 lower-case hex digits. */
  readonly idPrefix: string;
}

/** Parses `<mesh>.<type>.<hex prefix>`. Undefined if the text is not such a name. */
export function parseName(text: string): ParsedName | undefined {
  const parts = text.split(".", 4);
  if (parts.length !== 3) return undefined;
  const [mesh, type, idPrefix] = parts as [string, string, string];
  if (!isMeshName(mesh) || !isNodeType(type) || !ID_PREFIX.test(idPrefix)) return undefined;
  return { mesh, type, idPrefix };
}

const MAX_CHARS = 128;
const TENANT = /^@([^/]+)\/(.+)$/;

/**
 * The name of a kept topic. A linked mesh can store its own topics at this mesh's keepers. Such topics are prefixed
 * with the name of the link, so acme's topic `orders` is called `@acme/orders` here.
 */
export interface KeptName {
  /** The name of the linked mesh that owns the topic. Undefined for topics of the keeper's own mesh. */
  readonly tenant: string | undefined;
  readonly topic: string;
}

/** Returns undefined if the string is not a valid name of a kept topic. */
export function parseKeptName(text: string): KeptName | undefined {
  const [, tenant, topic = text] = TENANT.exec(text) ?? [];
  const isValid = isOperationName(topic) && (tenant === undefined || isMeshName(tenant)) && text.length <= MAX_CHARS;
  return isValid ? { tenant, topic } : undefined;
}

/** Stands for all topics of a keeper's own mesh. */
export const ALL_TOPICS = "*";

/**
 * Whether the text is valid in a node's list of topics to keep. Valid entries are a topic name, `*`, or a pattern such
 * as `@acme/*` for all topics of a linked mesh.
 */
export function isKeepName(text: string): boolean {
  return text === ALL_TOPICS || parseKeptName(text.replace(/^(@.*\/)\*$/, "$1all")) !== undefined;
}

/**
 * Returns the pattern that matches all topics of the mesh that owns `topic`: `*` for `sales`, and `@acme/*` for
 * `@acme/orders`. If the name begins with a mesh, as `shop/sales` does, so does the pattern: `shop/*`.
 */
export const patternOf = (topic: string): string => topic.slice(0, topic.lastIndexOf("/") + 1) + ALL_TOPICS;

/**
 * The parts of a topic key, such as `shop/sales` or `shop/@acme/orders`. The key identifies a topic across all meshes
 * that a node uses.
 */
export interface TopicKey {
  /** The mesh that stores the topic, such as `shop`. This is the name that this node uses for that mesh. */
  readonly mesh: string;
  /** The topic's name in the mesh that stores it, such as `sales` or `@acme/orders`. */
  readonly name: string;
  /** The linked mesh that owns the topic, such as `acme`. Undefined if `mesh` itself owns the topic. */
  readonly tenant: string | undefined;
  /** The topic's name in the mesh that owns it, such as `sales` or `orders`. */
  readonly topic: string;
}

export function parseTopicKey(key: string): TopicKey {
  const slash = key.indexOf("/");
  const name = key.slice(slash + 1);
  return { mesh: key.slice(0, slash), name, tenant: undefined, topic: name, ...parseKeptName(name) };
}
