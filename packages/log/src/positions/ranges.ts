/** A set of integers is stored as ascending, disjoint ranges. A range includes both of its ends. */
export type Range = readonly [first: number, last: number];
export type Ranges = readonly Range[];

/**
 * Counts the ranges that this file and `gaps.ts` have visited or built. The count measures the cost of operations on
 * positions without depending on the machine's speed.
 */
export const rangeWork = { steps: 0 };

/** Returns the numbers that are in both sets. */
export function intersect(one: Ranges, other: Ranges): Range[] {
  rangeWork.steps += one.length + other.length;
  const shared: Range[] = [];
  let index = 0;
  for (const [first, last] of one) {
    while (index < other.length && other[index]![1] < first) index++;
    for (let at = index; at < other.length && other[at]![0] <= last; at++) {
      shared.push([Math.max(first, other[at]![0]), Math.min(last, other[at]![1])]);
    }
  }
  return shared;
}

/** Returns the numbers that are in at least one of the sets. */
export function unite(one: Ranges, other: Ranges): Range[] {
  rangeWork.steps += one.length + other.length;
  const united: [number, number][] = [];
  for (const [first, last] of [...one, ...other].sort((a, b) => a[0] - b[0])) {
    const before = united.at(-1);
    if (before === undefined || first > before[1] + 1) united.push([first, last]);
    else before[1] = Math.max(before[1], last);
  }
  return united;
}

export function subtract(ranges: Ranges, without: Ranges): Range[] {
  const rest: Range[] = [];
  let after = 0;
  for (const [first, last] of without) {
    if (first > after + 1) rest.push([after + 1, first - 1]);
    after = last;
  }
  return intersect(ranges, [...rest, [after + 1, Number.POSITIVE_INFINITY]]);
}

export function countOf(ranges: Ranges): number {
  return ranges.reduce((sum, [first, last]) => sum + last - first + 1, 0);
}

export function missingFrom(wanted: Ranges, held: Ranges): number[] {
  return subtract(wanted, held).flatMap(([first, last]) =>
    Array.from({ length: last - first + 1 }, (_, index) => first + index),
  );
}
