/** Topics that keep their events, as programs see them. */
import type { Content } from "./content.js";

export type * from "./site-types.js";
export type { Content };

/** What a keeper stores of a topic. */
export interface KeepLimits {
  /** The keeper deletes the oldest events when the topic grows beyond this size, at least 8 MiB. Default: no limit. */
  readonly bytes?: number | undefined;
  /**
   * The keeper deletes events that are this many days older than the topic's newest event. Some stay for up to twice
   * as long. Default: no limit.
   */
  readonly days?: number | undefined;
  /**
   * What the keeper does when the topic's disk is nearly full: it refuses new events, or it deletes the oldest events
   * to make room for them. Default: "refuse", except for the messages of an MQTT hub.
   */
  readonly whenFull?: "refuse" | "delete" | undefined;
  /** For `@acme/*`: how many topics the linked mesh may have here. Default 100. */
  readonly topics?: number | undefined;
  /** For topics of linked meshes: the mesh's writers wait above this rate. Default: no limit. */
  readonly eventsPerSecond?: number | undefined;
  /**
   * The keeper may delete an event once a later event has the same key. Events without a key stay. With `days`, it
   * deletes only events that are older than that. This option cannot be combined with `bytes`. Default false.
   */
  readonly compact?: boolean | undefined;
  /**
   * The keeper copies all events into the bucket that the node's option `archive` names. `bytes` then limits the disk,
   * and `days` limits the bucket. This option cannot be combined with `compact`. Default false.
   */
  readonly archive?: boolean | undefined;
  /**
   * In a closed mesh, only nodes of these types and of the keeper's own type may append to the topic. Default: all
   * members.
   */
  readonly writers?: readonly string[] | undefined;
  /** Like `writers`, but for reading the topic. */
  readonly readers?: readonly string[] | undefined;
}

export interface AppendOptions {
  /** The topic's mesh: the node's own (default), an observed or a linked one. */
  readonly mesh?: string | undefined;
  /**
   * How many keepers besides this node must have the event on disk before the call resolves, from 0 to 3. Default 0.
   */
  readonly copies?: number | undefined;
  /**
   * How long to wait for the copies. Default 10,000. The event arrives even if the call gives up, so do not append it
   * again.
   */
  readonly timeoutMs?: number | undefined;
  /** What the event is about, in levels such as `berlin/till-1`, up to 1,024 bytes. Readers can ask for some keys. */
  readonly key?: string | undefined;
  /**
   * Up to 62 short strings that travel with the event. An event with a key, headers or an expiry also carries the trace
   * in which it is appended.
   */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Readers leave the event out when it is older than this. Default: never. */
  readonly expiresMs?: number | undefined;
}

export interface AppendAllOptions extends Pick<AppendOptions, "mesh" | "copies" | "timeoutMs"> {
  /** Returns the key, headers and expiry of each event. Events without labels are stored many times as fast. */
  readonly labels?: ((event: unknown) => Pick<AppendOptions, "key" | "headers" | "expiresMs">) | undefined;
}

export interface ReadTopicOptions {
  /** The topic's mesh: the node's own (default), an observed or a linked one. */
  readonly mesh?: string | undefined;
  /**
   * The `position` of the last event whose result is stored, or the `mark` of each writer's last event. Default: the
   * loop begins with the first event.
   */
  readonly after?: string | readonly string[] | undefined;
  /**
   * A name under which the mesh remembers how far `done()` has come. The next loop with this name continues there, on
   * any node. The name has up to 32 lower-case letters, digits, `-` and `_`.
   */
  readonly reader?: string | undefined;
  /** Begin with this many of the last events. With 0, the loop begins with the first event appended after the call. */
  readonly last?: number | undefined;
  /** Leave out events from before this time, by the clocks of their writers. */
  // biome-ignore lint/style/noRestrictedGlobals: the type reads no clock
  readonly since?: Date | number | undefined;
  /**
   * The loop waits for further events at the end, also while no node keeps the topic. Default true. With false, the
   * loop returns each event that the mesh had at the call once, and ends. It fails if it cannot know all these events.
   */
  readonly live?: boolean | undefined;
  /**
   * With `live: false`: how long to wait for a keeper that may have more. Default 30,000. Each event restarts the time.
   */
  readonly timeoutMs?: number | undefined;
  /** With `"disk"`, the loop reads only what this node stores or has archived, and asks no other node. */
  readonly from?: "disk" | undefined;
  /**
   * The program only looks, and does not count as a reader of the topic. Keepers remember for a week how far each
   * reader has got.
   */
  readonly looks?: boolean | undefined;
  /**
   * Read only events with these keys, such as `berlin/#`. A `+` stands for one level, and a `#` at the end for all
   * further levels.
   */
  readonly key?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface TopicEvent<T = unknown> extends Content<T> {
  readonly topic: string;
  /** Undefined if the event was appended without a key. */
  readonly key: string | undefined;
  readonly headers: Readonly<Record<string, string>>;
  /** Whether the event deletes its key from a table. Such an event has an empty body. */
  readonly isDeletion: boolean;
  /** The node that appended the event. Its signature proves the `id`. The name is undefined if the node is gone. */
  readonly from: { readonly id: string; readonly name: string | undefined };
  /** Counts this writer's events from 1, across restarts. A number can repeat after a restored backup. */
  readonly n: number;
  /** The event's name, which never repeats. */
  readonly id: string;
  /** When the event was appended, by the writer's clock. Unix time in ms. */
  readonly time: number;
  /** Everything up to this event. Store it together with the event's result, and pass it as `after` after a restart. */
  readonly position: string;
  /** This writer's part of `position`. A program with many writers can store one mark for each writer. */
  readonly mark: string;
  /** How many earlier events of this writer are lost or late. */
  readonly missed: number;
  /** Further events are already here. A program can store its results once for all of them. */
  readonly more: boolean;
  /**
   * For a named reader: this event and all before it are done. Resolves when a keeper has stored that. In a live loop,
   * it waits for a keeper until the node closes or the loop's signal aborts, and then rejects.
   */
  done(): Promise<void>;
}

/** A loop over events. */
export interface TopicEvents<T = unknown> extends AsyncIterableIterator<TopicEvent<T>> {
  /**
   * Returns all events that have arrived in each step of the loop, at least one. A program can store the results of a
   * whole batch at once, with the `position` of its last event.
   */
  batches(): AsyncIterableIterator<readonly TopicEvent<T>[]>;
}

export interface TableOptions {
  /** The topic's mesh: the node's own (default), an observed or a linked one. */
  readonly mesh?: string | undefined;
  /**
   * How long the first call on this node waits for a keeper that may have the values. Default 30,000. Later calls find
   * the values on the disk, and wait for a silent keeper for at most 3,000.
   */
  readonly timeoutMs?: number | undefined;
  /** With `"disk"`, the table begins with what this node stores, even if that is nothing. Default: it asks keepers. */
  readonly from?: "disk" | undefined;
  /** With more keys than this, every use of the table fails. Default 100,000. */
  readonly maxKeys?: number | undefined;
  /** With more bytes of values than this, every use of the table fails. Default 256 MiB. */
  readonly maxBytes?: number | undefined;
}

/** The newest value of each key of a topic. The table follows the topic until it is closed. */
export interface TopicTable<T = unknown> extends Iterable<readonly [key: string, value: T]> {
  readonly size: number;
  /**
   * Whether the table has caught up with the keepers. It is false while the table has only the values on this disk,
   * and while no keeper runs. The table then catches up in the background as soon as it can.
   */
  readonly isCurrent: boolean;
  /**
   * Whether a keeper's limit of `bytes` or `days` has deleted events that the table never got. The table may then lack
   * keys or have old values. Keep the topic with `compact` instead.
   */
  readonly hasMissedEvents: boolean;
  /** Returns a copy of the value, as `values`, `entries` and `onChange` do. Only `set` changes the table. */
  get(key: string): T | undefined;
  has(key: string): boolean;
  /** The id of the event that gave the key its value. Another id means that the value was changed. */
  idOf(key: string): string | undefined;
  keys(): IterableIterator<string>;
  values(): IterableIterator<T>;
  entries(): IterableIterator<[key: string, value: T]>;
  /** Resolves when the change is on this node's disk and in the table. It wins against all changes this node knows. */
  set(key: string, value: T, options?: TableSetOptions): Promise<void>;
  delete(key: string, options?: TableSetOptions): Promise<void>;
  /**
   * Calls the listener after each change by any node. The value is undefined if the key was deleted. Returns a function
   * that removes the listener.
   */
  onChange(listener: (key: string, value: T | undefined) => void): () => void;
  close(): Promise<void>;
}

/** These options mean the same as in `AppendOptions`. */
export interface TableSetOptions {
  readonly copies?: number | undefined;
  readonly timeoutMs?: number | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

export interface DeriveOptions<T = unknown> {
  /** The topic whose events the new topic is made of. */
  readonly from: string;
  /** The new topic, in the node's own mesh. */
  readonly to: string;
  /** The mesh of `from`: the node's own (default), an observed or a linked one. */
  readonly mesh?: string | undefined;
  /**
   * Returns the key and the headers of a result, for example because those of its event name a person. It also gets
   * events with `isDeletion`. If it returns no key for such an event, or throws, the deletion is left out.
   * Default: the result has the key and the headers of its event.
   */
  readonly labels?: ((event: TopicEvent<T>) => Pick<AppendOptions, "key" | "headers">) | undefined;
  /** The signal ends the derivation, as `close` does. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Returns the body of the result, as for `append`, or undefined if the event has no result. `DELETION` deletes the
 * result's key. The function does not get events with `isDeletion`.
 */
export type DeriveFunction<T = unknown> = (event: TopicEvent<T>) => unknown;

export interface DerivedTopic {
  /** Resolves when all results so far are stored. It waits at most two seconds for a keeper that does not answer. */
  close(): Promise<void>;
}

export interface WorkOptions {
  /**
   * The name of the group: up to 32 lower-case letters, digits, `-` and `_`. All programs with this name share the
   * events.
   */
  readonly group: string;
  /** How many events this program runs at the same time. Default 16. */
  readonly parallel?: number | undefined;
  /** How often a failed event runs again before it is moved to the topic of failed events. Default 10. */
  readonly retries?: number | undefined;
  /**
   * A new group begins with the next event (`"now"`), or with the events from this date on, by the clocks of their
   * writers. Default: the first event.
   */
  // biome-ignore lint/style/noRestrictedGlobals: the type reads no clock
  readonly from?: "now" | Date | undefined;
  /** After this time, an attempt counts as failed, and the event's `signal` aborts. Default: no limit. */
  readonly timeoutMs?: number | undefined;
  /**
   * How long the program keeps its events while its node does not answer, for example because a handler blocks the
   * process. Default: until the mesh takes the node for dead, after about 8 s.
   */
  readonly graceMs?: number | undefined;
  /** The mesh of the topic: the node's own (default), or an observed one. */
  readonly mesh?: string | undefined;
}

/** An event that a program runs for its group. */
export interface WorkEvent<T = unknown> extends Content<T> {
  readonly topic: string;
  readonly key: string | undefined;
  readonly headers: Readonly<Record<string, string>>;
  /** Whether the event deletes its key from a table. Its body is then empty. */
  readonly isDeletion: boolean;
  /** The node that appended the event. */
  readonly from: { readonly id: string; readonly name: string | undefined };
  /** The id is the same each time that this event runs. */
  readonly id: string;
  /** When the event was appended, by the writer's clock. Unix time in ms. */
  readonly time: number;
  /** The first attempt has the number 1. The count may begin again if another keeper takes over. */
  readonly attempt: number;
  /** The signal aborts when `timeoutMs` is over, or when the node has stopped waiting for the handler. */
  readonly signal: AbortSignal;
}

/** The event is done when the promise resolves. If the handler fails, the event runs again. */
export type WorkHandler<T = unknown> = (event: WorkEvent<T>) => unknown;

/** A program's membership in a group. */
export interface GroupWork {
  readonly topic: string;
  readonly group: string;
  /** The number of events that run now. */
  readonly running: number;
  /** Takes no further events, and waits for those that run. The other programs of the group go on. */
  close(): Promise<void>;
}
