/** Decides what a rewind warns of. The library, the command, the HTTP port and the console all report this list. */
import type { GroupFigures } from "@meshwork/protocol";
import type { RewindWarning } from "../api/types.js";

export function rewindWarnings(
  { name, kind }: Pick<GroupFigures, "name" | "kind">,
  sinceMs: number,
  nowMs: number,
): RewindWarning[] {
  const warnings: RewindWarning[] = [];
  if (sinceMs > nowMs)
    warnings.push({
      code: "since-ahead",
      message: `the time lies in the future, so ${name} skips all events that wait now; to undo that, rewind it to an earlier time`,
    });
  // The mesh knows the workers of a group, but a named reader does not tell anybody that it runs.
  if (kind === "reader")
    warnings.push({
      code: "reader-may-run",
      message: `the mesh cannot tell whether the reader ${name} runs; if a program uses it now, stop that program and rewind again`,
    });
  return warnings;
}
