/**
 * Protects an archive from keepers with outdated rules. A keeper that was offline applies its old rules until it meets
 * another member. The old rules may say that a topic is deleted, although the topic is in use again. The keeper would
 * then delete history that exists only in the bucket. To prevent this, each keeper that uploads also records the
 * version of its rules in the bucket. A keeper whose rules are older than the recorded version deletes no object.
 */
import { parseTopicKey } from "@meshwork/protocol";
import type { EventsHost } from "../host.js";
import type { ListedObject } from "./bucket.js";
import type { ArchiveContext } from "./context.js";
import { HASH_CHARS, numberText } from "./names.js";

const MARKER = /^rules-([0-9a-f]{16})-\d{10}$/;

export const isRulesMarker = (name: string): boolean => MARKER.test(name);

/** Returns the first digits of each authority under whose rules a keeper has uploaded. */
export const authoritiesOfRules = (listed: readonly ListedObject[]): string[] =>
  listed.flatMap(({ name }) => MARKER.exec(name)?.[1] ?? []);

/**
 * Returns the name of the empty bucket object (the "marker") that identifies the version of this node's rules. Returns
 * undefined if the topic's mesh has no rules.
 */
export function rulesMarkerOf({ access }: EventsHost, key: string): string | undefined {
  const rules = access.rulesOf(parseTopicKey(key).mesh);
  return rules && `rules-${rules.root.slice(0, HASH_CHARS)}-${numberText(rules.serial)}`;
}

/**
 * A marker is an empty bucket object whose name contains an authority and the serial number of its rules. Returns the
 * listed markers that have the same authority as `marker`, because serial numbers of different authorities cannot be
 * compared.
 */
const markersLike = (marker: string, listed: readonly ListedObject[]): string[] =>
  listed.flatMap(({ name }) =>
    isRulesMarker(name) && MARKER.exec(name)?.[1] === MARKER.exec(marker)?.[1] ? name : [],
  );

/**
 * Whether the bucket's listing shows that some keeper has uploaded with a newer version of the mesh's rules. `marker`
 * names the version to compare with.
 */
export const isOutdated = (marker: string | undefined, listed: readonly ListedObject[]): boolean =>
  marker !== undefined && markersLike(marker, listed).some((name) => name > marker);

export async function storeRulesMarker({ bucket, key, signal }: ArchiveContext, marker: string): Promise<void> {
  const stored = markersLike(marker, (await bucket.list(key, "rules-", signal)).objects);
  if (stored.some((name) => name >= marker)) return;
  await bucket.put(key, marker, new Uint8Array(0), signal);
  // Delete the markers of older versions of the rules, and ignore failures. An outdated marker does no harm, and
  // uploads must work in a bucket that forbids deleting.
  for (const name of stored) await bucket.delete(key, name, signal).catch(() => {});
}
