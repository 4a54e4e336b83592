/**
 * Defines which members a node must list: exactly the live members of its own mesh, and of the meshes that it observes.
 * All code that checks directories from outside uses this definition.
 */
export interface Lister {
  readonly mesh: string;
  /** The other meshes whose members the node also lists. */
  readonly observes?: readonly string[] | "all";
}

export interface ListedMember {
  readonly id: string;
  readonly mesh: string;
}

/**
 * The ids in a directory, as a set or as a map by id. `has` may treat a member as missing if the directory holds only
 * an outdated record of that member.
 */
export type Listing = Pick<ReadonlySet<string>, "size" | "has" | "keys">;

export function mustList({ mesh, observes = [] }: Lister, member: Pick<ListedMember, "mesh">): boolean {
  return member.mesh === mesh || observes === "all" || observes.includes(member.mesh);
}

/**
 * Compares a node's directory with the true list of live members. `lacks` holds the members that the directory is
 * missing, and `surplus` holds the ids that it should not contain.
 */
export function compareListing<M extends ListedMember>(
  lister: Lister,
  listing: Listing,
  live: readonly M[],
): { readonly lacks: readonly M[]; readonly surplus: readonly string[] } {
  const wanted = live.filter((member) => mustList(lister, member));
  const ids = new Set(wanted.map(({ id }) => id));
  return {
    lacks: wanted.filter(({ id }) => !listing.has(id)),
    surplus: [...listing.keys()].filter((id) => !ids.has(id)),
  };
}

/**
 * Whether a node's directory (`listing`) has no missing and no surplus members. The check stops at the first missing
 * member, so it is fast for a large mesh that has not converged yet.
 */
export function listsExactly(lister: Lister, listing: Omit<Listing, "keys">, live: readonly ListedMember[]): boolean {
  let wanted = 0;
  for (const member of live) {
    if (!mustList(lister, member)) continue;
    if (!listing.has(member.id)) return false;
    wanted++;
  }
  return listing.size === wanted;
}
