/**
 * The token by which members of a mesh recognise each other on the local network. It is published in the `user-data` of
 * their mDNS records.
 *
 * - It is keyed with the public key of the mesh's authority, which only members and invited nodes know. Others learn
 *   neither the name of the mesh nor which nodes belong together, because the token also depends on the node's id.
 * - If a mesh has no authority, anybody who knows the name of the mesh can compute the token and recognise its members.
 */
import { createHmac } from "node:crypto";

const PREFIX = "meshwork1:";

export interface TokenKey {
  readonly mesh: string;
  /** Public key of the authority. */
  readonly root: string | undefined;
}

export function meshToken({ mesh, root = "" }: TokenKey, id: string): string {
  return PREFIX + createHmac("sha256", `${root}/${mesh}`).update(id).digest("hex").slice(0, 32);
}

/**
 * A node that announces itself through discovery includes a token, which is a hash of its id and its mesh. Returns
 * whether `text` is the token of the node `id` for one of the meshes in `keys`.
 */
export function isMeshToken(text: string, keys: readonly TokenKey[], id: string): boolean {
  return text.startsWith(PREFIX) && keys.some((key) => text === meshToken(key, id));
}
