/**
 * Deletes expired objects from the bucket (rule 10 of docs/archive-format.md). First it stores an `expired` marker in
 * the bucket, which says up to which number the objects have expired. Keepers that see the marker do not report those
 * objects as missing. If a delayed upload later creates an object with one of those numbers, the keepers ignore that
 * object.
 *
 * Each `Archive` owns one `Expiry`.
 */
import { groupsTopicOf, MeshError } from "@meshwork/protocol";
import type { Catalog } from "./catalog.js";
import type { ArchiveContext } from "./context.js";
import { markedUpTo, markerName, objectsIn } from "./names.js";
import { isOwnerMarker } from "./owner-marker.js";
import { ForeignArchive, Ownership, type OwnershipOptions } from "./ownership.js";
import { isCopyName } from "./records-copy.js";
import { replacementsIn } from "./replacements.js";
import { isOutdated, isRulesMarker, rulesMarkerOf } from "./rules-marker.js";

const FIRST_RETRY_MS = 1_000;

export class Expiry {
  /**
   * The error of the last deletion, for as long as deletions keep failing. It is separate from the archive's other
   * errors, so that a successful upload or read does not clear it.
   */
  failure: { readonly error: string; readonly sinceMs: number } | undefined;
  readonly #context: ArchiveContext;
  readonly #catalog: Catalog;
  #ranAtMs = Number.NEGATIVE_INFINITY;
  /**
   * This process has deleted the archive's objects up to this number. The marker `expired` in the bucket says only up
   * to which number the objects have expired, and not that they are deleted. A keeper writes that marker first, and may
   * die before it deletes the objects.
   */
  #swept = 0;

  constructor(context: ArchiveContext, catalog: Catalog) {
    this.#context = context;
    this.#catalog = catalog;
  }

  get dueAtMs(): number {
    const { chain } = this.#catalog;
    const [oldest] = chain.objects;
    const maxAgeMs = this.#context.maxAgeMs();
    if (this.failure !== undefined) {
      const pauseMs = Math.max(FIRST_RETRY_MS, (this.#ranAtMs - this.failure.sinceMs) / 2);
      return this.#ranAtMs + Math.min(this.#context.everyMs, pauseMs);
    }
    if (maxAgeMs === undefined) return Number.POSITIVE_INFINITY;
    // Pause between two searches for expired objects, because each search lists all of the topic's objects in the
    // bucket.
    const earliestMs = this.#ranAtMs + Math.min(this.#context.everyMs, maxAgeMs / 8);
    if (chain.expired > this.#swept) return earliestMs;
    if (oldest === undefined || oldest.number >= chain.settled) return Number.POSITIVE_INFINITY;
    return Math.max(earliestMs, this.#catalog.localMs(oldest.storedAtMs + maxAgeMs));
  }

  async run(): Promise<void> {
    const { bucket, key, signal, host, maxAgeMs } = this.#context;
    this.#ranAtMs = host.clock.nowMs();
    const { objects: listed, nowMs } = await bucket.list(key, "", signal);
    await this.#catalog.ownership.check({ objects: listed, nowMs }, true);
    const marked = markedUpTo("expired", listed);
    const ageMs = isOutdated(rulesMarkerOf(host, key), listed) ? undefined : maxAgeMs();
    const last = Math.max(marked, await this.#lastStoredBy(nowMs - (ageMs ?? Number.POSITIVE_INFINITY)));
    if (last > marked) await bucket.put(key, markerName("expired", last), new Uint8Array(0), signal);
    await this.#catalog.look();
    const markers = listed.filter((each) => (markedUpTo("expired", [each]) || last) < last);
    try {
      for (const { name } of [
        ...[...objectsIn(listed), ...replacementsIn(listed)].filter(({ number }) => number <= last),
        ...markers,
      ])
        await bucket.delete(key, name, signal);
      this.#swept = last;
      this.failure = undefined;
    } catch (error) {
      if (signal.aborted || !(error instanceof MeshError)) throw error;
      if (this.failure === undefined) host.report({ kind: "cannot-keep", error });
      // Count the retry delay from now rather than from the start of the deletion, because a request to the bucket can
      // take a long time to fail.
      this.#ranAtMs = host.clock.nowMs();
      this.failure = { error: error.detail ?? error.message, sinceMs: this.failure?.sinceMs ?? this.#ranAtMs };
    }
  }

  /**
   * Finds the objects that were stored by `timeMs` and can be deleted. Resolves with the highest number among them, or
   * with 0 if there are none.
   */
  async #lastStoredBy(timeMs: number): Promise<number> {
    const { chain, downloads, own } = this.#catalog;
    const objects = chain.objects.filter(({ number }) => number <= chain.settled);
    let staying = objects.findIndex(({ storedAtMs }, at) => storedAtMs > timeMs || at === objects.length - 1);
    // The oldest object that stays in the bucket must be readable, because its header records which events have
    // expired. If it is not readable, keep the object before it too.
    while (staying > 0 && (await downloads.head(objects[staying]!, own)) === undefined) staying--;
    return staying > 0 ? objects[staying]!.number - 1 : 0;
  }
}

/**
 * Deletes the archive of a topic that a rule has deleted. `marker` identifies the version of this keeper's rules.
 * Nothing is deleted if the bucket shows that the topic is in use again under newer rules, or has another owner.
 */
export async function erase(options: OwnershipOptions, marker: string): Promise<void> {
  const { host, bucket, key, signal } = options;
  const groups = groupsTopicOf(key);
  const { objects: copies } = await bucket.list(groups, "", signal);
  const listing = await bucket.list(key, "", signal);
  const { objects: listed } = listing;
  if (isOutdated(marker, listed)) return;
  try {
    await new Ownership(options).check(listing, true);
  } catch (error) {
    if (!(error instanceof ForeignArchive)) throw error;
    return host.report({ kind: "foreign-archive", error });
  }
  const markers = listed.filter(
    (each) =>
      isRulesMarker(each.name) ||
      markedUpTo("expired", [each]) + markedUpTo("lost", [each]) + markedUpTo("accepted", [each]) > 0,
  );
  for (const { name } of [...objectsIn(listed), ...replacementsIn(listed), ...markers])
    await bucket.delete(key, name, signal);
  for (const { name } of copies) if (isCopyName(name)) await bucket.delete(groups, name, signal);
  // The owner's markers go last, oldest first, so that an interrupted erasure leaves the rest with its owner.
  for (const { name } of listed) if (isOwnerMarker(name)) await bucket.delete(key, name, signal);
}
