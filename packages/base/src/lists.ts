/** Splits a comma-separated list, and trims each item. Do not use this for paths, which may contain commas. */
export function listItems(text: string | undefined): string[] {
  return (text ?? "")
    .split(",")
    .map((item) => item.trim())
    .filter((item) => item !== "");
}
