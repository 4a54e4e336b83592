/**
 * The hello is the first frame that each end sends on a `/meshwork/1` connection. It identifies the sender's process by
 * a boot nonce, which changes with each start. It also names the sender's mesh, gossip swarms and role. Hellos of later
 * protocol versions stay readable, because unknown fields are skipped.
 */
import { DecodeError } from "@meshwork/base";
import { isMeshName } from "../names.js";
import {
  bytes,
  choice,
  copied,
  hex,
  hex64,
  list,
  Message,
  meshName,
  nested,
  optional,
  orElse,
  printableText,
  uint,
  uint32,
} from "./fields.js";

export const MAX_PASS_BYTES = 512;
export const PROTOCOL_VERSION = 1;
export const HELLO_LIMITS = { bytes: 4_096, topics: 64, topicBytes: 32, nameBytes: 256, credentials: 8 } as const;

/** The first frame that each end sends on a `/meshwork/1` connection. */
export interface Hello {
  readonly protocolVersion: number;
  readonly bootNonce: string;
  readonly mesh: string;
  /** The ids of up to 64 swarms in which the sender gossips, each as 64 hex digits. */
  readonly topics: readonly string[];
  readonly role: "member" | "observer";
  /** The sender's full name, so that logs can name the peer before its record is known. */
  readonly name: string;
  /** One entry for each mesh whose authority the node trusts, up to 8 entries. */
  readonly credentials?: readonly HelloCredential[];
}

export interface HelloCredential {
  readonly mesh: string;
  readonly pass?: Uint8Array;
  /**
   * The version number of the sender's charter for this mesh, or 0 if the sender has no such charter. The charters
   * themselves are sent in separate frames after the `Hello` frame, in the order of `Hello.credentials`.
   */
  readonly charterSerial: number;
  /** The version of the sender's rules. Earlier releases of meshwork omit this field. */
  readonly rules?: RulesVersion;
}

/**
 * Summarizes the rules and revocations that a node has. If a peer's digest differs, the node sends that peer a
 * `mesh.rules` request to exchange the missing documents.
 */
export interface RulesVersion {
  /** The version number of the rules, or 0 if the node has no rules. */
  readonly serial: number;
  /**
   * A digest of the rules and of all documents that list revoked nodes, including the documents of linked meshes.
   * `digestOfDocuments` computes it.
   */
  readonly digest: number;
}

export const RULES_VERSION = new Message({ serial: orElse(uint(1), 0), digest: orElse(uint(2), 0) });

const ROLES = ["member", "observer"] as const;
const CREDENTIAL = new Message({
  mesh: meshName(1),
  pass: optional(copied(bytes(2, MAX_PASS_BYTES, "pass"))),
  charterSerial: orElse(uint(3), 0),
  rules: optional(nested(4, 64, "version of rules", RULES_VERSION)),
});
const HELLO = new Message({
  protocolVersion: uint32(1),
  bootNonce: hex64(2),
  mesh: meshName(3),
  topics: list(HELLO_LIMITS.topics, "topics", hex(4, HELLO_LIMITS.topicBytes, "topic")),
  role: choice(5, ROLES, "observer"),
  name: printableText(6, HELLO_LIMITS.nameBytes, "name"),
  credentials: optional(
    list(HELLO_LIMITS.credentials, "credentials", nested(7, HELLO_LIMITS.bytes, "credential", CREDENTIAL)),
  ),
});

/** Throws `RangeError` if peers would reject the hello. */
export function encodeHello(hello: Hello): Uint8Array {
  if (hello.topics.length > HELLO_LIMITS.topics)
    throw new RangeError(`a hello of ${hello.topics.length} topics, at most 64`);
  if (hello.name.length > HELLO_LIMITS.nameBytes) throw new RangeError("a hello's name has at most 256 characters");
  if (!isMeshName(hello.mesh)) throw new RangeError("a hello's mesh is not a valid name");
  return HELLO.encode({ ...hello, credentials: hello.credentials?.slice(0, HELLO_LIMITS.credentials) });
}

/**
 * Decodes a hello of protocol version 1 or later. Throws only `DecodeError`. A role that this version does not know is
 * decoded as `observer`.
 */
export function decodeHello(content: Uint8Array): Hello {
  const hello = HELLO.decode(content, HELLO_LIMITS.bytes, "hello");
  if (hello.protocolVersion < 1) throw new DecodeError("protocol_version is 0");
  return hello;
}
