/**
 * Tests a second issuer that starts with a copy of the authority's file and reaches no member for a while. Meanwhile it
 * signs a new charter. It has not seen the charter that the first issuer has signed, so the two charters conflict.
 */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createSecretKeyFile } from "../identity/secret-key.js";
import { ClosedMesh, listEachOther, randomId } from "./testing/closed-mesh.js";

let mesh: ClosedMesh;
beforeEach(() => {
  mesh = new ClosedMesh();
});
afterEach(() => mesh.close());

test("a gateway that was alone for a while does not take the first gateway's rights", async () => {
  const copy = join(mesh.nodes.directory, "copy.authority");
  cpSync(mesh.authority.path, copy);
  const keys = ["k1", "k2"].map((name) => join(mesh.nodes.directory, name));
  const [low, high] = keys
    .map((path) => ({ path, id: createSecretKeyFile(path) }))
    .sort((a, b) => (a.id < b.id ? -1 : 1)) as [{ path: string }, { path: string }];
  const first = await mesh.issuer({ secretKeyFile: high.path });
  const member = await mesh.join(first.admission.invite(), { onRefused: () => {} });
  await listEachOther([first, member]);
  // The second gateway's seed does not answer yet.
  const second = await mesh.nodes.start("issuer", {
    authority: copy,
    secretKeyFile: low.path,
    seeds: [`${randomId()}@127.0.0.1:4711`],
  });
  await expect.poll(() => second.admission.canInvite()).toBe(true);
  second.join([first.seed]);
  await expect.poll(() => [first, second].map((node) => node.admission.canInvite())).toEqual([true, true]);
  await listEachOther([first, second, member]);
});

test("a gateway that was alone for a while does not bring back a removed node", async () => {
  const copy = join(mesh.nodes.directory, "copy.authority");
  const first = await mesh.issuer();
  const stolen = await mesh.join(first.admission.invite(), { onRefused: () => {} });
  await listEachOther([first, stolen]);
  for (let count = 0; count < 14; count++) mesh.revoke(first, randomId());
  cpSync(mesh.authority.path, copy);
  mesh.revoke(first, stolen.id);
  const second = await mesh.nodes.start("issuer", { authority: copy, seeds: [`${randomId()}@127.0.0.1:4711`] });
  await expect.poll(() => second.admission.canInvite()).toBe(true);
  second.join([first.seed]);
  const removed = stolen.id.slice(0, 32);
  const seen = () =>
    [first, second].map(({ admission }) => admission.canInvite() && admission.charterOf()?.revoked.includes(removed));
  await expect.poll(seen).toEqual([true, true]);
});
