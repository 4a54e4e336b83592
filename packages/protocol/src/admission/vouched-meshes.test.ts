/**
 * Tests meshes that reach each other through a backbone, without a direct link. The backbone's pass ties a mesh's name
 * to its key, and the mesh's own charter says which nodes are its members.
 */
import { expect, test } from "vitest";
import { testId } from "../membership/testing/records.js";
import { testVerify } from "../membership/testing/signatures.js";
import { Admission } from "./admission.js";
import { type Charter, REVOKED_DIGITS } from "./charter.js";
import { KEY_PREFIX_DIGITS, type Pass } from "./pass.js";
import { ROOT, testCharter, testPass } from "./testing/papers.js";
import { encodeVoucher, VouchedMeshes } from "./vouched-meshes.js";

const BERLIN = testId(200);
const NODE = testId(7);
const revoking = (id: string) => ({ revoked: [id.slice(0, REVOKED_DIGITS)] });

/** Returns the pass with which the backbone vouches for the mesh `berlin`. */
const meshPass = (changes: Partial<Pass> = {}, holder = {}, issuer = ROOT) =>
  testPass({ types: ["berlin"], ...changes }, { mesh: "backbone", id: BERLIN, isMesh: true, ...holder }, issuer).bytes;
const charter = (changes: Partial<Charter> = {}) => testCharter({ mesh: "berlin", root: BERLIN, ...changes }).bytes;
/** Returns the credentials that a node of the mesh `berlin` presents in its handshake. */
const shown = (changes: Partial<Pass> = {}, issuer = BERLIN, type = "desk") => {
  const pass = { root: BERLIN.slice(0, KEY_PREFIX_DIGITS), types: ["desk"], ...changes };
  return {
    id: NODE,
    mesh: "berlin",
    type,
    passes: [{ mesh: "berlin", pass: testPass(pass, { mesh: "berlin", id: NODE }, issuer).bytes }],
  };
};
const follower = (maxMeshes?: number) => {
  const backbone = new Admission({ mesh: "backbone", root: ROOT, verify: testVerify });
  const meshes = new VouchedMeshes({ backbone, verify: testVerify, ...(maxMeshes && { maxMeshes }) });
  return { backbone, meshes };
};

test("a node belongs to a mesh that holds a pass of the backbone", () => {
  const { meshes } = follower();
  expect(meshes.nodeOf(shown())).toBeUndefined();
  expect(meshes.offer(charter(), meshPass())).toBe("applied");
  expect(meshes.nodeOf(shown())).toEqual({ mesh: "berlin", root: BERLIN, type: "desk" });
  expect(meshes.nodeOf(shown({ types: [] }))?.type).toBeUndefined();
});

test("a charter that comes before its voucher counts as soon as that is there", () => {
  const { meshes } = follower();
  expect(meshes.offer(charter(revoking(NODE)))).toBe("foreign");
  expect(meshes.vouch(encodeVoucher({ root: BERLIN, pass: meshPass() }))).toBe("applied");
  expect(meshes.documents()).toHaveLength(2);
  expect(meshes.nodeOf(shown())).toBeUndefined();
  expect(meshes.offer(charter({ serial: 9 }))).toBe("applied");
  expect(meshes.nodeOf(shown())).toBeDefined();
});

test("only a pass of the backbone's authority for this key and name counts", () => {
  const refused: Record<string, Uint8Array> = {
    "no pass": new Uint8Array(0),
    "for another key": meshPass({}, { id: testId(201) }),
    "for another name": meshPass({ types: ["lima"] }),
    "for any name": meshPass({ types: [] }),
    "for two names": meshPass({ types: ["berlin", "lima"] }),
    "of another mesh": meshPass({}, { mesh: "other" }),
    "of an issuer": meshPass({}, {}, testId(8)),
    "signed by Berlin itself": meshPass({}, {}, BERLIN),
  };
  const { backbone, meshes } = follower();
  backbone.offer(testCharter({ mesh: "backbone", issuers: [{ id: testId(8), types: [] }] }).bytes);
  for (const [what, pass] of Object.entries(refused)) expect(meshes.offer(charter(), pass), what).toBe("foreign");
  expect([meshes.size, meshes.nodeOf(shown())]).toEqual([0, undefined]);
});

test("a speaker cannot act as its mesh's authority, because its pass is that of a node", () => {
  const { backbone, meshes } = follower();
  const speaker = testPass({ types: ["berlin"] }, { mesh: "backbone", id: BERLIN }).bytes;
  const applicant = { id: BERLIN, role: "member", type: "berlin" } as const;
  expect(backbone.standingOf({ ...applicant, credential: speaker }).admitted).toBe(true);
  expect(meshes.offer(charter(), speaker)).toBe("foreign");
  // The backbone gave this pass to a whole mesh. That mesh's authority cannot use the pass to join the backbone as a
  // node.
  expect(backbone.standingOf({ ...applicant, credential: meshPass() }).admitted).toBe(false);
});

test("a mesh that the backbone has revoked is out, and so are its nodes", () => {
  const { backbone, meshes } = follower();
  meshes.offer(charter(), meshPass());
  backbone.offer(testCharter({ mesh: "backbone", ...revoking(BERLIN) }).bytes);
  expect(meshes.nodeOf(shown())).toBeUndefined();
  expect(meshes.offer(charter({ serial: 2 }), meshPass())).toBe("foreign");
});

test("a node needs a pass of its mesh, by the newest charter", () => {
  const { meshes } = follower();
  meshes.offer(charter({ admission: "open" }), meshPass());
  expect(meshes.nodeOf({ ...shown(), passes: [] })).toBeUndefined();
  expect(meshes.nodeOf({ ...shown(), id: testId(9) })).toBeUndefined();
  expect(meshes.nodeOf({ ...shown(), mesh: "lima" })).toBeUndefined();
  expect(meshes.nodeOf(shown({}, BERLIN, "admin"))).toBeUndefined();
  expect(meshes.nodeOf(shown({ role: "observer" }))).toBeUndefined();
  expect(meshes.nodeOf(shown({}, testId(8)))).toBeUndefined();
  expect(meshes.nodeOf(shown())).toBeDefined();
  expect(meshes.offer(charter({ serial: 3, ...revoking(NODE) }), meshPass())).toBe("applied");
  expect(meshes.offer(charter({ serial: 2 }), meshPass())).toBe("older");
  expect(meshes.nodeOf(shown())).toBeUndefined();
});

test("it keeps the charters that changed last", () => {
  const { meshes } = follower(2);
  const offer = (mesh: string, serial = 1) => {
    const root = testId(300 + mesh.length);
    return meshes.offer(testCharter({ mesh, root, serial }).bytes, meshPass({ types: [mesh] }, { id: root }));
  };
  expect([offer("a"), offer("bb"), offer("a", 2), offer("ccc")]).toEqual(Array(4).fill("applied"));
  expect([meshes.size, offer("a", 2), offer("bb")]).toEqual([2, "known", "applied"]);
});
