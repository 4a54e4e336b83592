/**
 * A replacement is an object that holds the events of a damaged or missing object, and has the same number. Its bytes
 * differ from those of the original, so the next object does not name it as its parent. A prefix marks its name
 * instead. Earlier versions of meshwork ignore names with that prefix.
 */
import type { ListedObject } from "./bucket.js";
import { type ArchiveObject, markedUpTo, NO_PARENT, numberText, objectsIn } from "./names.js";

const PREFIX = /^repair_(\d{10})_[0-9a-f]{8}_/;

export const isReplacement = ({ name }: ListedObject): boolean => PREFIX.test(name);

/** Whether the object is a replacement before which events may be missing, because the operator has given them up. */
export const isPartial = (object: ArchiveObject): boolean => isReplacement(object) && object.parent === NO_PARENT;

/** Returns the replacements in a listing. If several replacements have the same number, the last one counts. */
export function replacementsIn(listed: readonly ListedObject[]): ArchiveObject[] {
  return listed
    .filter(isReplacement)
    .flatMap((each) =>
      objectsIn([{ ...each, name: each.name.replace(PREFIX, "") }]).map((object) => ({ ...object, name: each.name })),
    );
}

/** Returns a prefix with which the keeper's new replacements sort after all existing ones. */
export function nextPrefix(objects: readonly ArchiveObject[], keeper: string): string {
  const generation = objects.reduce((highest, { name }) => Math.max(highest, Number(PREFIX.exec(name)?.[1] ?? 0)), 0);
  return `repair_${numberText(generation + 1)}_${keeper.slice(0, 8)}_`;
}

/**
 * An earlier version that deletes a topic leaves the replacements behind, and the topic's name may be used again. Such a
 * replacement is older than the object with its number. Copying a bucket changes the times of the uploads, so the
 * replacement must also be older than that object's newest event.
 */
const isLeftOver = ({ hash, storedAtMs }: ArchiveObject, original: ArchiveObject | undefined): boolean =>
  original !== undefined && hash !== original.hash && storedAtMs < Math.min(original.storedAtMs, original.newestMs);

/** Puts the listed replacements in the place of the chain's objects with the same numbers. */
export function withReplacements(
  chain: readonly ArchiveObject[],
  listed: readonly ListedObject[],
): readonly ArchiveObject[] {
  const [expired, highest] = [markedUpTo("expired", listed), chain.at(-1)?.number ?? 0];
  const replacements = replacementsIn(listed).filter(({ number }) => number > expired && number < highest);
  if (replacements.length === 0) return chain;
  const byNumber = new Map(chain.map((object) => [object.number, object]));
  const current = replacements.filter((each) => !isLeftOver(each, byNumber.get(each.number)));
  for (const replacement of current) byNumber.set(replacement.number, replacement);
  const objects = [...byNumber.values()].sort((one, other) => one.number - other.number);
  // A replacement counts as no younger than the next object. Otherwise it would delay the expiry of all later objects.
  for (let at = objects.length - 2; at >= 0; at--) {
    const storedAtMs = Math.min(objects[at]!.storedAtMs, objects[at + 1]!.storedAtMs);
    if (isReplacement(objects[at]!)) objects[at] = { ...objects[at]!, storedAtMs };
  }
  return objects;
}
