/**
 * Changes the content of protobuf messages but keeps them well-formed. It decodes nested fields as far as possible.
 * Then it changes, duplicates, removes or moves some fields, and recomputes all lengths. The changed messages get past
 * the receiver's protobuf parser, which would reject most random byte changes immediately.
 */
import protobuf from "protobufjs/minimal.js";
import { joined } from "./bytes.mjs";
import { hostileText } from "./values.mjs";

const { Reader, Writer } = protobuf;
const MAX_DEPTH = 12;
/** Limits repeated fields, so that they do not fill the fuzzer's own memory. */
const MAX_REPEATED_BYTES = 256 * 1_024;
const [VARINT, FIXED64, BYTES, GROUP, GROUP_END, FIXED32] = [0, 1, 2, 3, 4, 5];
/** Encoded varints: 0, 1, 127, 128, the largest 32-bit and 64-bit values, and an invalid varint with too many bytes. */
const VARINTS = [[0], [1], [127], [128, 1], [255, 255, 255, 255, 15], [...Array(9).fill(255), 1], Array(11).fill(255)];
/** Zero, NaN, infinity and -1 as doubles. */
const DOUBLES = [0, Number.NaN, Number.POSITIVE_INFINITY, -1].map((value) =>
  Buffer.from(Float64Array.of(value).buffer),
);
const FIXED = [...DOUBLES, Buffer.alloc(8, 0xff)];
/**
 * The field numbers of OTLP from which the fuzzer picks. Common numbers are listed several times, so that they are
 * picked more often.
 */
const NUMBERS = [1, 1, 1, 2, 2, 2, 3, 4, 5, 5, 7, 7, 9, 9, 11, 15];

/** Makes one to three random changes to a message. Returns an unchanged copy if `bytes` is not valid protobuf. */
export function mutateProtobuf(random, bytes) {
  const fields = parse(bytes, 0);
  if (fields === undefined || fields.length === 0) return Uint8Array.from(bytes);
  for (let times = random.intBetween(1, 3); times > 0; times -= 1) change(random, fields);
  return encode(fields);
}

/** Well-formed protobuf that follows no schema. */
export const anyProtobuf = (random) => encode(anyFields(random, 0));

function anyFields(random, depth) {
  return Array.from({ length: random.intBetween(1, 5) }, () => {
    const wire = Number(random.weighted({ [BYTES]: 8, [VARINT]: 2, [FIXED64]: 2, [GROUP]: 0.1, [GROUP_END]: 0.1 }));
    const field = { number: random.pick(NUMBERS), wire };
    if (wire === BYTES && depth < 9 && random.chance(0.7)) return { ...field, inner: anyFields(random, depth + 1) };
    return { ...field, value: anyContent(random, wire) };
  });
}

function anyContent(random, wire) {
  if (wire === VARINT) return Uint8Array.from(random.pick(VARINTS));
  if (wire === FIXED64) return random.chance(0.7) ? random.pick(FIXED) : random.bytes(8);
  if (wire === FIXED32) return random.bytes(4);
  if (wire !== BYTES) return new Uint8Array(0);
  return random.chance(0.5)
    ? Buffer.from(random.chance(0.3) ? "mesh.operation" : hostileText(random))
    : random.bytes(random.length(random.pick([8, 16, 64, 5_000])));
}

function change(random, fields) {
  if (fields.length === 0) return;
  const at = random.intBetween(0, fields.length - 1);
  const field = fields[at];
  if (field.inner !== undefined && random.chance(0.85)) return change(random, field.inner);
  const changes = {
    value: () => fields.splice(at, 1, { ...field, inner: undefined, value: anyContent(random, field.wire) }),
    drop: () => fields.splice(at, 1),
    double: () => fields.splice(random.intBetween(0, fields.length), 0, field),
    number: () => fields.splice(at, 1, { ...field, number: random.intBetween(1, 20) }),
    shuffle: () => fields.push(...fields.splice(at, 1)),
    many: () => {
      const most = Math.floor(MAX_REPEATED_BYTES / encode([field]).length);
      fields.push(...Array(Math.min(most, random.length(3_000))).fill(field));
    },
  };
  changes[random.weighted({ value: 6, drop: 2, double: 2, number: 1, shuffle: 1, many: 0.3 })]();
}

/**
 * Returns the fields of a protobuf message, or undefined if the bytes are not valid protobuf. The bytes of a string
 * sometimes happen to parse as a message, which does no harm.
 */
function parse(bytes, depth) {
  const reader = Reader.create(bytes);
  const fields = [];
  try {
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      const [number, wire] = [tag >>> 3, tag & 7];
      if (number === 0) return undefined;
      const from = reader.pos;
      const value = wire === BYTES ? reader.bytes() : bytes.subarray(from, reader.skipType(wire).pos);
      const inner = wire === BYTES && depth < MAX_DEPTH && value.length > 1 ? parse(value, depth + 1) : undefined;
      fields.push({ number, wire, value, inner });
    }
  } catch {
    return undefined;
  }
  return fields;
}

function encode(fields) {
  return joined(
    ...fields.map(({ number, wire, value, inner }) => {
      const field = Writer.create().uint32((number << 3) | wire);
      if (wire !== BYTES) return joined(field.finish(), value);
      return field.bytes(inner === undefined ? value : encode(inner)).finish();
    }),
  );
}
