/**
 * The messages between leaves, their homes and other members. docs/internals/protocol/leaves.proto explains each field.
 */
import { isKeepName } from "../names.js";
import {
  bytes,
  copied,
  duration,
  exactBytes,
  flag,
  list,
  Message,
  mapped,
  nested,
  nodeId,
  nodeType,
  optional,
  orElse,
  printableText,
  text,
  uint,
} from "../wire/fields.js";
import { decodeRecord, encodeRecord, RECORD_LIMITS } from "../wire/record.js";
import { LABEL_LIMITS, tagField } from "../wire/record-labels.js";

export const LEAF_OPERATIONS = {
  /** A leaf asks a member for a list of keepers, and may ask that member to become its home. */
  visit: "mesh.leaf.visit",
  /** A member asks a home which of its leaves match a name. */
  find: "mesh.leaf.find",
  /** A member asks a leaf to connect to that member. The leaf's home forwards the request. */
  dial: "mesh.leaf.dial",
  /** A keeper of the roster asks a leaf, through the leaf's home, where the leaf's log ends. */
  status: "mesh.leaf.status",
  /** A console asks a leaf for its disk, traffic and problems, because a leaf sends no stream of statistics. */
  usage: "mesh.leaf.usage",
  /** A home uses this streaming operation to tell a keeper of the roster which leaves connect and disconnect. */
  report: "mesh.leaf.report",
  /**
   * A home tells its leaf to repeat the `visit` request, which returns the list of keepers, because the home would now
   * answer differently.
   */
  news: "mesh.leaf.news",
} as const;

export const LEAF_LIMITS = {
  /** When a leaf asks for a list of keepers, it names at most this many of its most recently used topics. */
  topics: 64,
  /**
   * A leaf normally receives a list of at most this many keepers. The list is longer if more keepers are needed to
   * cover the topics that the leaf uses.
   */
  homes: 8,
  keepers: 32,
  /** An answer to `find` lists at most this many leaves, which is enough to show that a name is ambiguous. */
  found: 8,
  questionBytes: 16 * 1024,
  answerBytes: 256 * 1024,
} as const;

const SIGNATURE_BYTES = 64;
const recordBytes = (number: number) => bytes(number, RECORD_LIMITS.payloadBytes, "record");

const PRESENCE = new Message({
  record: copied(recordBytes(1)),
  signature: copied(exactBytes(2, SIGNATURE_BYTES, "signature")),
});
/** A leaf's record and a signature by the leaf. The signature covers both the record and the id of the leaf's home. */
export type LeafPresence = ReturnType<typeof PRESENCE.read>;
const presence = (number: number) => optional(nested(number, LEAF_LIMITS.questionBytes, "presence", PRESENCE));

/** Returns a codec for a message with a size limit. `decode` throws only `DecodeError`. */
function codec<Written, Read>(
  what: string,
  maxBytes: number,
  message: { encode(values: Written): Uint8Array; decode(bytes: Uint8Array, maxBytes: number, what: string): Read },
) {
  return {
    encode: (values: Written): Uint8Array => message.encode(values),
    // Decode from a plain Uint8Array, whose `slice` makes a copy. `slice` of a Buffer does not copy, so keeping one
    // decoded field would keep the whole network buffer in memory.
    decode: ({ buffer, byteOffset, byteLength }: Uint8Array): Read =>
      message.decode(new Uint8Array(buffer, byteOffset, byteLength), maxBytes, what),
  };
}

export const LEAF_VISIT = codec(
  "visit",
  LEAF_LIMITS.questionBytes,
  new Message({
    presence: presence(1),
    topics: list(LEAF_LIMITS.topics, "topics", text(2, RECORD_LIMITS.stringBytes, "topic", isKeepName)),
    homeTags: list(LABEL_LIMITS.tags, "tags", tagField(3)),
    keepersDigest: orElse(uint(4), 0),
    charterSerial: orElse(uint(5), 0),
  }),
);
export type LeafVisit = ReturnType<typeof LEAF_VISIT.decode>;

export const LEAF_WELCOME = codec(
  "welcome",
  LEAF_LIMITS.answerBytes,
  new Message({
    isHome: orElse(flag(1), false),
    keepersDigest: orElse(uint(2), 0),
    keepers: list(LEAF_LIMITS.keepers, "keepers", mapped(copied(recordBytes(3)), decodeRecord, encodeRecord)),
    isPartial: orElse(flag(4), false),
    charter: optional(copied(bytes(5))),
    rulesSerial: orElse(uint(6), 0),
    rulesDigest: orElse(uint(7), 0),
  }),
);
export type LeafWelcome = ReturnType<typeof LEAF_WELCOME.decode>;

const FOUND_LEAF = new Message({ id: nodeId(1, "id"), type: nodeType(2), home: nodeId(3, "home") });
export const LEAVES_FOUND = codec(
  "found leaves",
  LEAF_LIMITS.questionBytes,
  new Message({
    leaves: list(LEAF_LIMITS.found, "leaves", nested(1, LEAF_LIMITS.questionBytes, "leaf", FOUND_LEAF)),
  }),
);

export const LEAF_DIAL = codec(
  "dial",
  LEAF_LIMITS.questionBytes,
  new Message({
    id: nodeId(1, "id"),
    addresses: list(RECORD_LIMITS.addresses, "addresses", printableText(2, RECORD_LIMITS.stringBytes, "address")),
    relayUrl: optional(printableText(3, RECORD_LIMITS.stringBytes, "relay_url")),
  }),
);

export const LEAF_STATUS = codec(
  "question",
  LEAF_LIMITS.questionBytes,
  new Message({
    id: nodeId(1, "id"),
    nonce: exactBytes(2, 16, "nonce"),
    body: bytes(3),
  }),
);
export const LEAF_STATUS_REPLY = codec(
  "answer",
  LEAF_LIMITS.answerBytes,
  new Message({
    body: bytes(1),
    signature: exactBytes(2, SIGNATURE_BYTES, "signature"),
  }),
);

export const LEAF_REPORT = codec(
  "report",
  LEAF_LIMITS.questionBytes,
  new Message({
    id: nodeId(1, "id"),
    presence: presence(2),
    hasStopped: orElse(flag(3), false),
    silentMs: orElse(duration(4), 0),
  }),
);
export type LeafReport = Parameters<typeof LEAF_REPORT.encode>[0];
