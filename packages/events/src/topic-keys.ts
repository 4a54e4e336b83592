/**
 * Functions that extract the parts of a topic's key, which is the topic's full name. For example, the key
 * `shop/@acme/orders` names the topic `orders` that belongs to the mesh acme and is stored by the keepers of the mesh
 * shop.
 */
import { parseTopicKey } from "@meshwork/protocol";

/** Returns the mesh of the topic's keepers, such as `shop` for `shop/@acme/orders`. It also accepts a realm. */
export const meshOf = (key: string): string => key.split("/", 1)[0]!;

/** Returns the key without its mesh, such as `@acme/orders` for `shop/@acme/orders`. */
export const nameOf = (key: string): string => parseTopicKey(key).name;

/**
 * Returns a topic's realm, which is the key without its last part: `shop/@acme` for `shop/@acme/orders`. The writers of
 * all topics of a realm belong to the same mesh.
 */
export const realmOf = (key: string): string => key.slice(0, key.lastIndexOf("/"));

/**
 * Returns the linked mesh that owns a topic or realm, such as `acme` for `shop/@acme/orders`. Returns undefined if the
 * keepers' own mesh owns it.
 */
export function tenantOf(key: string): string | undefined {
  const name = nameOf(key);
  return name.startsWith("@") ? name.slice(1).split("/")[0] : undefined;
}
