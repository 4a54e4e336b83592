/**
 * Tests the encoding and the limits of passes and charters, and of the frames with which a node exchanges a ticket for
 * a pass.
 */

import { bytesToHex, DecodeError } from "@meshwork/base";
import fc from "fast-check";
import { expect, test } from "vitest";
import { testId } from "../membership/testing/records.js";
import { testSigner, testVerify } from "../membership/testing/signatures.js";
import { MAX_PASS_BYTES } from "../wire/hello.js";
import { decodes } from "../wire/testing/damaged.js";
import {
  type Charter,
  decodeCharter,
  MAX_CHARTER_BYTES,
  MAX_ISSUERS,
  MAX_REVOKED,
  REVOKED_DIGITS,
  signCharter,
  verifyCharter,
} from "./charter.js";
import { decodeCaller, encodeCaller } from "./links.js";
import { decodePass, KEY_PREFIX_DIGITS, MAX_PASS_TYPES, type Pass, signPass, verifyPass } from "./pass.js";
import {
  decodeRedeem,
  decodeRedeemAnswer,
  encodeRedeem,
  encodeRedeemAnswer,
  MAX_REDEEM_BYTES,
  type RedeemAnswer,
} from "./redeem.js";
import { HOLDER, ROOT, testCharter, testPass } from "./testing/papers.js";

const hex = (digits: number) =>
  fc.uint8Array({ minLength: digits / 2, maxLength: digits / 2 }).map((bytes) => bytesToHex(bytes));
const name = fc.stringMatching(/^[a-z0-9][a-z0-9-]{0,62}$/);
const anyPass: fc.Arbitrary<Pass> = fc.record({
  role: fc.constantFrom("member" as const, "observer" as const),
  types: fc.array(name, { maxLength: MAX_PASS_TYPES }),
  season: fc.maxSafeNat(),
  issuer: hex(KEY_PREFIX_DIGITS),
  root: hex(KEY_PREFIX_DIGITS),
  issuedAtS: fc.maxSafeNat(),
});
const anyCharter: fc.Arbitrary<Charter> = fc.record({
  mesh: name,
  serial: fc.maxSafeNat(),
  admission: fc.constantFrom("open" as const, "ask" as const, "closed" as const),
  issuers: fc.array(fc.record({ id: hex(64), types: fc.array(name, { maxLength: 2 }) }), { maxLength: 4 }),
  revoked: fc.array(hex(REVOKED_DIGITS), { maxLength: 20 }),
  root: hex(64),
});
const anyAnswer: fc.Arbitrary<RedeemAnswer> = fc.oneof(
  fc.record({
    kind: fc.constant("admitted" as const),
    pass: fc.uint8Array({ maxLength: MAX_PASS_BYTES }),
    charter: fc.uint8Array({ maxLength: 2_000 }),
    seeds: fc.array(
      fc.tuple(hex(64), fc.integer({ min: 1, max: 65_535 })).map(([id, port]) => `${id}@127.0.0.1:${port}`),
      { maxLength: 16 },
    ),
  }),
  fc.record({ kind: fc.constant("refused" as const), why: fc.stringMatching(/^[ -~]{0,512}$/) }),
);

test("a pass survives the wire, and verifies only for its holder, mesh and issuer", () => {
  fc.assert(
    fc.property(anyPass, name, hex(64), hex(64), (pass, mesh, id, issuer) => {
      const signed = signPass(
        { ...pass, issuer: issuer.slice(0, KEY_PREFIX_DIGITS) },
        { mesh, id },
        testSigner(issuer),
      );
      const read = decodePass(signed.bytes);
      expect(read).toEqual(signed);
      expect(signed.bytes.length).toBeLessThanOrEqual(MAX_PASS_BYTES);
      expect(verifyPass(read, { mesh, id }, issuer, testVerify)).toBe(true);
      for (const holder of [
        { mesh: `${mesh.slice(0, 62)}x`, id },
        { mesh, id: testId(7) },
      ]) {
        if (holder.mesh !== mesh || holder.id !== id) expect(verifyPass(read, holder, issuer, testVerify)).toBe(false);
      }
      expect(verifyPass(read, { mesh, id }, testId(8), testVerify)).toBe(false);
    }),
  );
});

test("a charter survives the wire, and verifies only with its root's signature", () => {
  fc.assert(
    fc.property(anyCharter, (charter) => {
      const signed = signCharter(charter, testSigner(charter.root));
      const read = decodeCharter(signed.bytes);
      expect(read).toEqual(signed);
      expect(verifyCharter(read, testVerify)).toBe(true);
      expect(verifyCharter(signCharter(charter, testSigner(testId(9))), testVerify)).toBe(false);
    }),
  );
});

test("a charter fits into a broadcast with 8 issuers and 180 revoked nodes, and refuses to hold more", () => {
  const issuers = Array.from({ length: MAX_ISSUERS }, (_, i) => ({ id: testId(i), types: [] }));
  const revoked = Array.from({ length: MAX_REVOKED }, (_, i) => testId(i).slice(0, REVOKED_DIGITS));
  const full = testCharter({ serial: Number.MAX_SAFE_INTEGER, issuers, revoked });
  expect(full.bytes.length).toBeLessThanOrEqual(MAX_CHARTER_BYTES);
  expect(decodeCharter(full.bytes)).toEqual(full);
  expect(() => testCharter({ issuers: [...issuers, { id: testId(9), types: [] }] })).toThrow(RangeError);
  expect(() => testCharter({ revoked: [...revoked, revoked[0] as string] })).toThrow(RangeError);
  const long = issuers.map(({ id }) => ({ id, types: ["t".repeat(63), "u".repeat(63)] }));
  expect(() => testCharter({ issuers: long, revoked })).toThrow("a charter of");
});

test("what a later version writes reads as the stricter value", () => {
  const strange = { role: 7, admission: 7 };
  const pass = testPass({ role: "observer" });
  const payload = Uint8Array.from(pass.payload);
  expect(payload[1]).toBe(1);
  payload[1] = strange.role;
  expect(decodePass(Uint8Array.from([0x0a, payload.length, ...payload, 0x12, 64, ...pass.signature])).role).toBe(
    "observer",
  );
  const charter = testCharter({ admission: "open" });
  // In the charter's payload, the admission mode comes after the mesh's name (7 bytes), the serial number (2 bytes) and
  // the mode's protobuf tag (1 byte).
  const at = charter.bytes.length - charter.signature.length - 2 - charter.payload.length + 10;
  expect(decodeCharter(charter.bytes.with(at, strange.admission)).admission).toBe("closed");
});

test("a request and an answer of redeem survive the wire", () => {
  fc.assert(
    fc.property(name, name, fc.uint8Array({ minLength: 16, maxLength: 16 }), (mesh, type, secret) => {
      const bytes = encodeRedeem({ mesh, type, secret });
      expect(bytes.length).toBeLessThanOrEqual(MAX_REDEEM_BYTES);
      expect(decodeRedeem(bytes)).toEqual({ mesh, type, secret });
    }),
  );
  fc.assert(
    fc.property(anyAnswer, (answer) => {
      expect(decodeRedeemAnswer(encodeRedeemAnswer(answer))).toEqual(answer);
    }),
  );
});

test("news of a caller survive the wire, and damaged ones are refused", () => {
  const seed = { id: testId(1), address: "[2001:db8::1]:4433", relay: "https://relay.example/" };
  const content = encodeCaller({ mesh: "lima", seed, nonce: 2 ** 32 - 1 });
  expect(decodeCaller(content)).toEqual({ mesh: "lima", seed, nonce: 2 ** 32 - 1 });
  expect(() => decodeCaller(content.with(0, 5))).toThrow("not a caller");
  decodes([content], decodeCaller);
});

test("the largest answer can be read: a full charter, a full pass, and 16 seeds with the longest host names", () => {
  const host = Array.from({ length: 4 }, () => "h".repeat(62)).join(".");
  const answer: RedeemAnswer = {
    kind: "admitted",
    pass: new Uint8Array(MAX_PASS_BYTES),
    charter: new Uint8Array(MAX_CHARTER_BYTES),
    seeds: Array.from({ length: 16 }, (_, i) => `${testId(i)}@${host}:65535`),
  };
  expect(decodeRedeemAnswer(encodeRedeemAnswer(answer))).toEqual(answer);
});

test("each decoder reads damaged bytes or refuses them with DecodeError", () => {
  const issuers = [{ id: testId(3), types: ["broker"] }];
  const charters = [testCharter(), testCharter({ issuers, revoked: [testId(2).slice(0, REVOKED_DIGITS)] })];
  const passes = [testPass(), testPass({ role: "observer", types: ["broker", "gateway"], season: 2 ** 40 })];
  decodes(
    charters.map(({ bytes }) => bytes),
    (bytes) => void verifyCharter(decodeCharter(bytes), testVerify),
  );
  decodes(
    passes.map(({ bytes }) => bytes),
    (bytes) => void verifyPass(decodePass(bytes), HOLDER, ROOT, testVerify),
  );
  decodes([encodeRedeem({ mesh: "mesh1", type: "broker", secret: new Uint8Array(16) })], decodeRedeem);
  const admitted: RedeemAnswer = {
    kind: "admitted",
    pass: passes[0]!.bytes,
    charter: charters[0]!.bytes,
    seeds: [`${testId(1)}@127.0.0.1:4433`],
  };
  decodes([encodeRedeemAnswer(admitted), encodeRedeemAnswer({ kind: "refused", why: "no" })], decodeRedeemAnswer);
});

test("a decoder refuses what exceeds its limit, and names of other kinds", () => {
  expect(() => decodePass(new Uint8Array(MAX_PASS_BYTES + 1))).toThrow(DecodeError);
  expect(() => decodeCharter(new Uint8Array(MAX_CHARTER_BYTES + 1).fill(3))).toThrow(DecodeError);
  expect(() => decodeCharter(Uint8Array.of(1))).toThrow("not a charter");
  expect(() => signPass({ ...testPass(), types: ["a", "b", "c", "d", "e"] }, HOLDER, testSigner(ROOT))).toThrow(
    RangeError,
  );
  const secret = new Uint8Array(16);
  expect(() => decodeRedeem(encodeRedeem({ mesh: "No Mesh", type: "broker", secret }))).toThrow("mesh");
  expect(() => decodeRedeem(encodeRedeem({ mesh: "mesh1", type: "", secret }))).toThrow("type");
  expect(() => decodeRedeem(encodeRedeem({ mesh: "mesh1", type: "a", secret: new Uint8Array(15) }))).toThrow("secret");
});
