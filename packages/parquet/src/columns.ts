/** Defines the columns that every Parquet file has: one for each field of an event, and two for its body. */
import { isUtf8 } from "node:buffer";
import type { ReadEvent } from "@meshwork/events";
import { EVENT_FIELDS, type EventField, type EventFieldType } from "@meshwork/protocol";
import type { ColumnSource, SchemaElement } from "hyparquet-writer";

type Kind = Pick<SchemaElement, "type" | "converted_type" | "logical_type">;

const TEXT: Kind = { type: "BYTE_ARRAY", converted_type: "UTF8", logical_type: { type: "STRING" } };
const KINDS: Record<EventFieldType, Kind> = {
  text: TEXT,
  name: TEXT,
  // Headers are JSON in a string. A struct would differ from file to file, and pandas turns a map into a list of pairs.
  headers: TEXT,
  count: { type: "INT64" },
  time: {
    type: "INT64",
    converted_type: "TIMESTAMP_MILLIS",
    logical_type: { type: "TIMESTAMP", isAdjustedToUTC: true, unit: "MILLIS" },
  },
  flag: { type: "BOOLEAN" },
};

/** Columns have the names of PostgreSQL's columns. The field `from` is renamed, because that is a keyword of SQL. */
const nameOf = ({ name }: EventField): string =>
  name === "from" ? "writer_name" : name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

/** `at` follows from the headers. It has no column, because all files of a directory need the same columns. */
const FIELDS: readonly EventField[] = EVENT_FIELDS.filter(({ name }) => name !== "at");

export const SCHEMA: SchemaElement[] = [
  { name: "event", num_children: FIELDS.length + 2 },
  ...FIELDS.map(
    (field): SchemaElement => ({
      name: nameOf(field),
      repetition_type: field.isRequired || field.type === "flag" ? "REQUIRED" : "OPTIONAL",
      ...KINDS[field.type],
    }),
  ),
  { name: "body", repetition_type: "OPTIONAL", ...TEXT },
  { name: "body_bytes", repetition_type: "OPTIONAL", type: "BYTE_ARRAY" },
];

/** Returns the values of the events, in the order of `SCHEMA`. */
export function columnsOf(events: readonly ReadEvent[]): ColumnSource[] {
  const texts = events.map(({ body, isDeletion }) => (!isDeletion && isUtf8(body) ? body : null));
  const bytes = events.map(({ body, isDeletion }, at) => (isDeletion || texts[at] !== null ? null : body));
  return [
    ...FIELDS.map((field) => columnOf(field, events)),
    { name: "body", data: texts, ...UNIQUE },
    { name: "body_bytes", data: bytes, ...UNIQUE },
  ];
}

export type Row = Readonly<Record<string, unknown>>;

/** Like `columnsOf`, for rows that were read from a file. */
export const columnsOfRows = (rows: readonly Row[]): ColumnSource[] =>
  SCHEMA.slice(1).map(({ name, type }) => ({
    ...{ name, data: rows.map((row) => row[name] ?? null) },
    ...(type === "BYTE_ARRAY" && UNIQUE),
  }));

/** For values that rarely repeat, and by whose range nobody filters. */
const UNIQUE = { encoding: "PLAIN", statistics: false } as const;

function columnOf(field: EventField, events: readonly ReadEvent[]): ColumnSource {
  const name = nameOf(field);
  const values = events.map((event) => field.of(event) ?? null);
  if (field.name === "id") return { name, data: asciiOf(values as string[]), ...UNIQUE };
  switch (field.type) {
    case "text":
    case "name":
      return { name, data: values, encoding: "RLE_DICTIONARY", statistics: field.name === "key" };
    case "headers":
      return { name, data: values.map((headers) => headers && JSON.stringify(headers)), statistics: false };
    case "count":
    case "time":
      return { name, data: values.map((value) => (value === null ? null : BigInt(Math.floor(value as number)))) };
    case "flag":
      return { name, data: values.map((value) => value === true) };
  }
}

/** Encodes all strings into one buffer. The writer would allocate a buffer for each string. */
function asciiOf(texts: readonly string[]): Uint8Array[] {
  const { buffer, byteOffset } = Buffer.from(texts.join(""), "latin1");
  let end = byteOffset;
  return texts.map(({ length }) => {
    end += length;
    return new Uint8Array(buffer, end - length, length);
  });
}
