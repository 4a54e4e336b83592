import { sign } from "node:crypto";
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
  const signers = Array.from({ length: 4_097 }, signer);
  for (const { id, signature } of signers) expect(verifier.verify(id, MESSAGE, signature)).toBe(true);
  expect(verifier.size).toBe(4_096);
  const [first, last] = [signers[0]!, signers.at(-1)!];
  verifier.forget(last.id);
  expect(verifier.size).toBe(4_095);
  expect(verifier.verify(last.id, MESSAGE, last.signature)).toBe(true);
  expect(verifier.verify(last.id, MESSAGE, first.signature)).toBe(false);
});
