/** Sorts table rows by a column. */

export interface Sorting {
  /** The name of the column. */
  readonly by: string;
  readonly descending: boolean;
}

/** One row's values for sorting, keyed by column name. Null means that the value is unknown. */
export type SortValues = Readonly<Record<string, number | string | null>>;

/** Rows whose value is unknown (null) come last, in both ascending and descending order. */
export function sorted<T>(rows: readonly T[], { by, descending }: Sorting, valuesOf: (row: T) => SortValues): T[] {
  const way = descending ? -1 : 1;
  return rows
    .map((row) => ({ row, value: valuesOf(row)[by] ?? null }))
    .sort(({ value: left }, { value: right }) => {
      if (left === null || right === null) return Number(left === null) - Number(right === null);
      if (typeof left === "number" && typeof right === "number") return way * (left - right);
      return way * String(left).localeCompare(String(right));
    })
    .map(({ row }) => row);
}
