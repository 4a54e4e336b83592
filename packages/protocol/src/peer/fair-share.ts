/**
 * A node has a limited number of slots for work that peers request, such as probes. When all slots are taken, this
 * function chooses the slot to free for the peer `newcomer`. The peer with the most slots loses one slot, if it has at
 * least two more than `newcomer`. A single peer can therefore use all slots while nobody else needs them, but cannot
 * lock other peers out.
 */
export function givesWay<T extends { readonly peer: string }>(taken: Iterable<T>, newcomer: string): T | undefined {
  const byPeer = new Map<string, T[]>();
  for (const place of taken) {
    const ofPeer = byPeer.get(place.peer);
    if (ofPeer === undefined) byPeer.set(place.peer, [place]);
    else ofPeer.push(place);
  }
  let most: readonly T[] = [];
  for (const places of byPeer.values()) if (places.length > most.length) most = places;
  const ofNewcomer = byPeer.get(newcomer)?.length ?? 0;
  // The peer with the most slots loses the one that it took last, because the work in that slot has made the least
  // progress.
  return most.length > ofNewcomer + 1 ? most.at(-1) : undefined;
}
