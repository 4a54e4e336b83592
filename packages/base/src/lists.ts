/** Splits a comma-separated list, and trims each item. Do not use this for paths, which may contain commas. */
export function listItems(text: string | undefined): string[] {
  return (text ?? "")
    .split(",")
    .map((item) => item.trim())
    .filter((item) => item !== "");
}

/** Names the first `max` items and counts the rest, as in "tea, milk and 3 more". */
export function listed(items: readonly (string | number)[], max: number): string {
  const named = items.slice(0, max).join(", ");
  return items.length > max ? `${named} and ${items.length - max} more` : named;
}
