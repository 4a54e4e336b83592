import { expect, test } from "vitest";
import { Publication, type PublicationOptions } from "./publication.js";

const MINUTE_MS = 60_000;
/**
 * A member count so large that no record is due for a refresh during a test. The refresh interval grows with the number
 * of members.
 */
const LARGE = 10_000;

function make({ members = LARGE, ...options }: Partial<PublicationOptions> & { readonly members?: number } = {}) {
  const publication = new Publication({ random: () => 0.5, ...options });
  publication.live(members);
  publication.published(0);
  return publication;
}

test("A record is refreshed before its interval ends", () => {
  for (const random of [() => 0, () => 0.999]) {
    const publication = make({ random, members: 5 });
    expect(publication.nextAtMs / publication.refreshIntervalMs).toBeCloseTo(1, 0);
    expect(publication.nextAtMs).toBeLessThan(1.5 * publication.refreshIntervalMs);
  }
});

test("A mesh that grows changes nothing about the interval that the last record declared", () => {
  const publication = make({ members: 5 });
  const { nextAtMs } = publication;
  publication.live(LARGE);
  expect(publication.nextAtMs).toBe(nextAtMs);
  publication.published(nextAtMs);
  expect(publication.nextAtMs).toBeGreaterThan(100 * nextAtMs);
});

test("A mesh that shrinks makes its nodes publish earlier", () => {
  const publication = make();
  const { nextAtMs } = publication;
  publication.live(5);
  expect(publication.nextAtMs).toBeLessThan(nextAtMs / 10);
});

test("A node refreshes three times within its staleness", () => {
  expect(3 * make({ stalenessMs: 9_000 }).nextAtMs).toBeLessThanOrEqual(9_000);
});

test.each<[string, (publication: Publication, nowMs: number) => void, [number, number]]>([
  ["A change is published", (publication, nowMs) => publication.changed(nowMs), [1_000, 5_000]],
  [
    "A load class is published",
    (publication, nowMs) => publication.loadClassChanged(nowMs),
    [MINUTE_MS / 2, 2 * MINUTE_MS],
  ],
  ["A refutation is published", (publication, nowMs) => publication.refute(nowMs), [100, 1_000]],
])("%s at once after a quiet time, and a little later after another record", (_, request, [least, most]) => {
  const quiet = make();
  request(quiet, 10 * MINUTE_MS);
  expect(quiet.nextAtMs).toBe(10 * MINUTE_MS);
  const busy = make();
  request(busy, 0);
  busy.published(0);
  for (const atMs of [1, 2, 3]) request(busy, atMs);
  expect(busy.nextAtMs).toBeGreaterThan(least);
  expect(busy.nextAtMs).toBeLessThan(most);
  busy.published(busy.nextAtMs);
  expect(busy.nextAtMs).toBeGreaterThan(60 * MINUTE_MS);
});

test("A change is published at once after a record that had another reason", () => {
  const publication = make();
  publication.changed(100);
  expect(publication.nextAtMs).toBe(100);
});

test("New neighbours are declared when they have settled, and not later because more of them come", () => {
  const publication = make();
  publication.neighborsChanged(10 * MINUTE_MS);
  const { nextAtMs } = publication;
  expect(nextAtMs).toBeGreaterThan(10 * MINUTE_MS + 5_000);
  expect(nextAtMs).toBeLessThan(12 * MINUTE_MS);
  publication.neighborsChanged(10 * MINUTE_MS + 5_000);
  expect(publication.nextAtMs).toBe(nextAtMs);
});

test("The earliest reason counts", () => {
  const publication = make();
  publication.within(3_000, 1_000);
  publication.within(1_000, 1_500);
  publication.within(9_000, 1_600);
  expect(publication.nextAtMs).toBe(2_500);
});
