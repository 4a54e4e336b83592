/** Finds and changes the owner of an archive for `mesh archive`, without a running node. */
import { DecodeError, MeshError } from "@meshwork/base";
import { tenantOf } from "../topic-keys.js";
import { type ArchivePlace, contentsOf } from "./archive-objects.js";
import type { ListedObject } from "./bucket.js";
import { chainOf } from "./names.js";
import {
  authorityIn,
  claimsIn,
  isSameOwner,
  MAX_TRIED,
  markerAfter,
  OWNER_PREFIX,
  type Owner,
  UNKNOWN,
} from "./owner-marker.js";
import { withReplacements } from "./replacements.js";

/**
 * Resolves with the owner that the archive shows: by its marker, or else by the passes in its oldest and newest
 * objects. If these passes name different authorities, `expected` is preferred. Undefined if nothing shows an owner.
 */
export async function shownOwner(
  place: ArchivePlace,
  listed: readonly ListedObject[],
  expected: Owner | undefined,
): Promise<Owner | undefined> {
  const { owners } = claimsIn(listed);
  if (owners.length === 1) return { root: owners[0]!.root, tenant: owners[0]!.tenant };
  const chain = withReplacements(chainOf(listed), listed);
  const shown: Owner[] = [];
  for (const objects of [chain.slice(0, MAX_TRIED), chain.slice(1).slice(-MAX_TRIED).reverse()]) {
    for await (const [, content] of contentsOf(place, objects, false)) {
      if (content === undefined || content instanceof DecodeError) continue;
      const root = authorityIn(content.passes);
      // The passes of a linked mesh name only that mesh. The check of the signatures verifies the keepers' authority.
      if (root !== undefined)
        shown.push(tenantOf(place.key) ? { root: expected?.root ?? UNKNOWN, tenant: root } : { root });
      break;
    }
  }
  return shown.find((owner) => expected !== undefined && isSameOwner(owner, expected)) ?? shown[0];
}

/**
 * Makes `owner` the owner of a topic's archive. `isAgreed` is asked first, with the owner that the archive shows now.
 * Nothing is deleted, so the former owner can take the archive back in the same way.
 */
export async function adoptArchive(
  place: ArchivePlace,
  owner: Owner,
  isAgreed: (former: Owner | undefined, objects: number) => Promise<boolean>,
): Promise<"adopted" | "declined" | "unchanged" | "empty"> {
  const { bucket, key, signal } = place;
  const { objects: listed } = await bucket.list(key, "", signal);
  const [claims, { length }] = [claimsIn(listed), chainOf(listed)];
  if (length === 0 && claims.owners.length === 0) return "empty";
  if (claims.owners.length === 1 && isSameOwner(claims.owners[0]!, owner)) return "unchanged";
  if (!(await isAgreed(await shownOwner(place, listed, undefined), length))) return "declined";
  const name = markerAfter(claims, owner);
  await bucket.put(key, name, new Uint8Array(0), signal);
  const { owners } = claimsIn((await bucket.list(key, OWNER_PREFIX, signal)).objects);
  if (owners.length === 1 && owners[0]!.name === name) return "adopted";
  const hint = "Somebody else may have changed the owner at the same time. Run the command again.";
  throw new MeshError("MESH_E_ARCHIVE", `${bucket.url} does not list ${key}/${name} as the only owner`, { hint });
}
