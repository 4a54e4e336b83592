/** The part of `mesh topics NAME` that shows the scrub of each keeper, and of each other node that has found damage. */
import type { ScrubFigures, TopicStatus } from "@meshwork/protocol";
import { duration } from "../terminal/format.js";
import type { Io } from "../terminal/io.js";

export function showScrubs(io: Io, nodes: readonly { readonly name: string; readonly status: TopicStatus }[]): void {
  for (const { name, status } of nodes) {
    if (status.scrub === undefined || !(status.keeps || status.scrub.found > 0)) continue;
    const { logs, objects, found, missingPasses } = status.scrub;
    const parts = [
      logs === undefined ? "off" : progressOf("logs", logs),
      ...(objects === undefined ? [] : [progressOf("archive", objects)]),
      ...(found === 0 ? [] : [`damaged files or objects found: ${found}`]),
    ];
    io.out(`scrub of ${name}: ${parts.join("; ")}\n`);
    if (missingPasses > 0) io.out(`writers whose events ${name} cannot serve for lack of a pass: ${missingPasses}\n`);
  }
}

function progressOf(what: string, { ageMs, share }: NonNullable<ScrubFigures["logs"]>): string {
  const round = share === undefined ? "" : `, ${Math.floor(100 * share)} % of this round done`;
  return `${what} unchecked for at most ${duration(ageMs)}${round}`;
}
