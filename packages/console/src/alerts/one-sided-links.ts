/**
 * Finds gossip links that stay one-sided: only one of two nodes lists the other as its neighbour. Links are one-sided
 * for a moment whenever neighbours change, and the mesh repairs any remaining one-sided link within 20 s. A link
 * therefore causes an alert only if the neighbour lists that both nodes send have shown it as one-sided for
 * `LASTING_MS`. Time in which no new lists arrive does not count, so a slow machine raises no alert.
 *
 * `FactsCollector` owns this object, which holds one entry per one-sided link. An entry is removed when the link
 * becomes two-sided, or when the link or one of its nodes is gone. While either node sends no neighbour lists, the
 * entry stays unchanged.
 */
export const LASTING_MS = 30_000;

/** `holder` has `other` as its neighbour, but not the other way round. Both are ids. */
export interface OneSidedLink {
  readonly holder: string;
  readonly other: string;
}

/** What a node last said about its neighbours. */
export interface Neighbors {
  readonly ids: ReadonlySet<string>;
  readonly atMs: number;
}

interface Entry extends OneSidedLink {
  readonly sinceMs: number;
  lastingMs: number;
}

export class OneSidedLinks {
  readonly #entries = new Map<string, Entry>();

  /**
   * Updates the list of one-sided links, in which only one of two nodes lists the other as its neighbour. Returns the
   * links that have been one-sided for at least `LASTING_MS`. `members` maps every live member to its neighbours, or to
   * undefined if the member has not reported them recently.
   */
  follow(members: ReadonlyMap<string, Neighbors | undefined>): OneSidedLink[] {
    for (const [key, { holder, other }] of this.#entries) {
      const [said, theirs] = [members.get(holder), members.get(other)];
      const isGone = !members.has(holder) || !members.has(other);
      const isOver = said !== undefined && theirs !== undefined && (!said.ids.has(other) || theirs.ids.has(holder));
      if (isGone || isOver) this.#entries.delete(key);
    }
    for (const [holder, said] of members) {
      if (said === undefined) continue;
      for (const other of said.ids) {
        const theirs = members.get(other);
        if (theirs === undefined || theirs.ids.has(holder)) continue;
        this.#lasts({ holder, other }, Math.min(said.atMs, theirs.atMs));
      }
    }
    return [...this.#entries.values()].filter(({ lastingMs }) => lastingMs >= LASTING_MS);
  }

  #lasts(link: OneSidedLink, confirmedMs: number): void {
    const key = `${link.holder} ${link.other}`;
    const entry = this.#entries.get(key);
    if (entry === undefined) this.#entries.set(key, { ...link, sinceMs: confirmedMs, lastingMs: 0 });
    else entry.lastingMs = confirmedMs - entry.sinceMs;
  }
}

/**
 * Groups one-sided links by the node that probably causes them. In a one-sided link, only one of two nodes lists the
 * other as its neighbour. The function picks the node that is involved in the most links, and repeats with the
 * remaining links. In a tie, it picks the node that appears first in `links`.
 */
export function groupByCause(links: readonly OneSidedLink[]): ReadonlyMap<string, readonly OneSidedLink[]> {
  const groups = new Map<string, readonly OneSidedLink[]>();
  let rest = links;
  while (rest.length > 0) {
    const counts = new Map<string, number>();
    for (const { holder, other } of rest) for (const id of [holder, other]) counts.set(id, (counts.get(id) ?? 0) + 1);
    const [cause] = [...counts].reduce((most, next) => (next[1] > most[1] ? next : most));
    const isOf = ({ holder, other }: OneSidedLink) => holder === cause || other === cause;
    groups.set(cause, rest.filter(isOf));
    rest = rest.filter((link) => !isOf(link));
  }
  return groups;
}
