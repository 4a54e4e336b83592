/** Finds what somebody probably meant by a misspelt word. */

/**
 * Returns the entry of `words` that has the smallest edit distance to `misspelt`. The first entry wins a tie. Returns
 * undefined if more than a third of the letters of `misspelt` would have to change.
 */
export function nearestWord(words: Iterable<string>, misspelt: string): string | undefined {
  const wanted = misspelt.toLowerCase();
  let limit = Math.ceil(wanted.length / 3);
  let nearest: string | undefined;
  for (const word of words) {
    const distance = editDistance(wanted, word.toLowerCase(), limit);
    if (distance > limit) continue;
    nearest = word;
    limit = distance - 1;
  }
  return nearest;
}

/** Levenshtein's distance, or `limit + 1` if it is above the limit. */
export function editDistance(a: string, b: string, limit: number): number {
  if (Math.abs(a.length - b.length) > limit) return limit + 1;
  let row = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    let least = i;
    for (let j = 1; j <= b.length; j++) {
      const replaced = row[j - 1]! + (a.charCodeAt(i - 1) === b.charCodeAt(j - 1) ? 0 : 1);
      const cost = Math.min(replaced, row[j]! + 1, next[j - 1]! + 1);
      next.push(cost);
      if (cost < least) least = cost;
    }
    if (least > limit) return limit + 1;
    row = next;
  }
  return Math.min(row[b.length]!, limit + 1);
}
