/**
 * Tests signed rules and signed lists (pages) of revoked nodes, and the messages that carry them. Both kinds of
 * document begin with the byte 0x07.
 */
import { expect, test } from "vitest";
import { testId } from "../membership/testing/records.js";
import { testSigner, testVerify } from "../membership/testing/signatures.js";
import { decodes } from "../wire/testing/damaged.js";
import { Admission } from "./admission.js";
import { decodeRedeemAnswer, encodeRedeemAnswer } from "./redeem.js";
import { decodeRevocationPage, REVOCATIONS_PER_PAGE, signRevocationPage } from "./revocations.js";
import { decodeRules, signRules, verifyRules } from "./rules.js";
import { decodeRulesExchange, digestOfDocuments, encodeRulesExchange } from "./rules-exchange.js";
import { MAX_DOCUMENT_BYTES } from "./signed-document.js";
import { ROOT } from "./testing/papers.js";

const idOf = (n: number) => n.toString(16).padStart(32, "0");
const page = (ids: readonly number[], { mesh = "mesh1", index = 0, signer = ROOT } = {}) =>
  signRevocationPage({ mesh, root: ROOT, index, revoked: ids.map(idOf) }, testSigner(signer)).bytes;
const follower = () => new Admission({ mesh: "mesh1", root: ROOT, verify: testVerify });

test("a full page fits into a broadcast, also in a mesh with the longest name", () => {
  const ids = Array.from({ length: REVOCATIONS_PER_PAGE }, (_, n) => n);
  expect(decodeRevocationPage(page(ids, { mesh: "m".repeat(63), index: 1_000 })).revoked).toEqual(ids.map(idOf));
});

test("only the mesh's own authority can revoke", () => {
  const admission = follower();
  expect(admission.offer(page([1], { signer: testId(9) }))).toBe("invalid");
  expect(admission.offer(page([1], { mesh: "other" }))).toBe("foreign");
  expect(admission.revokedCount).toBe(0);
});

test("in any order, nodes end with the same pages, and forget no revocation", () => {
  const pages = [page([1]), page([1, 2]), page([1, 3]), page([1, 3, 4]), page([5], { index: 1 })];
  const digests = [pages, [...pages].reverse()].map((order) => {
    const admission = follower();
    for (const each of order) admission.offer(each);
    expect([1, 2, 3, 4, 5, 6].filter((n) => admission.isRevoked(idOf(n).repeat(2)))).toEqual([1, 2, 3, 4, 5]);
    expect(admission.revocations.pages).toHaveLength(3);
    return digestOfDocuments(admission.revocations.pages);
  });
  expect(digests[0]).toBe(digests[1]);
});

test("an answer to a ticket stays readable beside the largest charter, rules and seeds", () => {
  const full = new Uint8Array(MAX_DOCUMENT_BYTES);
  const seeds = Array<string>(16).fill(`${testId(1)}@${`${"a".repeat(60)}.`.repeat(4)}com:4433`);
  const answer = { kind: "admitted", pass: new Uint8Array(512), charter: full, rules: full, seeds } as const;
  expect(decodeRedeemAnswer(encodeRedeemAnswer(answer))).toMatchObject({ rules: full });
});

test("the decoders read damaged bytes or refuse them with DecodeError", () => {
  const rule = { topic: "logs.*", writers: ["a"], keepers: ["b"], formerWriters: ["c"], days: 2, isMqtt: true };
  const rules = [rule, { topic: "trial", isDeleted: true }];
  const signed = signRules({ mesh: "mesh1", root: ROOT, serial: 1, rules }, testSigner(ROOT)).bytes;
  decodes([signed], (bytes) => void verifyRules(decodeRules(bytes), testVerify));
  decodes([page([1]), page([1, 2, 3])], (bytes) => void decodeRevocationPage(bytes));
  decodes(
    [encodeRulesExchange({ has: [1, 2 ** 47], documents: [signed] })],
    (bytes) => void decodeRulesExchange(bytes),
  );
});
