/** Defines the entries of `POST /watch`, each of which is a topic or a table, and reads them from the request's body. */
import type { Share } from "@meshwork/base";
import { ClientError } from "../errors.js";
import { fieldsOf } from "../http/json-body.js";
import type { Outlet } from "../topics/send-events.js";

export const MAX_ENTRIES = 64;
const FIELDS = {
  topic: ["topic", "after", "since", "last", "from", "key", "mesh"],
  table: ["table", "after", "key", "mesh"],
};

export interface Entry {
  /** The entry's index in the request. */
  readonly watch: number;
  readonly kind: "topic" | "table";
  readonly name: string;
  /** The entry's fields, which mean the same as the parameters of a URL. `after` advances with what the client is sent. */
  readonly query: URLSearchParams;
}

/** One attempt to serve an entry. It lasts until the signal aborts, or until the entry fails. */
export interface Attempt extends Pick<Outlet, "signal" | "taken" | "write"> {
  readonly entry: Entry;
  /** This share closes when the signal aborts. */
  readonly share: Share;
}

const invalid = (detail: string): ClientError => new ClientError("MESH_E_INVALID_INPUT", detail);

export function entriesIn(body: unknown): Entry[] {
  const { watch: list } = fieldsOf(body, ["watch"]);
  if (!Array.isArray(list) || list.length > MAX_ENTRIES)
    throw invalid(`watch must be a list of up to ${MAX_ENTRIES} topics and tables`);
  return list.map((given, watch) => {
    const kind = given?.table === undefined ? "topic" : "table";
    const { [kind]: name, ...fields } = fieldsOf(given, FIELDS[kind]);
    if (typeof name !== "string") throw invalid(`entry ${watch} names neither a topic nor a table`);
    const query = new URLSearchParams();
    for (const [field, value] of Object.entries(fields)) {
      if (typeof value === "string" || typeof value === "number") query.set(field, String(value));
      else if (value !== null) throw invalid(`${field} of entry ${watch} must be a string or a number`);
    }
    return { watch, kind, name: name.toLowerCase(), query };
  });
}
