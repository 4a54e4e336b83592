/**
 * Deletes expired objects from the bucket (rule 10 of docs/reference/archive-format.md). First it stores an `expired`
 * marker in the bucket, which says up to which number the objects have expired. Keepers that see the marker do not
 * report those objects as missing. If a delayed upload later creates an object with one of those numbers, the keepers
 * ignore that object.
 *
 * A settled object always stays after the expired objects, because its header records which events have expired.
 *
 * Each `Archive` owns one `Expiry`.
 */

import { invariant, MeshError } from "@meshwork/base";
import { deleteEvents, type Proof } from "@meshwork/log";
import { groupsTopicOf } from "@meshwork/protocol";
import { isPlausible } from "../time/mesh-clock.js";
import type { Catalog } from "./catalog.js";
import type { ArchiveContext } from "./context.js";
import { deleteObject } from "./delete-object.js";
import { type ArchiveObject, markedUpTo, markerName, objectsIn } from "./names.js";
import { isOwnerMarker } from "./owner-marker.js";
import { ForeignArchive, Ownership, type OwnershipOptions } from "./ownership.js";
import { isCopyName } from "./records-copy.js";
import { isReplacement, replacementsIn } from "./replacements.js";
import { isOutdated, isRulesMarker, rulesMarkerOf } from "./rules-marker.js";

const FIRST_RETRY_MS = 1_000;
/** A repeated upload can land this long after the next object. The next object then counts as stored at that time too. */
const LATE_UPLOAD_MS = 600_000;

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
  #oldest: { readonly name: string; readonly seenAtMs: number } | undefined;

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
    if (this.#oldest?.name !== oldest.name)
      this.#oldest = { name: oldest.name, seenAtMs: this.#context.host.clock.nowMs() };
    // A wrong clock may have dated the object in the future. It was stored before this keeper first saw it.
    return Math.max(earliestMs, Math.min(this.#oldest.seenAtMs, this.#catalog.localMs(oldest.storedAtMs)) + maxAgeMs);
  }

  async run(): Promise<void> {
    const { bucket, key, signal, host, maxAgeMs } = this.#context;
    this.#ranAtMs = host.clock.nowMs();
    const { objects: listed, nowMs } = await bucket.list(key, "", signal);
    await this.#catalog.ownership.check({ objects: listed, nowMs }, true);
    const marked = markedUpTo("expired", listed);
    const ageMs = isOutdated(rulesMarkerOf(host, key), listed) ? undefined : maxAgeMs();
    const last = ageMs === undefined ? marked : await this.#mark(marked, nowMs, ageMs);
    await this.#catalog.look();
    const markers = listed
      .map((each) => ({ name: each.name, number: markedUpTo("expired", [each]) }))
      .filter(({ number }) => number > 0 && number < last);
    try {
      for (const { name, number } of [...objectsIn(listed), ...replacementsIn(listed), ...markers])
        if (number <= last) await deleteObject(this.#context, name, { reason: "marked", number, expired: last });
      this.#swept = last;
      this.failure = undefined;
    } catch (error) {
      if (signal.aborted || !(error instanceof MeshError)) throw error;
      // Count the retry delay from now rather than from the start of the deletion, because a request to the bucket can
      // take a long time to fail.
      this.#ranAtMs = host.clock.nowMs();
      this.failure = { error: error.detail ?? error.message, sinceMs: this.failure?.sinceMs ?? this.#ranAtMs };
      host.report({ kind: "expiry-fails", topic: key, error }, () => this.failure !== undefined && !signal.aborted);
    }
  }

  /** Marks the objects that are too old as expired. Resolves with the highest number that has expired. */
  async #mark(marked: number, nowMs: number, maxAgeMs: number): Promise<number> {
    const { bucket, key, signal, retentionClock } = this.#context;
    const { chain, downloads, own } = this.#catalog;
    const objects = chain.objects.filter(({ number }) => number <= chain.settled);
    const latestMs = Math.max(nowMs, retentionClock.now().wallMs ?? 0);
    const agesOf = ({ storedAtMs, newestMs }: ArchiveObject) => {
      // An object was not stored before its newest event, whatever the bucket's clock said.
      const atMs = newestMs <= latestMs ? Math.max(storedAtMs, newestMs) : storedAtMs;
      return { ageMs: nowMs - storedAtMs, passedMs: retentionClock.sinceTime(atMs, Math.max(storedAtMs, newestMs)) };
    };
    const old = wellDatedOf(chain.objects, latestMs).filter(
      (object) => object.number <= chain.settled && Math.min(...Object.values(agesOf(object))) > maxAgeMs,
    );
    for (const object of old.toReversed()) {
      // The oldest object that stays in the bucket must be settled and readable, because its header records which
      // events have expired.
      const staying = objects.find(({ number }) => number > object.number);
      if (staying === undefined || (await downloads.head(staying, own)) === undefined) continue;
      const last = staying.number - 1;
      invariant(last < chain.settled, "a settled object stays after the expired objects");
      const put = () => bucket.put(key, markerName("expired", last), new Uint8Array(0), signal);
      const proof = { reason: "age", ...agesOf(object), maxAgeMs } as const;
      return last > marked && (await deleteEvents({ proofs: [proof] }, put)) ? last : marked;
    }
    return marked;
  }
}

/**
 * Returns the objects whose upload time is believable, so that they can expire together with all earlier objects.
 * Objects are uploaded in the order of their numbers, so a time before that of an earlier object comes from a wrong
 * clock, and so does a time after `latestMs`. The object before a step backwards is left out too, because without it
 * that step would no longer show. The replacement of a damaged object has only the time of its repair.
 */
function wellDatedOf(objects: readonly ArchiveObject[], latestMs: number): ArchiveObject[] {
  let latestSoFarMs = 0;
  const dated = objects
    .filter((each) => !isReplacement(each) && isPlausible(each.storedAtMs) && each.storedAtMs <= latestMs)
    .map((each) => {
      latestSoFarMs = Math.max(latestSoFarMs, each.storedAtMs);
      // An upload that is only a little late counts from the latest time so far. A larger step backwards gets no date.
      return latestSoFarMs - each.storedAtMs <= LATE_UPLOAD_MS ? { ...each, storedAtMs: latestSoFarMs } : undefined;
    });
  return dated.flatMap((each, at) => (each && (at + 1 === dated.length || dated[at + 1]) ? each : []));
}

/**
 * Deletes the archive of a topic that a rule has deleted. `marker` identifies the version of this keeper's rules.
 * Nothing is deleted if the bucket shows that the topic is in use again under newer rules, or has another owner.
 */
export async function erase(options: OwnershipOptions, marker: string, proof: Proof): Promise<void> {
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
    return host.report({ kind: "archive-not-erased", topic: key, error });
  }
  const markers = listed.filter(
    (each) =>
      isRulesMarker(each.name) ||
      markedUpTo("expired", [each]) + markedUpTo("lost", [each]) + markedUpTo("accepted", [each]) > 0,
  );
  for (const { name } of [...objectsIn(listed), ...replacementsIn(listed), ...markers])
    await deleteObject(options, name, proof);
  for (const { name } of copies) if (isCopyName(name)) await deleteObject({ ...options, key: groups }, name, proof);
  // The owner's markers go last, oldest first, so that an interrupted erasure leaves the rest with its owner.
  for (const { name } of listed) if (isOwnerMarker(name)) await deleteObject(options, name, proof);
}
