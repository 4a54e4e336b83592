/** Pure functions that extract from a roster what the alert rules and the health sentence need. */
import type { RosterCopy } from "./roster-copy.js";

export interface OverdueSite {
  readonly id: string;
  readonly name: string;
  readonly label: string | undefined;
  /** A Unix time. */
  readonly lastContactMs: number;
  /** The time since the last contact. */
  readonly forMs: number;
}

export interface RosterFacts {
  readonly mesh: string;
  /**
   * How long no keeper has answered, or undefined if a keeper answers. While no keeper answers, the lists come from the
   * last answer.
   */
  readonly unknownForMs: number | undefined;
  readonly ageMs: number;
  /** Counts the sites that are not retired. */
  readonly listed: number;
  readonly isFull: boolean;
  /** The site with the oldest contact comes first. */
  readonly silent: readonly OverdueSite[];
  /** A keeper has just started, and cannot tell yet whether these sites are silent. */
  readonly unchecked: readonly OverdueSite[];
}

/** Leaves out the meshes without a roster. */
export function rosterFactsOf(copies: readonly RosterCopy[], nowMs: number): RosterFacts[] {
  return copies.filter((copy) => copy.stateAt(nowMs) !== "none").map((copy) => factsOf(copy, nowMs));
}

function factsOf(copy: RosterCopy, nowMs: number): RosterFacts {
  const { mesh, answer, why, sites } = copy;
  const overdue = sites.filter(({ isOverdue }) => isOverdue).sort((a, b) => a.lastContactMs - b.lastContactMs);
  const those = (areSilent: boolean): OverdueSite[] =>
    overdue
      .filter(({ isSilent }) => isSilent === areSilent)
      .map((site) => {
        const { id, name, label, lastContactMs } = site;
        return { id, name, label, lastContactMs, forMs: copy.contactAgeMs(site, nowMs) };
      });
  return {
    mesh,
    unknownForMs: why === undefined ? undefined : Math.max(0, nowMs - copy.unknownSinceMs),
    ageMs: Math.max(0, nowMs - (answer?.atMs ?? nowMs)),
    listed: sites.filter(({ state }) => state !== "retired").length,
    isFull: answer?.list.isFull ?? false,
    silent: those(true),
    unchecked: those(false),
  };
}
