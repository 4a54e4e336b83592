import { randomBytes, sign } from "node:crypto";
import { expect, test } from "vitest";
import { mintSecret, privateKeyOf, publicIdOf } from "./secret-key.js";
import { Verifier } from "./verifier.js";

const MESSAGE = Buffer.from("message");

function signer() {
  const privateKey = privateKeyOf(mintSecret());
  return { id: publicIdOf(privateKey), signature: sign(null, MESSAGE, privateKey) };
}

test("keys are cached up to the limit and until they are forgotten, and are imported again when needed", () => {
  const verifier = new Verifier();
  const [first, last] = [signer(), signer()];
  expect(verifier.verify(first.id, MESSAGE, first.signature)).toBe(true);
  // Half of all random ids are keys. Making that many real keys would take seconds.
  const strangers = Array.from({ length: 10_000 }, () => randomBytes(32).toString("hex"));
  expect(strangers.filter((id) => verifier.verify(id, MESSAGE, new Uint8Array()))).toEqual([]);
  for (const { id, signature } of [first, last]) expect(verifier.verify(id, MESSAGE, signature)).toBe(true);
  expect(verifier.size).toBe(4_096);
  verifier.forget(last.id);
  expect(verifier.size).toBe(4_095);
  expect(verifier.verify(last.id, MESSAGE, last.signature)).toBe(true);
  expect(verifier.verify(last.id, MESSAGE, first.signature)).toBe(false);
});
