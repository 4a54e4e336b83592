/**
 * Defines each protobuf message as a table of fields. The class `Message` uses the table to encode and decode the
 * message. Fields are written in the table's order, and undefined fields are left out. The decoder skips unknown
 * fields. If a scalar field occurs several times, its last value wins.
 */
import { BinaryWriter } from "@bufbuild/protobuf/wire";
import { bytesToHex, DecodeError, hexToBytes, nodeIdFromBytes, nodeIdToBytes } from "@meshwork/base";
import { isMeshName, isNodeType } from "../names.js";
import {
  bytesTag,
  decodeProto,
  fixed64Tag,
  type ProtoReader,
  printable,
  varintTag,
  writeHex64,
  writeUint53,
} from "./protobuf.js";

export interface Field<T> {
  readonly tag: number;
  /** `before` is the value from earlier occurrences of the same field. A list appends to that value. */
  read(reader: ProtoReader, before?: T): T;
  write(writer: BinaryWriter, value: T): void;
}
/** A field with a default value, which `absent` returns if a message lacks the field. */
export interface DefaultField<T> extends Field<T> {
  absent(): T;
}
interface OptionalField<T> extends Field<T> {
  readonly isOptional: true;
}

type Table = Readonly<Record<string, Field<unknown>>>;
type ValueOf<F extends Field<unknown>> = ReturnType<F["read"]>;
type Names<F extends Table, Kind> = { [Name in keyof F]: F[Name] extends Kind ? Name : never }[keyof F];
type Optional<F extends Table> = Names<F, OptionalField<unknown>>;
type Omittable<F extends Table> = Optional<F> | Names<F, DefaultField<unknown>>;
type Read<F extends Table> = { readonly [Name in Exclude<keyof F, Optional<F>>]: ValueOf<F[Name]> } & {
  readonly [Name in Optional<F>]?: ValueOf<F[Name]>;
};
type Written<F extends Table> = { readonly [Name in Exclude<keyof F, Omittable<F>>]: ValueOf<F[Name]> } & {
  readonly [Name in Omittable<F>]?: ValueOf<F[Name]> | undefined;
};

export class Message<F extends Table> {
  readonly tags: Readonly<Record<keyof F, number>>;
  readonly #fields: readonly (readonly [string, Field<unknown>])[];
  readonly #byTag: ReadonlyMap<number, { readonly name: string; readonly field: Field<unknown> }>;
  /** The fields that are required or have a default value. */
  readonly #expected: readonly (readonly [string, Field<unknown> & { absent?(): unknown }])[];

  constructor(table: F) {
    this.#fields = Object.entries(table);
    this.tags = Object.fromEntries(this.#fields.map(([name, { tag }]) => [name, tag])) as Record<keyof F, number>;
    this.#byTag = new Map(this.#fields.map(([name, field]) => [field.tag, { name, field }]));
    this.#expected = this.#fields.filter(([, field]) => !("isOptional" in field));
  }

  /** Encodes a message. The bytes in `lead` are written before its fields. */
  encode(values: Written<F>, lead: readonly number[] = []): Uint8Array {
    const writer = new BinaryWriter().raw(Uint8Array.from(lead));
    this.write(writer, values);
    return writer.finish();
  }

  write(writer: BinaryWriter, values: Written<F>): void {
    const given = values as Readonly<Record<string, unknown>>;
    for (const [name, field] of this.#fields) if (given[name] !== undefined) field.write(writer, given[name]);
  }

  /**
   * Decodes a message. Throws `DecodeError` if the bytes are malformed or a required field is missing, and throws
   * nothing else.
   */
  decode(bytes: Uint8Array, maxBytes: number, what: string): Read<F> {
    return decodeProto(bytes, maxBytes, what, (reader) => this.read(reader));
  }

  read(reader: ProtoReader): Read<F> {
    const values: Record<string, unknown> = {};
    while (!reader.done) {
      const tag = reader.checkedUint32();
      const known = this.#byTag.get(tag);
      if (known === undefined) reader.skipField(tag);
      else values[known.name] = known.field.read(reader, values[known.name]);
    }
    for (const [name, field] of this.#expected) {
      if (values[name] !== undefined) continue;
      if (field.absent === undefined) throw new DecodeError(`${documentedName(name)} is missing`);
      values[name] = field.absent();
    }
    return values as Read<F>;
  }
}

/** Converts a field's name to its spelling in the .proto files, such as `budgetMs` to `budget_ms`. */
function documentedName(name: string): string {
  return name.replace(/[A-Z]/g, (capital) => `_${capital.toLowerCase()}`);
}

function field<T>(
  tag: number,
  read: (reader: ProtoReader) => T,
  write: (writer: BinaryWriter, value: T) => unknown,
): Field<T> {
  return { tag, read, write: (writer, value) => void write(writer.uint32(tag), value) };
}

export const optional = <T>(of: Field<T>): OptionalField<T> => ({ ...of, isOptional: true });

export const orElse = <T>(of: Field<T>, value: T): DefaultField<T> => ({ ...of, absent: () => value });

/** A repeated field. `what` is the plural noun by which error messages refer to its items. */
export function list<T>(max: number, what: string, item: Field<T>): DefaultField<readonly T[]> {
  return {
    tag: item.tag,
    read: (reader, before = []) => {
      if (before.length >= max) throw new DecodeError(`more than ${max} ${what}`, reader.pos);
      (before as T[]).push(item.read(reader));
      return before;
    },
    write: (writer, items) => {
      for (const each of items) item.write(writer, each);
    },
    absent: () => [],
  };
}

/** A field whose value is converted between its form on the wire and its form in the program. */
export function mapped<T, Form>(of: Field<Form>, read: (form: Form) => T, write: (value: T) => Form): Field<T> {
  return {
    tag: of.tag,
    read: (reader) => read(of.read(reader)),
    write: (writer, value) => of.write(writer, write(value)),
  };
}

export function nested<F extends Table>(
  number: number,
  maxBytes: number,
  what: string,
  message: Message<F>,
): Field<Read<F>> {
  const read = (reader: ProtoReader) => message.decode(reader.bytes(), maxBytes, what);
  return field(bytesTag(number), read, (writer, value) => {
    message.write(writer.fork(), value as unknown as Written<F>);
    writer.join();
  });
}

export const uint = (number: number) => field(varintTag(number), (reader) => reader.uint53(), writeUint53);

export const uint32 = (number: number) =>
  field(
    varintTag(number),
    (reader) => reader.checkedUint32(),
    (writer, value) => writer.uint32(value),
  );

/** A field for a measured duration. Fractions of a millisecond are rounded up. */
export const duration = (number: number) =>
  mapped(
    uint(number),
    (ms) => ms,
    (ms) => Math.max(0, Math.ceil(ms)),
  );

export const flag = (number: number) =>
  field(
    varintTag(number),
    (reader) => reader.uint53() !== 0,
    (writer, value) => writer.bool(value),
  );

/** An enum field. A value that this version does not know is decoded as the fallback that is passed in `unknown`. */
export const choice = <const T>(number: number, values: readonly T[], unknown: T) =>
  mapped(
    uint(number),
    (index) => values[index] ?? unknown,
    (value) => values.indexOf(value),
  );

export const text = (
  number: number,
  maxBytes: number,
  what: string,
  isValid: (text: string) => boolean = () => true,
  wrong = `${what} is not a valid name`,
) =>
  field(
    bytesTag(number),
    (reader) => {
      const value = reader.text(maxBytes, what);
      if (!isValid(value)) throw new DecodeError(wrong, reader.pos);
      return value;
    },
    (writer, value) => writer.string(value),
  );

export const printableText = (number: number, maxBytes: number, what: string) =>
  mapped(
    text(number, maxBytes, what),
    (value) => printable(value, what),
    (value) => value,
  );

export const meshName = (number: number) => text(number, 63, "mesh", isMeshName);

export const nodeType = (number: number) => text(number, 63, "type", isNodeType, "type is not a valid node type");

/** A field of bytes. The decoded value is a view of the input buffer, not a copy. */
export const bytes = (number: number, maxBytes = Number.POSITIVE_INFINITY, what = "") =>
  field(
    bytesTag(number),
    (reader): Uint8Array => reader.limitedBytes(maxBytes, what),
    (writer, value) => writer.bytes(value),
  );

export const exactBytes = (number: number, length: number, what: string) =>
  field(
    bytesTag(number),
    (reader): Uint8Array => reader.exactBytes(length, what),
    (writer, value) => writer.bytes(value),
  );

/** Copies the decoded bytes, so that a stored value does not keep the whole network buffer in memory. */
export const copied = (of: Field<Uint8Array>): Field<Uint8Array> =>
  mapped(
    of,
    (value) => new Uint8Array(value),
    (value) => value,
  );

/** A field of bytes that is decoded to a hex string. */
export const hex = (number: number, length: number, what: string) =>
  mapped(exactBytes(number, length, what), bytesToHex, hexToBytes);

export const nodeId = (number: number, what: string) =>
  mapped(exactBytes(number, 32, what), nodeIdFromBytes, nodeIdToBytes);

/** A 64-bit field that is decoded to 16 hex digits. */
export const hex64 = (number: number) => field(fixed64Tag(number), (reader) => reader.hex64(), writeHex64);
