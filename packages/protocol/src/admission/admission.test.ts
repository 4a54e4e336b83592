import { expect, test } from "vitest";
import { testId, testRecord } from "../membership/testing/records.js";
import { testVerify } from "../membership/testing/signatures.js";
import { Admission, type Applicant } from "./admission.js";
import { REVOKED_DIGITS } from "./charter.js";
import { decodePass, operates } from "./pass.js";
import { HOLDER, ROOT, testCharter, testPass } from "./testing/papers.js";

const ISSUER = testId(20);
const OTHER_ROOT = testId(101);
const revoked = (id: string) => id.slice(0, REVOKED_DIGITS);

function closedMesh(charter = testCharter({ issuers: [{ id: ISSUER, types: [] }] })): Admission {
  const admission = new Admission({ mesh: "mesh1", root: ROOT, verify: testVerify });
  expect(admission.offer(charter.bytes)).toBe("applied");
  return admission;
}

/** Returns an applicant that has the type `broker` and presents the given pass. */
function broker(credential: Uint8Array | undefined, changes: Partial<Applicant> = {}): Applicant {
  return { id: HOLDER.id, role: "member", type: "broker", credential, ...changes };
}

test("the holder of a pass is admitted, whether the authority or an issuer signed it", () => {
  const mesh = closedMesh();
  for (const pass of [testPass(), testPass({ types: ["gateway", "broker"] }), testPass({}, HOLDER, ISSUER)])
    expect(mesh.standingOf(broker(pass.bytes))).toMatchObject({ admitted: true, pass: { types: pass.types } });
  const observer = testPass({ role: "observer" });
  expect(mesh.standingOf(broker(observer.bytes, { role: "observer" })).admitted).toBe(true);
  expect(mesh.admits(testRecord({ credential: testPass().bytes }))).toBe(true);
});

test.each([
  ["no pass", broker(undefined), "no-pass"],
  ["the pass of another node", broker(testPass({}, { ...HOLDER, id: testId(2) }).bytes), "wrong-pass"],
  ["a pass for another mesh", broker(testPass({}, { ...HOLDER, mesh: "mesh2" }).bytes), "wrong-pass"],
  ["a pass for another type", broker(testPass({ types: ["gateway"] }).bytes), "wrong-pass"],
  ["a pass for a type, and no name", broker(testPass({ types: ["broker"] }).bytes, { type: undefined }), "wrong-pass"],
  ["a pass for an observer", broker(testPass({ role: "observer" }).bytes), "wrong-pass"],
  ["a pass of a node that may issue none", broker(testPass({}, HOLDER, testId(21)).bytes), "wrong-pass"],
  [
    "a pass of another authority",
    broker(testPass({ root: OTHER_ROOT.slice(0, 16) }, HOLDER, OTHER_ROOT).bytes),
    "other-authority",
  ],
  ["bytes that are no pass", broker(Uint8Array.of(1, 2, 3)), "wrong-pass"],
])("a node with %s is refused", (_, applicant, why) => {
  expect(closedMesh().standingOf(applicant)).toEqual({ admitted: false, why });
});

test("an observer's pass admits no record", () => {
  expect(closedMesh().admits(testRecord({ credential: testPass({ role: "observer" }).bytes }))).toBe(false);
});

test("a pass counts no longer once its issuer is removed or revoked, even if it was verified before", () => {
  const pass = testPass({}, HOLDER, ISSUER).bytes;
  const mesh = closedMesh();
  expect(mesh.standingOf(broker(pass)).admitted).toBe(true);
  mesh.offer(testCharter({ serial: 2 }).bytes);
  expect(mesh.standingOf(broker(pass))).toEqual({ admitted: false, why: "wrong-pass" });
  // The passes of a revoked issuer are refused even if the charter still lists that issuer.
  const issuers = [{ id: ISSUER, types: [] }];
  mesh.offer(testCharter({ serial: 3, issuers, revoked: [revoked(ISSUER)] }).bytes);
  expect(mesh.standingOf(broker(pass)).admitted).toBe(false);
});

test("an issuer for some types can neither admit other types nor all of them", () => {
  const mesh = closedMesh(testCharter({ issuers: [{ id: ISSUER, types: ["broker"] }] }));
  const standing = (types: string[]) => mesh.standingOf(broker(testPass({ types }, HOLDER, ISSUER).bytes)).admitted;
  expect([standing(["broker"]), standing([]), standing(["broker", "gateway"])]).toEqual([true, false, false]);
});

test("a revoked node is refused in every mode, and years later", () => {
  const pass = testPass().bytes;
  const mesh = closedMesh();
  expect(mesh.standingOf(broker(pass)).admitted).toBe(true);
  for (const [index, admission] of (["closed", "ask", "open"] as const).entries()) {
    mesh.offer(testCharter({ serial: 2 + index, admission, revoked: [revoked(HOLDER.id)] }).bytes);
    expect(mesh.standingOf(broker(pass))).toEqual({ admitted: false, why: "revoked" });
    expect(mesh.standingOf(broker(undefined))).toEqual({ admitted: false, why: "revoked" });
  }
  const inYears = testPass({ issuedAtS: 4_000_000_000, season: 500 }).bytes;
  mesh.offer(testCharter({ serial: 5_000, revoked: [revoked(HOLDER.id)] }).bytes);
  expect(mesh.standingOf(broker(inYears))).toEqual({ admitted: false, why: "revoked" });
});

test("the highest serial applies, and an older charter that is replayed changes nothing", () => {
  const mesh = closedMesh();
  const old = mesh.charter!.bytes;
  const next = testCharter({ serial: 2, revoked: [revoked(HOLDER.id)] });
  expect([mesh.offer(next.bytes), mesh.offer(next.bytes), mesh.offer(old)]).toEqual(["applied", "known", "older"]);
  expect([mesh.serial, mesh.isRevoked(HOLDER.id)]).toEqual([2, true]);
});

test("of two charters with the same serial, all nodes end with the same one, whatever the order", () => {
  const charters = [testCharter({ serial: 2 }), testCharter({ serial: 2, admission: "open" })];
  const end = (order: typeof charters) => {
    const mesh = closedMesh();
    const outcomes = order.map(({ bytes }) => mesh.offer(bytes));
    return { outcomes, bytes: mesh.charter?.bytes };
  };
  const [one, other] = [end(charters), end([...charters].reverse())];
  expect(one.bytes).toEqual(other.bytes);
  expect([one.outcomes[1], other.outcomes[1]].sort()).toEqual(["applied", "conflict"]);
});

test("a charter counts only if the followed authority signed it for this mesh", () => {
  const mesh = closedMesh();
  const forged = testCharter({ serial: 9, admission: "open" }).bytes;
  expect(mesh.offer(forged.with(forged.length - 1, forged.at(-1)! ^ 1))).toBe("invalid");
  expect(mesh.offer(testCharter({ serial: 9, root: OTHER_ROOT }).bytes)).toBe("foreign");
  expect(mesh.offer(testCharter({ serial: 9, mesh: "mesh2" }).bytes)).toBe("foreign");
  expect(mesh.offer(Uint8Array.of(3, 1, 2))).toBe("invalid");
  expect(mesh.serial).toBe(1);
});

test("a node without an authority admits everybody and ignores charters", () => {
  const mesh = new Admission({ mesh: "mesh1", verify: testVerify });
  expect(mesh.offer(testCharter({ revoked: [revoked(HOLDER.id)] }).bytes)).toBe("foreign");
  expect([mesh.mode, mesh.serial, mesh.standingOf(broker(undefined)).admitted]).toEqual(["open", 0, true]);
});

test("a node that follows an authority and has no charter yet admits only passes of the authority", () => {
  const mesh = new Admission({ mesh: "mesh1", root: ROOT, verify: testVerify });
  expect([mesh.mode, mesh.standingOf(broker(testPass().bytes)).admitted]).toEqual(["closed", true]);
  expect(mesh.standingOf(broker(testPass({}, HOLDER, ISSUER).bytes)).admitted).toBe(false);
  expect(mesh.standingOf(broker(undefined)).admitted).toBe(false);
});

test("the modes `ask` and `open` admit nodes without a pass, and show those that have one", () => {
  for (const admission of ["ask", "open"] as const) {
    const mesh = closedMesh(testCharter({ admission }));
    expect(mesh.standingOf(broker(undefined))).toEqual({ admitted: true });
    expect(mesh.standingOf(broker(testPass({ types: ["gateway"] }).bytes))).toEqual({ admitted: true });
    expect(mesh.standingOf(broker(testPass().bytes))).toHaveProperty("pass");
  }
});

test("a signature is verified once for each pass, and a wrong one replaces no entry", () => {
  let checks = 0;
  const verify: typeof testVerify = (...signed) => {
    checks++;
    return testVerify(...signed);
  };
  const mesh = new Admission({ mesh: "mesh1", root: ROOT, verify });
  const pass = testPass().bytes;
  for (let i = 0; i < 5; i++) expect(mesh.standingOf(broker(Uint8Array.from(pass))).admitted).toBe(true);
  expect([checks, mesh.provenPasses]).toEqual([1, 1]);
  expect(mesh.standingOf(broker(pass.with(pass.length - 1, 0))).admitted).toBe(false);
  expect(mesh.standingOf(broker(pass)).admitted).toBe(true);
  expect([checks, mesh.provenPasses]).toEqual([2, 1]);
});

test.each([
  ["a pass that says so", { isOperator: true }, false, true],
  ["a pass from an issuer that says so", { isOperator: true, issuer: "0".repeat(16) }, true, false],
  ["a console whose pass says no", { isOperator: false, types: ["console"] }, false, false],
  ["a till of 0.5.0", { types: ["till"] }, false, false],
  ["an office of 0.5.0 that has had the authority's file", { types: ["office"] }, true, true],
  ["a command of 0.5.0", { types: ["operator"] }, false, true],
])("whether %s operates", (_, changes, isIssuer, expected) => {
  expect(operates(decodePass(testPass(changes).bytes), isIssuer)).toBe(expected);
});
