/**
 * Returns a random time within ± `share` of `meanMs`, so that nodes that start together do not act together. `random`
 * returns a number from 0 to 1.
 */
export function jittered(meanMs: number, share: number, random: () => number): number {
  return meanMs * (1 + share * (2 * random() - 1));
}
