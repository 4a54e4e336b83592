/**
 * Loads and tests a native library on its own, for a Node.js version that is too old for meshwork. The argument is the
 * library's platform.
 */
import assert from "node:assert/strict";
import { generateKeyPairSync, sign } from "node:crypto";
import { createRequire } from "node:module";

const { Native, SigningKey, VerifyingKey } = createRequire(import.meta.url)(`meshwork/native/${process.argv[2]}`);
assert.equal(typeof Native, "function");

const { privateKey } = generateKeyPairSync("ed25519");
const { d: secret, x: id } = privateKey.export({ format: "jwk" });
const [message, signature] = [Buffer.from("one tea"), Buffer.alloc(64)];
new SigningKey(Buffer.from(secret, "base64url")).sign(message, signature);
assert.deepEqual(signature, sign(null, message, privateKey));
const key = new VerifyingKey(Buffer.from(id, "base64url"));
assert.deepEqual([key.verify(message, signature), key.verify(Buffer.from("two teas"), signature)], [true, false]);
process.stdout.write(`${process.platform} ${process.arch}, Node ${process.version}, the library loads and signs\n`);
