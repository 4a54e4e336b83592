/** Tests the warning of a roster that is younger than its mesh. */
import { testSign } from "@meshwork/log/testing";
import { signCharter, signPass } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";

const KEEPER = { keep: ["mesh.sites"] };
const warningsOf = (...nodes: VirtualNode[]) =>
  nodes.flatMap(({ notices }) => notices.filter(({ kind }) => kind === "young-roster"));

test("a roster that begins anew warns when it meets a site that has run for longer, and a copied roster does not", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.start("till");
    await mesh.sleep(60_000);
    const office = mesh.start("office", KEEPER);
    await mesh.sleep(5_000);
    await office.close();
    await mesh.sleep(2 * 3_600_000);
    const [again, second] = [mesh.start("office"), mesh.start("second", KEEPER)];
    await mesh.sleep(70_000);
    expect(warningsOf(office, again, second)).toEqual([]);
    for (const node of [again, second]) node.crash();
    await mesh.sleep(10_000);
    const successor = mesh.start("successor", KEEPER);
    await mesh.sleep(5_000);
    expect(warningsOf(successor)).toMatchObject([{ site: "till" }]);
  }));

test.each([
  [120_000, [{ site: "till" }]],
  [2_000, []],
])("a roster that begins %i ms after an issuer has admitted a site warns of %j", (delayMs, warnings) =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = mesh.provesTypes = true;
    const { root } = mesh;
    const [till, { id, admission }] = [mesh.machine("till"), mesh.machine("office")];
    const charter = { mesh: "shop", root, serial: 1, issuers: [{ id }], revoked: [], admission: "closed" } as const;
    admission.offer(signCharter(charter, testSign(root)).bytes);
    // The pass is dated at the start of the virtual time.
    const signers = { issuer: id.slice(0, 16), root: root.slice(0, 16) };
    const pass = { role: "member", types: ["till"], season: 0, ...signers, issuedAtS: 1_767_225_600 } as const;
    Object.assign(till, { pass: signPass(pass, { mesh: "shop", id: till.id }, testSign(id)).bytes });
    await mesh.sleep(delayMs);
    const office = mesh.start("office", KEEPER);
    await mesh.sleep(5_000);
    mesh.start("till");
    await mesh.sleep(5_000);
    expect(warningsOf(office)).toMatchObject(warnings);
  }),
);
