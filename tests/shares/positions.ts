/** Builds very large positions, both within and beyond the limits that a node accepts. */
import { encodePosition, Gaps, Position } from "@meshwork/log";

const hex = (n: number, digits: number) => n.toString(16).padStart(digits, "0");

/**
 * Builds an encoded position of the given size. Positions with different values of `seed` have different incarnation
 * ids.
 */
function positionOf(writers: number, branches: number, gaps: number, lineage: number, seed = 0): Uint8Array {
  const ranges = Gaps.of(Array.from({ length: gaps }, (_, at) => [2 * at + 2, 2 * at + 2]));
  const ends = Array.from({ length: writers }, (_, writer) => {
    const own = Array.from({ length: branches }, (_, at) => ({
      incarnation: hex(seed, 4) + hex(at, 4) + hex(lineage, 4),
      n: 2 * gaps + lineage + 1,
      gaps: ranges,
    }));
    return [hex(writer + 1, 16), own] as const;
  });
  const position = new Position(undefined, ends);
  for (const [writer, own] of ends)
    for (const { incarnation } of own)
      for (let step = 1; step <= lineage; step++) {
        const [name, previous] = [step, step - 1].map((n) => incarnation.slice(0, 8) + hex(n, 4));
        position.incarnations.learn(writer, name!, { from: step, previous: step === 1 ? undefined : previous });
      }
  return encodePosition(position, lineage);
}

export const HEAVY_POSITIONS: Readonly<Record<string, Uint8Array>> = {
  "10,000 writers": positionOf(9_990, 1, 0, 1),
  "100 branches": positionOf(1, 100, 0, 10),
  "10,000 branches": positionOf(1, 10_000, 0, 1),
  "100,000 gaps": positionOf(1, 1, 99_000, 1),
  "a long lineage": positionOf(1, 1, 0, 39_000),
};

export const branchesOf = (seed: number): Uint8Array => positionOf(1, 60, 0, 1, seed % 65_536);
