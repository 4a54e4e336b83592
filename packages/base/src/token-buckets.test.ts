import { expect, test } from "vitest";
import { TokenBuckets } from "./token-buckets.js";

const BURST = 20;
const PER_SECOND = 5;

/** Empties the peer's token bucket, and returns the number of tokens that it held. */
function drain(buckets: TokenBuckets, peer: string, nowMs: number): number {
  let taken = 0;
  while (buckets.take(peer, nowMs)) taken++;
  return taken;
}

test("A peer gets a burst, then a fixed number of tokens per second, and never more than a burst at once", () => {
  const buckets = new TokenBuckets(BURST, PER_SECOND);
  expect(drain(buckets, "a", 0)).toBe(BURST);
  expect(drain(buckets, "a", 1_000)).toBe(PER_SECOND);
  expect(drain(buckets, "a", 3_600_000)).toBe(BURST);
});

test("Peers do not share their tokens", () => {
  const buckets = new TokenBuckets(BURST, PER_SECOND);
  drain(buckets, "a", 0);
  expect(drain(buckets, "b", 0)).toBe(BURST);
});

test("A sweep removes full buckets only, so a peer that returns gets no second burst", () => {
  const buckets = new TokenBuckets(BURST, PER_SECOND);
  drain(buckets, "a", 0);
  buckets.sweep(1_000);
  expect(drain(buckets, "a", 1_000)).toBe(PER_SECOND);
  buckets.sweep(1_000 + (1_000 * BURST) / PER_SECOND);
  expect(buckets.size).toBe(0);
});

test("Buckets are bounded, and the longest unused one goes first", () => {
  const buckets = new TokenBuckets(BURST, PER_SECOND);
  drain(buckets, "used", 0);
  for (let peer = 0; peer < 1_000; peer++) {
    buckets.take(`peer ${peer}`, 0);
    expect(buckets.take("used", 0)).toBe(false);
  }
  expect(buckets.size).toBeLessThan(300);
});

test("A clock that goes backwards takes no tokens away", () => {
  const buckets = new TokenBuckets(BURST, PER_SECOND);
  buckets.take("a", 10_000);
  expect(drain(buckets, "a", 0)).toBe(BURST - 1);
});
