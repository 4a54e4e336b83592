/** The public types of topics that have a schema. */
import type {
  AppendAllOptions,
  AppendOptions,
  GroupWork,
  ReadTopicOptions,
  TableOptions,
  TableSetOptions,
  TopicEvent,
  TopicTable,
  WorkEvent,
  WorkOptions,
} from "./types.js";

/** The part of Standard Schema, version 1, that meshwork uses. Zod, Valibot, ArkType and others implement it. */
export interface TopicSchema {
  readonly "~standard": {
    readonly validate: (value: unknown) => SchemaResult | Promise<SchemaResult>;
    readonly types?: { readonly input: unknown; readonly output: unknown } | undefined;
  };
}

export interface SchemaResult {
  readonly value?: unknown;
  readonly issues?:
    | readonly {
        readonly message: string;
        readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
      }[]
    | undefined;
}

export type TopicSchemas = Readonly<Record<string, TopicSchema>>;

type Input<Schema extends TopicSchema> = NonNullable<Schema["~standard"]["types"]>["input"];
type Output<Schema extends TopicSchema> = NonNullable<Schema["~standard"]["types"]>["output"];
/** Unlike `Content.json`, this `json` does not take on whichever type the caller expects. */
type WithValue<Event, Value> = Omit<Event, "json"> & { json(): Value };
type LabelsOf<Value> = (value: Value) => ReturnType<NonNullable<AppendAllOptions["labels"]>>;

export interface TypedEvents<Value> extends AsyncIterableIterator<WithValue<TopicEvent, Value>> {
  batches(): AsyncIterableIterator<readonly WithValue<TopicEvent, Value>[]>;
}

export interface TypedTable<In, Out> extends Omit<TopicTable<Out>, "set"> {
  set(key: string, value: In, options?: TableSetOptions): Promise<void>;
}

/** These methods accept only the declared topics, and check each value. See docs/how-to/typed-topics.md. */
export interface TypedTopics<Schemas extends TopicSchemas> {
  /** Rejects with MESH_E_SCHEMA, and stores nothing, if the value does not fit the topic's schema. */
  append<Name extends keyof Schemas & string>(
    topic: Name,
    value: Input<Schemas[Name]>,
    options?: AppendOptions,
  ): Promise<number>;
  /** Checks all values of an array before it stores any of them. A stream stops at its first wrong value. */
  appendAll<Name extends keyof Schemas & string>(
    topic: Name,
    values: Iterable<Input<Schemas[Name]>> | AsyncIterable<Input<Schemas[Name]>>,
    options?: Omit<AppendAllOptions, "labels"> & { readonly labels?: LabelsOf<Input<Schemas[Name]>> | undefined },
  ): Promise<number>;
  /** Reports and skips each event that does not fit. An event's `json()` returns the schema's output. */
  read<Name extends keyof Schemas & string>(
    topic: Name,
    options?: ReadTopicOptions,
  ): TypedEvents<Output<Schemas[Name]>>;
  /** Reports each event that does not fit, and moves it to the dead-letter topic without calling the handler. */
  work<Name extends keyof Schemas & string>(
    topic: Name,
    options: WorkOptions,
    handler: (event: WithValue<WorkEvent, Output<Schemas[Name]>>) => unknown,
  ): Promise<GroupWork>;
  /** Reports each value that does not fit, and leaves its key out. */
  table<Name extends keyof Schemas & string>(
    topic: Name,
    options?: TableOptions,
  ): Promise<TypedTable<Input<Schemas[Name]>, Output<Schemas[Name]>>>;
}
