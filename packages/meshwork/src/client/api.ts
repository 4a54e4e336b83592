/** The types that a page sees. */
import type { Input, Output, Schemas } from "./schema.js";
import type { Store } from "./store.js";

export interface ClientOptions<Topics extends Schemas = Schemas> {
  /** The address of the node's HTTP port. */
  readonly url: string;
  readonly token: string | (() => string);
  /** The schema of each topic and table. Without this option, every topic takes every JSON value. */
  readonly topics?: Topics;
  /** The default is `indexedDbStore("meshwork")`. Outside a browser, pass `fileStore(path)`. */
  readonly store?: Store;
  /** The client calls this when its status or a table has changed. */
  readonly onChange?: () => void;
  /** Gets an error for each skipped value, and the errors that callbacks throw. The default is `console.error`. */
  readonly onError?: (error: Error) => void;
  /** The ids of replaced nodes that will never return. The client sends again what only those nodes had. */
  readonly goneNodes?: readonly string[];
}

export interface Table<Value> {
  readonly values: ReadonlyMap<string, Value>;
  /** False while the device cannot reach the node, or the node cannot reach a keeper. */
  readonly isCurrent: boolean;
}

export interface FollowedEvent {
  /** The event's id in the mesh. */
  readonly id: string;
  readonly key: string | undefined;
  /** The Unix time at which the event was made, by the node's clock. */
  readonly atMs: number;
}

export interface RefusedEvent {
  /** The event's number on this device. */
  readonly seq: number;
  readonly topic: string;
  readonly id: string;
  readonly key: string | undefined;
  readonly value: unknown;
  readonly reason: string;
}

export interface Status {
  /** This many events exist only on this device. */
  readonly waiting: number;
  /** The node has this many events that no keeper has yet. The device keeps its copies. */
  readonly delivered: number;
  /** The node will not accept these events. They stay on the device until `retry` or `discard`. */
  readonly refused: readonly RefusedEvent[];
  readonly problem: string | undefined;
}

export interface Client<Topics extends Schemas = Schemas> {
  /** Resolves with the `id` when the event is on this device's disk. Two calls with the same `id` store one event. */
  append<Name extends keyof Topics & string>(
    topic: Name,
    value: Input<Topics[Name]>,
    options?: { readonly id?: string; readonly key?: string },
  ): Promise<string>;
  /** Resolves with the device's copy of a table, and keeps that copy up to date. */
  table<Name extends keyof Topics & string>(topic: Name): Promise<Table<Output<Topics[Name]>>>;
  /** Calls `listener` for the events of the last `sinceMs`, and for each new event. Returns a function that stops it. */
  follow<Name extends keyof Topics & string>(
    topic: Name,
    sinceMs: number,
    listener: (value: Output<Topics[Name]>, event: FollowedEvent) => void,
    options?: { readonly key?: string; readonly from?: "disk" },
  ): () => void;
  status(): Promise<Status>;
  /** Sends a refused event again. */
  retry(event: RefusedEvent): Promise<void>;
  /** Deletes a refused event from the device. */
  discard(event: RefusedEvent): Promise<void>;
  /** Tries briefly to deliver the waiting events, and stops. Undelivered events stay in the store. */
  close(): Promise<void>;
}
