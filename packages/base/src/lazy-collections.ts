/**
 * A map and a set that allocate their table when they get their first entry. V8 gives an empty `Map` 184 bytes, and
 * these classes take 32. Use them for fields that each topic has and that usually stay empty: a topic has about forty
 * such fields, and a keeper can have thousands of topics.
 */

/** Nothing is ever added to these two collections, so all empty instances can share them. */
const NO_ENTRIES = new Map<never, never>();
const NO_VALUES = new Set<never>();

export class LazyMap<Key, Value> {
  #map: Map<Key, Value> = NO_ENTRIES;

  get size(): number {
    return this.#map.size;
  }

  has(key: Key): boolean {
    return this.#map.has(key);
  }

  get(key: Key): Value | undefined {
    return this.#map.get(key);
  }

  set(key: Key, value: Value): void {
    if (this.#map === NO_ENTRIES) this.#map = new Map();
    this.#map.set(key, value);
  }

  delete(key: Key): boolean {
    return this.#map.delete(key);
  }

  clear(): void {
    this.#map.clear();
  }

  keys(): MapIterator<Key> {
    return this.#map.keys();
  }

  values(): MapIterator<Value> {
    return this.#map.values();
  }

  [Symbol.iterator](): MapIterator<[Key, Value]> {
    return this.#map.entries();
  }
}

export class LazySet<Value> {
  #set: Set<Value> = NO_VALUES;

  get size(): number {
    return this.#set.size;
  }

  has(value: Value): boolean {
    return this.#set.has(value);
  }

  add(value: Value): void {
    if (this.#set === NO_VALUES) this.#set = new Set();
    this.#set.add(value);
  }

  delete(value: Value): boolean {
    return this.#set.delete(value);
  }

  clear(): void {
    this.#set.clear();
  }

  [Symbol.iterator](): SetIterator<Value> {
    return this.#set.values();
  }
}
