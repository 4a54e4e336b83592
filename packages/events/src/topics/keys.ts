/** The parts of a topic's key. The key `shop/@acme/orders` names the topic `orders` of acme at the keepers of shop. */
import { parseTopicKey } from "@meshwork/protocol";

/** Returns the mesh of the keepers: `shop`. It also works for a realm. */
export const meshOf = (key: string): string => key.split("/", 1)[0]!;

/** Returns the name that the nodes of that mesh use: `@acme/orders`. */
export const nameOf = (key: string): string => parseTopicKey(key).name;

/** Returns the key without its last part: `shop/@acme`. All topics of a realm have the same possible writers. */
export const realmOf = (key: string): string => key.slice(0, key.lastIndexOf("/"));

/** Returns the linked mesh to which a topic or realm belongs: `acme`. Undefined if it belongs to the keepers' mesh. */
export function tenantOf(key: string): string | undefined {
  const name = nameOf(key);
  return name.startsWith("@") ? name.slice(1).split("/")[0] : undefined;
}
