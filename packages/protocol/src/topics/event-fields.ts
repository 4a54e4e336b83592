/**
 * The one list of the fields that an event has besides its body. Every output follows from it: the JSON of `mesh read`
 * and of HTTP, the description of the HTTP API, the console and the sinks.
 *
 * To add a field, add it to `EventFacts` and `EVENT_FIELDS`, and to the library's `TopicEvent` and `WorkEvent`. The
 * acceptance suite in `tests/contract` then names each output that still lacks the field.
 */

/** The library's events have these properties, both for readers and for workers. */
export interface EventFacts {
  readonly topic: string;
  readonly key: string | undefined;
  readonly headers: Readonly<Record<string, string>>;
  readonly from: { readonly id: string; readonly name: string | undefined };
  readonly n: number;
  readonly id: string;
  readonly time: number;
  readonly at?: number | undefined;
  /** Only a read counts missed events, so a job lacks this property. */
  readonly missed?: number;
  readonly isDeletion: boolean;
  readonly expires: number | undefined;
  readonly notBefore: number | undefined;
}

interface ValueOfType {
  /** Any string. */
  readonly text: string;
  /** A string of ASCII characters that need no escapes. */
  readonly name: string;
  readonly count: number;
  /** A Unix time in ms. */
  readonly time: number;
  /** A flag is either true or absent. */
  readonly flag: true;
  readonly headers: EventFacts["headers"];
}

export type EventFieldType = keyof ValueOfType;

export type EventField = {
  readonly [Type in EventFieldType]: {
    readonly name: string;
    readonly type: Type;
    /** Whether every event has a value in this field. */
    readonly isRequired?: true;
    readonly about: string;
    /** Returns undefined if the event lacks the field, and null if the value is unknown. */
    readonly of: (event: EventFacts) => ValueOfType[Type] | undefined | null;
  };
}[EventFieldType];

export const EVENT_FIELDS = [
  { name: "topic", type: "name", isRequired: true, about: "The name of the topic.", of: (event) => event.topic },
  { name: "key", type: "text", about: "What the event is about.", of: (event) => event.key },
  { name: "headers", type: "headers", about: "The headers that the writer has set.", of: headersIfAny },
  {
    name: "from",
    type: "text",
    about: "The name of the node that appended the event, or null if that node has left the mesh.",
    of: (event) => event.from.name ?? null,
  },
  {
    name: "writer",
    type: "name",
    isRequired: true,
    about: "The id of the node that appended the event.",
    of: (event) => event.from.id,
  },
  {
    name: "n",
    type: "count",
    isRequired: true,
    about: "The event's number among the events of its writer.",
    of: (event) => event.n,
  },
  {
    name: "id",
    type: "name",
    isRequired: true,
    about: "The event's id, which never repeats.",
    of: (event) => event.id,
  },
  {
    name: "time",
    type: "time",
    isRequired: true,
    about: "The Unix time in ms at which the event was appended.",
    of: (event) => event.time,
  },
  {
    name: "missed",
    type: "count",
    isRequired: true,
    about: "How many earlier events of this writer are lost or late.",
    of: (event) => event.missed ?? 0,
  },
  {
    name: "isDeletion",
    type: "flag",
    about: "True if the event deletes its key from a table.",
    of: (event) => event.isDeletion || undefined,
  },
  {
    name: "expires",
    type: "time",
    about: "The Unix time in ms from which readers and groups skip the event. Sinks still copy it.",
    of: (event) => event.expires,
  },
  {
    name: "notBefore",
    type: "time",
    about: "The Unix time in ms until which groups hold the event back.",
    of: (event) => event.notBefore,
  },
  {
    name: "at",
    type: "time",
    about: "The Unix time in ms at which a device made the event, if the device has sent its age.",
    of: (event) => event.at,
  },
] as const satisfies readonly EventField[];

export type EventFieldName = (typeof EVENT_FIELDS)[number]["name"];

function headersIfAny({ headers }: EventFacts): EventFacts["headers"] | undefined {
  for (const _ in headers) return headers;
  return undefined;
}
