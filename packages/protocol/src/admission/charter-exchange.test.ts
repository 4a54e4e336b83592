/** Tests when a node adopts a peer's charter, and when it broadcasts its own charter again. */
import { generateKeyPairSync, sign, verify } from "node:crypto";
import { expect, test } from "vitest";
import { Admission, CHARTER_REPEAT_MS, CharterRepeats } from "./admission.js";
import { type Charter, signCharter } from "./charter.js";

const { publicKey, privateKey } = generateKeyPairSync("ed25519");
const root = publicKey.export({ format: "der", type: "spki" }).subarray(-32).toString("hex");
const charter = (serial: number, admission: Charter["admission"] = "closed") =>
  signCharter({ mesh: "mesh1", serial, admission, issuers: [], revoked: [], root }, (message) =>
    sign(null, message, privateKey),
  );

function follower(first?: Uint8Array): Admission {
  const admission = new Admission({
    mesh: "mesh1",
    root,
    verify: (_id, message, signature) => verify(null, message, publicKey, signature),
  });
  if (first !== undefined) admission.offer(first);
  return admission;
}

test("two nodes whose charters have the same serial end with the same one", () => {
  const [one, other] = [follower(charter(2, "closed").bytes), follower(charter(2, "open").bytes)];
  expect([one.mayReplace(other.serial), other.mayReplace(one.serial)]).toEqual([true, true]);
  const outcomes = [one.offer(other.charter!.bytes), other.offer(one.charter!.bytes)];
  expect(outcomes).toContain("applied");
  expect(one.charter?.bytes).toEqual(other.charter?.bytes);
});

test("an older charter, no charter, and the charter of a mesh without an authority replace nothing", () => {
  const admission = follower(charter(2).bytes);
  expect([0, 1, 3].map((serial) => admission.mayReplace(serial))).toEqual([false, false, true]);
  expect(follower().mayReplace(0)).toBe(false);
  expect(new Admission({ mesh: "mesh1", verify: () => true }).mayReplace(3)).toBe(false);
});

test("a charter is broadcast again for peers behind it, but not more often than every 10 s", () => {
  const newest = charter(2);
  const repeats = new CharterRepeats(follower(newest.bytes));
  expect([repeats.peerHas(2, 0), repeats.peerHas(3, 0)]).toEqual([undefined, undefined]);
  expect(repeats.peerHas(1, 0)).toEqual(newest.bytes);
  expect(repeats.peerHas(0, CHARTER_REPEAT_MS - 1)).toBeUndefined();
  expect(repeats.peerHas(0, CHARTER_REPEAT_MS)).toEqual(newest.bytes);
});

test("a newer charter does not wait for the last one", () => {
  const admission = follower(charter(3).bytes);
  const repeats = new CharterRepeats(admission);
  expect(repeats.peerHas(2, 0)).toBeDefined();
  const newest = charter(4);
  admission.offer(newest.bytes);
  expect(repeats.peerHas(3, 1)).toEqual(newest.bytes);
});
