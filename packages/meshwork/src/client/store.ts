/** The device's disk, which all tabs or processes of the device share without a lock. */
import { type Contact, type Moment, moment } from "./age.js";
import { failure } from "./errors.js";

/** A device holds at most this many events on all shelves together. */
export const MAX_EVENTS = 20_000;
/** This many entries are read at once. */
const PAGE = 250;

/** An event waits on the device, is delivered to the node but not yet to a keeper, or was refused by the node. */
export const SHELVES = ["waiting", "delivered", "refused"] as const;
export type Shelf = (typeof SHELVES)[number];

export interface Entry {
  /** The store numbers its entries in the order in which they were added. */
  readonly seq: number;
  readonly topic: string;
  readonly id: string;
  readonly key?: string | undefined;
  readonly text: string;
  readonly made: Moment;
  /** The device's last contact with the node before the event was made. */
  readonly contact?: Contact | undefined;
  /** The checksum of the token that the event's tab had when it made the event. */
  readonly sender?: string | undefined;
  /** The id under which the node has stored the event. */
  readonly receipt?: string | undefined;
  /** Why the node has refused the event. */
  readonly reason?: string | undefined;
}
export type NewEntry = Omit<Entry, "seq">;

/** Returns the refused entry that stands for an unreadable event. It has no topic, so it cannot be sent. */
export function damagedEntry(id: string, remains: string | null, reason: string): NewEntry {
  return { topic: "", id, text: JSON.stringify(remains), made: moment(), reason };
}

/** Only `add` has to survive a power cut. If another change is undone, the client merely repeats a request. */
export interface Store {
  /** Adds a waiting event, unless the store has the same event already. Rejects if the store is full. */
  add(entry: NewEntry): Promise<void>;
  /** Returns up to `count` entries in the order of `seq`. */
  list(shelf: Shelf, afterSeq: number, count: number): Promise<Entry[]>;
  count(shelf: Shelf): Promise<number>;
  /** Moves the entries in one step, with their `receipt` and `reason`. Without `to`, it deletes them. */
  move(entries: readonly Entry[], from: Shelf, to?: Shelf): Promise<void>;
  load(name: string): Promise<string | undefined>;
  save(name: string, text: string): Promise<void>;
}

/**
 * Whether a store with `total` entries has to add the entry. Throws if it has no room. An entry that reuses an id for
 * another value is added, so that the node's refusal shows the mistake.
 */
export function admits({ id, topic, key, text }: NewEntry, stored: Iterable<NewEntry>, total: number): boolean {
  for (const other of stored)
    if (other.id === id && other.topic === topic && other.key === key && other.text === text) return false;
  if (total >= MAX_EVENTS) throw failure("MESH_E_DEVICE_FULL", `it holds ${MAX_EVENTS} events that no keeper has`);
  return true;
}

export async function* pagesOf(store: Store, shelf: Shelf, afterSeq = 0): AsyncGenerator<Entry[]> {
  for (;;) {
    const page = await store.list(shelf, afterSeq, PAGE);
    yield page;
    if (page.length < PAGE) return;
    afterSeq = page.at(-1)!.seq;
  }
}

/** Loads something that the node can supply again. It counts as missing if it cannot be read. */
export const loadCopy = <Copy>(store: Store, name: string): Promise<Copy | undefined> =>
  store
    .load(name)
    .then((text) => JSON.parse(text!))
    .catch(() => undefined);

/** `crypto.randomUUID` exists only on pages with HTTPS. */
export const randomId = (): string =>
  Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0")).join("");
