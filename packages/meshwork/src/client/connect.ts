import type { Client, ClientOptions, RefusedEvent, Table } from "./api.js";
import { failure } from "./errors.js";
import { follower } from "./follower.js";
import { indexedDbStore } from "./indexed-db-store.js";
import { Outbox } from "./outbox.js";
import { checked, type Schema, type Schemas } from "./schema.js";
import { Session } from "./session.js";
import { type Entry, MAX_EVENTS, randomId, type Shelf } from "./store.js";
import { openTable } from "./table-copy.js";
import { Watch } from "./watch.js";

/** The node's limit is 1 MiB, which includes the event's key and headers. */
const MAX_VALUE_BYTES = 1_000_000;
/** The node's limit for an idempotency key. */
const MAX_ID_CHARS = 256;
const CLOSE_MS = 3_000;

/** Returns a client at once, whether or not the node is in reach. The client begins to send what its store holds. */
export function connect<Topics extends Schemas = Schemas>(options: ClientOptions<Topics>): Client<Topics> {
  // The store is not named after the URL or the token, because both can change while events wait.
  const { topics, store = indexedDbStore("meshwork") } = options;
  const session = new Session(options);
  const outbox = new Outbox(session, store);
  const tables = new Map<string, Promise<Table<unknown>>>();
  let watch: Watch | undefined;
  let lastAppend: Promise<unknown> = Promise.resolve();
  let closing: Promise<void> | undefined;

  function schemaOf(topic: string): Schema | undefined {
    if (closing !== undefined) throw failure("MESH_E_CLOSED", "the client is closed");
    if (topics === undefined ? /\w/.test(topic ?? "") : Object.hasOwn(topics, topic)) return topics?.[topic];
    throw failure("MESH_E_BAD_ARGUMENT", `${JSON.stringify(topic)} is not a topic of this client`);
  }

  async function moveRefused({ seq, id }: RefusedEvent, to?: Shelf): Promise<void> {
    const [entry] = await store.list("refused", seq - 1, 1);
    if (entry?.seq !== seq || entry.id !== id) return;
    if (to && entry.topic === "") throw failure("MESH_E_BAD_ARGUMENT", "a damaged event cannot be sent");
    await store.move([entry], "refused", to);
    session.changed();
    outbox.wake();
  }

  async function close(): Promise<void> {
    watch?.close();
    await lastAppend;
    await new Promise<void>((resolve) => {
      const end = session.after(CLOSE_MS, resolve);
      outbox.finish().then(end, end);
    });
    session.stop();
  }

  return {
    async append(topic, value, { id = randomId(), key } = {}) {
      const schema = schemaOf(topic);
      if (typeof id !== "string" || id === "" || encodeURIComponent(id).length > MAX_ID_CHARS)
        throw failure("MESH_E_BAD_ARGUMENT", `an id must be a string of 1 to ${MAX_ID_CHARS} characters`);
      let text = "";
      // The schema checks what readers will get, because JSON turns a Date into a string and NaN into null.
      const checking = checked(schema, `the value for ${topic}`, () => {
        text = JSON.stringify(value);
        return JSON.parse(text);
      });
      // Events are stored in the order of the calls, even if a schema takes longer for one of them.
      const appending = Promise.allSettled([lastAppend, checking]).then(async () => {
        await checking;
        if (new TextEncoder().encode(text).length > MAX_VALUE_BYTES)
          throw failure("MESH_E_BODY_TOO_LARGE", `an event has at most ${MAX_VALUE_BYTES} bytes`);
        await outbox.add({ topic, id, key, text });
      });
      lastAppend = appending.catch(() => {});
      await appending;
      return id;
    },
    async table(topic) {
      const schema = schemaOf(topic);
      watch ??= new Watch(session);
      if (!tables.has(topic)) tables.set(topic, openTable({ session, store, watch }, topic, schema));
      return tables.get(topic)!.catch((error) => {
        tables.delete(topic);
        throw error;
      });
    },
    follow(topic, sinceMs, listener, { key, from } = {}) {
      const schema = schemaOf(topic);
      if (!(sinceMs >= 0)) throw failure("MESH_E_BAD_ARGUMENT", "`follow` needs a number of milliseconds");
      watch ??= new Watch(session);
      return watch.add(follower(session, { topic, key, from, schema, sinceMs, listener }));
    },
    async status() {
      // An event can move between the reads. `waiting` is read twice, so that such an event is never left out.
      const [before, delivered, refused, after] = await Promise.all([
        store.count("waiting"),
        store.count("delivered"),
        store.list("refused", 0, MAX_EVENTS),
        store.count("waiting"),
      ]);
      return { waiting: Math.max(before, after), delivered, refused: refused.map(shown), problem: session.problem };
    },
    retry: (event) => moveRefused(event, "waiting"),
    discard: (event) => moveRefused(event),
    close() {
      closing ??= close();
      return closing;
    },
  };
}

function shown({ seq, topic, id, key, text, reason = "" }: Entry): RefusedEvent {
  return { seq, topic, id, key, value: JSON.parse(text), reason };
}
