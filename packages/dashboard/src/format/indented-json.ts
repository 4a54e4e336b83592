/**
 * Indents JSON by changing only its white space. `JSON.parse` is avoided because it would round large numbers and drop
 * repeated names.
 */
export function indented(json: string): string {
  let depth = 0;
  const line = () => `\n${"  ".repeat(depth)}`;
  const parts = json.match(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g) ?? [];
  return parts
    .map((part, at) => {
      const next = parts[at + 1];
      if (part === "{" || part === "[") {
        if (next === "}" || next === "]") return part;
        depth += 1;
        return part + line();
      }
      if (part === "}" || part === "]") {
        if (/^[{[]$/.test(parts[at - 1] ?? "")) return part;
        depth -= 1;
        return line() + part;
      }
      if (part === ",") return part + line();
      return part === ":" ? ": " : part;
    })
    .join("");
}

/** Takes valid JSON, and removes the white space outside its strings. */
export const compacted = (json: string): string => json.replace(/("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g, "$1");
