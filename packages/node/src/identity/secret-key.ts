/**
 * Creates Ed25519 secret keys, reads them from files, and derives a node's public id from its key. A key file contains
 * the key's 32 bytes as hex or base64, in one line. Surrounding whitespace is ignored, because editors and templates
 * often add it.
 *
 * Earlier versions accept no further characters in the file, so a new key carries its checksum in the case of its hex
 * letters. A key in only one case, or in base64, has no checksum.
 */
import { createPrivateKey, createPublicKey, hash, type KeyObject, randomBytes } from "node:crypto";
import { MeshError } from "@meshwork/base";
import { processProblems, readTextFile } from "@meshwork/base/system";
import { createFile } from "@meshwork/log";
import { NODE_PROBLEMS } from "../problem-table.js";

/** The ASN.1 header that turns the 32 bytes of an Ed25519 secret key into a PKCS #8 key (RFC 8410 §7). */
const PKCS8_PREFIX = Buffer.from("302e020100300506032b657004220420", "hex");

export function mintSecret(): Uint8Array {
  // Any 32 bytes are an Ed25519 key. Exporting a key from `generateKeyPairSync` as JWK can deadlock Node.js 20, if the
  // garbage collector runs during the export.
  return randomBytes(32);
}

export function privateKeyOf(secretKey: Uint8Array): KeyObject {
  return createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, secretKey]), format: "der", type: "pkcs8" });
}

export function publicIdOf(privateKey: KeyObject): string {
  const { x } = createPublicKey(privateKey).export({ format: "jwk" });
  return Buffer.from(x as string, "base64url").toString("hex");
}

export const idOfKey = (secretKey: Uint8Array): string => publicIdOf(privateKeyOf(secretKey));

function keyIn(text: string): Uint8Array | undefined {
  if (/^[0-9a-f]{64}$/i.test(text)) return Buffer.from(text, "hex");
  return /^[\w+/-]{43}=?$/.test(text) ? Buffer.from(text, "base64") : undefined;
}

/** Writes each letter of a hex key in the case that one bit of the key's hash selects. */
function withCheckedCase(hex: string): string {
  const digest = hash("sha256", hex.toLowerCase(), "buffer");
  return hex.replace(/[a-f]/gi, (letter, at) =>
    (digest[at >> 3]! >> (at & 7)) & 1 ? letter.toUpperCase() : letter.toLowerCase(),
  );
}

/** Returns all ASCII strings that differ from `text` in one bit. */
const neighboursOf = (text: string): string[] =>
  [...text].flatMap((char, at) =>
    [1, 2, 4, 8, 16, 32, 64].map(
      (bit) => text.slice(0, at) + String.fromCharCode(char.charCodeAt(0) ^ bit) + text.slice(at + 1),
    ),
  );

/** A key from another program may mix its cases too. It is damaged only if one flipped bit explains the mismatch. */
function hasFlippedBit(text: string): boolean {
  const isMixedHex = (each: string) => /^(?=.*[a-f].*[a-f])(?=.*[A-F].*[A-F])[0-9a-fA-F]{64}$/.test(each);
  const isChecked = (each: string) => isMixedHex(each) && each === withCheckedCase(each);
  return isMixedHex(text) && !isChecked(text) && neighboursOf(text).some(isChecked);
}

/**
 * Reads a key file. `lastId` is the node's id at its last start. If the file is one flipped bit away from the key of
 * that id, the function warns and returns that key.
 *
 * Throws MESH_E_SECRET_KEY if the file cannot be read or holds no valid key. The error's message never contains the
 * file's text.
 */
export function readSecretKey(path: string, lastId?: string): Uint8Array {
  let text: string;
  try {
    text = readTextFile(path).trim();
  } catch (error) {
    throw new MeshError("MESH_E_SECRET_KEY", `${path}: ${(error as Error).message}`, { cause: error });
  }
  const key = keyIn(text);
  const hint = "restore the file from a backup. A new key from `mesh key new FILE` gives the node a new name";
  if (lastId !== undefined && text.length <= 64) {
    const isLast = (each: Uint8Array | undefined) => each !== undefined && idOfKey(each) === lastId;
    if (isLast(key)) return key!;
    const repaired = neighboursOf(text).map(keyIn).find(isLast);
    if (repaired !== undefined) {
      const detail = `a bit of ${path} has flipped, and the node corrects it in memory; restore the file from a backup`;
      processProblems.raise(
        NODE_PROBLEMS["key-file-damaged"],
        path,
        new MeshError("MESH_E_SECRET_KEY", detail, { summary: "the secret key file is damaged" }),
      );
      return repaired;
    }
  }
  if (hasFlippedBit(text)) throw new MeshError("MESH_E_SECRET_KEY", `${path}: a bit of the key has flipped`, { hint });
  if (key !== undefined) return key;
  const detail =
    text === "" ? "it is empty" : `it has ${text.length} characters, which are neither hex nor base64 of 32 bytes`;
  throw new MeshError("MESH_E_SECRET_KEY", `${path}: ${detail}`);
}

/** The id of the node that uses this key file. Throws MESH_E_SECRET_KEY. */
export function secretKeyFileId(path: string): string {
  return idOfKey(readSecretKey(path));
}

/** Writes a new key with mode 0600 and returns the node's id. Never replaces a file. Throws MESH_E_SECRET_KEY. */
export function createSecretKeyFile(path: string): string {
  const secretKey = mintSecret();
  try {
    createFile(path, `${withCheckedCase(Buffer.from(secretKey).toString("hex"))}\n`);
  } catch (error) {
    const exists = (error as NodeJS.ErrnoException).code === "EEXIST";
    const why = exists ? "the file exists, and a key is never replaced" : (error as Error).message;
    throw new MeshError("MESH_E_SECRET_KEY", `${path}: ${why}`, { cause: error });
  }
  return idOfKey(secretKey);
}
