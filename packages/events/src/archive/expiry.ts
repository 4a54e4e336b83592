/**
 * Deletes objects from the bucket (rule 10). A marker goes first, so that no keeper takes expired objects for missing
 * ones, and so that a twin that lands late cannot bring their numbers back.
 *
 * Owner: an Archive.
 */
import { groupsTopicOf } from "@meshwork/protocol";
import type { Bucket } from "./bucket.js";
import type { Catalog } from "./catalog.js";
import type { ArchiveContext } from "./context.js";
import { markedUpTo, markerName, objectsIn } from "./names.js";
import { isCopyName } from "./records-copy.js";
import { isOutdated, isRulesMarker, rulesMarkerOf } from "./rules-marker.js";

export class Expiry {
  readonly #context: ArchiveContext;
  readonly #catalog: Catalog;
  #ranAtMs = Number.NEGATIVE_INFINITY;
  /** This process has deleted the objects up to this number. Whoever has stored a later marker may have died after that. */
  #swept = 0;

  constructor(context: ArchiveContext, catalog: Catalog) {
    this.#context = context;
    this.#catalog = catalog;
  }

  get dueAtMs(): number {
    const { chain } = this.#catalog;
    const [oldest] = chain.objects;
    const maxAgeMs = this.#context.maxAgeMs();
    if (maxAgeMs === undefined) return Number.POSITIVE_INFINITY;
    // Each run lists all objects.
    const earliestMs = this.#ranAtMs + Math.min(this.#context.everyMs, maxAgeMs / 8);
    if (chain.expired > this.#swept) return earliestMs;
    if (oldest === undefined || oldest.number >= chain.settled) return Number.POSITIVE_INFINITY;
    return Math.max(earliestMs, this.#catalog.localMs(oldest.storedAtMs + maxAgeMs));
  }

  async run(): Promise<void> {
    const { bucket, key, signal, host, maxAgeMs } = this.#context;
    this.#ranAtMs = host.clock.nowMs();
    const { objects: listed, nowMs } = await bucket.list(key, "", signal);
    const marked = markedUpTo("expired", listed);
    const ageMs = isOutdated(rulesMarkerOf(host, key), listed) ? undefined : maxAgeMs();
    const last = Math.max(marked, await this.#lastStoredBy(nowMs - (ageMs ?? Number.POSITIVE_INFINITY)));
    if (last > marked) await bucket.put(key, markerName("expired", last), new Uint8Array(0), signal);
    await this.#catalog.look();
    const markers = listed.filter((each) => (markedUpTo("expired", [each]) || last) < last);
    for (const { name } of [...objectsIn(listed).filter(({ number }) => number <= last), ...markers])
      await bucket.delete(key, name, signal);
    this.#swept = last;
  }

  /** Returns the number of the last object that may expire, or 0. */
  async #lastStoredBy(timeMs: number): Promise<number> {
    const { chain, downloads, own } = this.#catalog;
    const objects = chain.objects.filter(({ number }) => number <= chain.settled);
    let staying = objects.findIndex(({ storedAtMs }, at) => storedAtMs > timeMs || at === objects.length - 1);
    // The first object that stays has to tell which events have expired.
    while (staying > 0 && (await downloads.head(objects[staying]!, own)) === undefined) staying--;
    return staying > 0 ? objects[staying]!.number - 1 : 0;
  }
}

/** Deletes the archive of a topic that the rules of `marker` have deleted, unless later rules have put it to use again. */
export async function erase(bucket: Bucket, key: string, marker: string, signal: AbortSignal): Promise<void> {
  const groups = groupsTopicOf(key);
  const { objects: copies } = await bucket.list(groups, "", signal);
  const { objects: listed } = await bucket.list(key, "", signal);
  if (isOutdated(marker, listed)) return;
  const markers = listed.filter(
    (each) => isRulesMarker(each.name) || markedUpTo("expired", [each]) + markedUpTo("lost", [each]) > 0,
  );
  for (const { name } of [...objectsIn(listed), ...markers]) await bucket.delete(key, name, signal);
  for (const { name } of copies) if (isCopyName(name)) await bucket.delete(groups, name, signal);
}
