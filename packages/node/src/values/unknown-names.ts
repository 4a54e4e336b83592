/** Warns about unknown options and environment variables. A misspelt name would otherwise be silently ignored. */
import { MeshError, nearestWord } from "@meshwork/base";
import { processProblems } from "@meshwork/base/system";
import { NODE_PROBLEMS } from "../problem-table.js";

/** Strips the common prefix, which would make all variables look similar. */
const withoutPrefix = (name: string): string => name.replace(/^MESH_/, "");

/** Returns undefined if no known name is similar. */
export function nearestName(name: string, known: readonly string[]): string | undefined {
  const word = nearestWord(known.map(withoutPrefix), withoutPrefix(name));
  return known.find((one) => withoutPrefix(one) === word);
}

/**
 * Formats the names that are not in `known`, for use in a warning or an error. Each name comes with the most similar
 * known name as a suggestion. Returns undefined if all names are known.
 */
export function unknownNames(names: Iterable<string>, known: readonly string[]): string | undefined {
  const unknown = [...names].filter((name) => !known.includes(name));
  if (unknown.length === 0) return undefined;
  const listed = unknown.map((name) => {
    const nearest = nearestName(name, known);
    return nearest === undefined ? name : `${name} (did you mean ${nearest}?)`;
  });
  return listed.join(", ");
}

/**
 * Warns about names that are not in `known`. The warning begins with `where`, which says where the names were given,
 * for example in which function.
 */
export function warnOfUnknown(where: string, names: Iterable<string>, known: readonly string[]): void {
  const unknown = unknownNames(names, known);
  if (unknown === undefined) return;
  const text = `${where}: ${unknown}`;
  processProblems.raise(NODE_PROBLEMS["unknown-option"], text, new MeshError("MESH_E_UNKNOWN_OPTION", text));
}
