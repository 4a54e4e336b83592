/** Removes entries in the order in which they were added, until at most `max` are left. */
export function dropOldest<Key>(entries: Map<Key, unknown> | Set<Key>, max: number): void {
  for (const oldest of entries.keys()) {
    if (entries.size <= max) return;
    entries.delete(oldest);
  }
}

/** Sets an entry and makes it the newest. Removes the oldest entries if the map then has more than `max`. */
export function setNewest<Key, Value>(entries: Map<Key, Value>, key: Key, value: Value, max: number): void {
  entries.delete(key);
  entries.set(key, value);
  dropOldest(entries, max);
}
