/** Tests that keepers copy a revoked writer's events from each other, because the writer cannot send them again. */

import { testId, testVerify } from "@meshwork/log/testing";
import { Admission } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { backUp, restore, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";

const keep = ["*"];
const CATCH_UP_MS = 5_000;

/** Restores the stopped office from a backup that is older than the till's second sale and the till's revocation. */
async function restoreOffice(mesh: VirtualMesh): Promise<void> {
  mesh.isClosed = true;
  const machine = mesh.machine("office", { keep });
  mesh.start("office");
  mesh.start("depot", { keep });
  const till = mesh.start("till");
  await till.append("sales", "tea", { copies: 2 });
  for (const node of [till, machine.node!]) await node.close();
  const backup = await backUp(mesh, "office", "sales");

  const [office, restartedTill] = [mesh.start("office"), mesh.start("till")];
  await restartedTill.append("sales", "cake", { copies: 2 });
  await restartedTill.close();
  mesh.revoke("till", "office");
  await mesh.until(() => mesh.machine("depot").admission.isRevoked(till.id));

  office.crash();
  await restore(mesh, "office", "sales", backup);
  Object.assign(machine, { admission: new Admission({ mesh: "shop", root: testId(0), verify: testVerify }) });
}

/** Lets a keeper catch up with `source`, destroys `source`, restarts the keeper, and returns the sales that it serves. */
async function salesAfterTakeover(mesh: VirtualMesh, name: string, source: string): Promise<string[]> {
  const keeper = mesh.start(name, { keep });
  await mesh.sleep(CATCH_UP_MS);
  expect(mesh.machine(name).admission.isRevoked(mesh.machine("till").id)).toBe(true);
  for (const node of [mesh.machine(source).node!, keeper]) node.crash();
  mesh.start(name);
  return textsOf(mesh.start(`${name}-reader`), "sales");
}

test("a restored keeper and an empty keeper fetch, keep and serve the events of a revoked writer", () =>
  VirtualMesh.test(async (mesh) => {
    await restoreOffice(mesh);
    expect(await salesAfterTakeover(mesh, "office", "depot")).toEqual(["tea", "cake"]);
    expect(await salesAfterTakeover(mesh, "successor", "office")).toEqual(["tea", "cake"]);
  }));

test("a revoked writer's events are missing until the only keeper that has them returns", () =>
  VirtualMesh.test(async (mesh) => {
    await restoreOffice(mesh);
    mesh.machine("depot").node!.crash();
    mesh.start("office");
    expect(await textsOf(mesh.start("desk"), "sales")).toEqual(["tea"]);
    mesh.machine("office").node!.crash();
    mesh.start("depot");
    expect(await salesAfterTakeover(mesh, "office", "depot")).toEqual(["tea", "cake"]);
  }));
