/**
 * Creates Ed25519 secret keys, reads them from files, and derives a node's public id from its key. A key file contains
 * the key's 32 bytes as hex or base64, in one line. Surrounding whitespace is ignored, because editors and templates
 * often add it.
 */
import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { closeSync, openSync, writeFileSync } from "node:fs";
import { MeshError } from "@meshwork/protocol";
import { readTextFile } from "../values/text-file.js";
import { syncFile } from "./write-private-file.js";

/** The ASN.1 header that turns the 32 bytes of an Ed25519 secret key into a PKCS #8 key (RFC 8410 §7). */
const PKCS8_PREFIX = Buffer.from("302e020100300506032b657004220420", "hex");

export function mintSecret(): Uint8Array {
  const { privateKey } = generateKeyPairSync("ed25519");
  const { d } = privateKey.export({ format: "jwk" });
  return Buffer.from(d as string, "base64url");
}

export function privateKeyOf(secretKey: Uint8Array): KeyObject {
  return createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, secretKey]), format: "der", type: "pkcs8" });
}

export function publicIdOf(privateKey: KeyObject): string {
  const { x } = createPublicKey(privateKey).export({ format: "jwk" });
  return Buffer.from(x as string, "base64url").toString("hex");
}

/**
 * Throws MESH_E_SECRET_KEY if the file cannot be read or holds no valid key. The error's message never contains the
 * file's text.
 */
export function readSecretKey(path: string): Uint8Array {
  let text: string;
  try {
    text = readTextFile(path).trim();
  } catch (error) {
    throw new MeshError("MESH_E_SECRET_KEY", `${path}: ${(error as Error).message}`, { cause: error });
  }
  if (/^[0-9a-f]{64}$/i.test(text)) return Buffer.from(text, "hex");
  if (/^[\w+/-]{43}=?$/.test(text)) return Buffer.from(text, "base64");
  const detail =
    text === "" ? "it is empty" : `it has ${text.length} characters, which are neither hex nor base64 of 32 bytes`;
  throw new MeshError("MESH_E_SECRET_KEY", `${path}: ${detail}`);
}

/** The id of the node that uses this key file. Throws MESH_E_SECRET_KEY. */
export function secretKeyFileId(path: string): string {
  return publicIdOf(privateKeyOf(readSecretKey(path)));
}

/** Writes a new key with mode 0600 and returns the node's id. Never replaces a file. Throws MESH_E_SECRET_KEY. */
export function createSecretKeyFile(path: string): string {
  const secretKey = mintSecret();
  try {
    const handle = openSync(path, "wx", 0o600);
    try {
      writeFileSync(handle, `${Buffer.from(secretKey).toString("hex")}\n`);
      syncFile(handle);
    } finally {
      closeSync(handle);
    }
  } catch (error) {
    const exists = (error as NodeJS.ErrnoException).code === "EEXIST";
    const why = exists ? "the file exists, and a key is never replaced" : (error as Error).message;
    throw new MeshError("MESH_E_SECRET_KEY", `${path}: ${why}`, { cause: error });
  }
  return publicIdOf(privateKeyOf(secretKey));
}
