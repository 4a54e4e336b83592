/**
 * Tests that the native library and `node:crypto` accept the same signatures. Otherwise some keepers would refuse
 * events that other keepers have accepted. If the native library is missing, both sides of the comparison use
 * `node:crypto`.
 */
import { afterEach, expect, test, vi } from "vitest";
import { idOfKey, mintSecret } from "./secret-key.js";
import { signerOf, verifyingKeyOf } from "./signatures.js";

afterEach(() => vi.unstubAllEnvs());

/** The order of the curve's base point, in little endian. */
const ORDER = Buffer.from("edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010", "hex");
const secret = mintSecret();
const id = idOfKey(secret);

const both = (make) => {
  vi.stubEnv("MESH_IROH_BINDING", "");
  const native = make();
  vi.stubEnv("MESH_IROH_BINDING", "npm");
  return [native, make()];
};

test("both sign alike, and accept the same signatures", () => {
  for (const size of [0, 1, 200, 100_000]) {
    const message = Buffer.alloc(size, size);
    const [signature, other] = both(() => signerOf(secret)).map((sign) => sign(message));
    expect(Buffer.from(signature).equals(other)).toBe(true);
    const changed = (at) => Buffer.from(signature.map((byte, index) => (index === at ? byte ^ 1 : byte)));
    // Forge a second signature by adding the curve's order to the scalar in the signature's second half. A lax verifier
    // reduces that scalar modulo the order, and would accept the forgery.
    const twice = Buffer.from(signature);
    for (let at = 0, carry = 0; at < 32; at++) {
      const sum = signature[32 + at] + ORDER[at] + carry;
      twice[32 + at] = sum & 255;
      carry = sum >> 8;
    }
    const cases = [
      signature,
      changed(0),
      changed(31),
      changed(32),
      changed(63),
      twice,
      signature.subarray(1),
      Buffer.alloc(64),
    ];
    const [native, own] = both(() => verifyingKeyOf(id)).map((key) => cases.map((each) => key.verify(message, each)));
    expect(native).toEqual(own);
    expect(native).toEqual([true, false, false, false, false, false, false, false]);
  }
});

test("both refuse keys for which anybody can sign, and values that are no key", () => {
  const zeros = "00".repeat(31);
  // These public keys are weak or invalid. They include points of small order, and values that are not on the curve.
  // The points also appear in non-canonical encodings: with the sign bit flipped, or with a coordinate above the
  // field's prime.
  const keys = [
    `00${zeros}`,
    `01${zeros}`,
    `01${"00".repeat(30)}80`,
    "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
    "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
    `ec${"ff".repeat(30)}7f`,
    `ed${"ff".repeat(30)}7f`,
    `ee${"ff".repeat(30)}7f`,
    "ff".repeat(32),
    "02".repeat(32),
    "abcd",
  ];
  const signatures = ["00".repeat(64), `01${zeros}${"00".repeat(32)}`].map((hex) => Buffer.from(hex, "hex"));
  const accepts = (key) =>
    signatures.map((signature) => {
      try {
        return verifyingKeyOf(key).verify(Buffer.from("message"), signature);
      } catch {
        return false;
      }
    });
  for (const answers of both(() => keys.map(accepts))) expect(answers.flat()).not.toContain(true);
});
