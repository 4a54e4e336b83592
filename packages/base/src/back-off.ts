/** Returns the pause before a retry. The pause begins at `firstMs`, and doubles with each earlier retry up to `maxMs`. */
export const backOffMs = (firstMs: number, maxMs: number, retries: number): number =>
  Math.min(maxMs, firstMs * 2 ** retries);
