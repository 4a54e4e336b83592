/** Tests meshes that have revoked more nodes than fit into their charter. */
import { copyFileSync, mkdtempSync } from "node:fs";
import { join } from "node:path";
import { MAX_REVOCATIONS, MAX_REVOKED } from "@meshwork/protocol";
import { afterEach, expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { Authority } from "./authority.js";
import { ClosedMesh, connect, listEachOther, lists, randomId } from "./testing/closed-mesh.js";

const meshes: ClosedMesh[] = [];
afterEach(() => Promise.all(meshes.splice(0).map((mesh) => mesh.close())));

const shortIds = (count: number) => Array.from({ length: count }, () => randomId().slice(0, 32));

function meshWith(revocations: number): ClosedMesh {
  const mesh = new ClosedMesh();
  meshes.push(mesh);
  const ids = shortIds(revocations);
  mesh.authority.change({ revoked: ids.slice(0, MAX_REVOKED) });
  mesh.authority.revocations.add(ids.slice(MAX_REVOKED));
  return mesh;
}

function copyOf(mesh: ClosedMesh): Authority {
  const path = join(mesh.nodes.directory, "copy.authority");
  copyFileSync(mesh.authority.path, path);
  return Authority.open(path);
}

test("the 181st node is dropped, also by a member that was off, which remembers it when it starts alone", async () => {
  const mesh = meshWith(MAX_REVOKED);
  const issuer = await mesh.issuer();
  const [ticket, dataDir] = [issuer.admission.invite(), mkdtempSync(join(mesh.nodes.directory, "till-"))];
  let till = await mesh.join(ticket, { dataDir });
  const stolen = await mesh.join(issuer.admission.invite(), { onRefused: () => {} });
  await listEachOther([issuer, till, stolen]);
  await till.close();
  mesh.revoke(issuer, stolen.id);
  await expect.poll(() => lists(issuer, stolen.id)).toBe(false);
  till = await mesh.join(ticket, { dataDir });
  await expect.poll(() => till.admission.isRevoked(stolen.id) && !lists(till, stolen.id)).toBe(true);
  await Promise.all([issuer.close(), till.close(), stolen.close()]);
  till = await mesh.join(ticket, { dataDir });
  await expect(connect(mesh.peer({ id: stolen.id, pass: mesh.pass(stolen.id) }), till)).rejects.toMatchObject({
    code: "MESH_E_PASS_REVOKED",
  });
});

test("a new observer gets the revocations", async () => {
  const mesh = meshWith(1_000);
  const ticket = (await mesh.issuer()).admission.invite({ observer: true });
  const observer = await mesh.join(ticket, { mesh: "other", observe: ["m"] });
  await expect.poll(() => observer.admission.revokedCount("m")).toBe(1_000);
});

test("an issuer that is revoked beyond the charter leaves the charter, and cannot come back", () => {
  const { authority } = meshWith(MAX_REVOKED);
  const id = randomId();
  authority.addIssuer(id);
  expect(authority.revoke(id).issuers).toEqual([]);
  expect(() => Authority.open(authority.path).addIssuer(id)).toThrow("cannot issue passes");
});

test("what two copies of the authority revoke is united, also if the united charter would be too long", async () => {
  const mesh = meshWith(MAX_REVOKED - 1);
  const issuer = await mesh.issuer();
  const [own, copy] = [mesh.authority, copyOf(mesh)];
  const ids = [own, own, copy, copy].map((authority) => {
    const id = randomId();
    authority.revoke(id);
    return id;
  });
  own.adopt(copy.charter.bytes);
  for (const { bytes } of [...copy.revocations.pages, ...own.revocations.pages, own.charter])
    issuer.admission.publish(bytes);
  expect(ids.map((id) => issuer.admission.isRevoked(id))).toEqual([true, true, true, true]);
  expect(issuer.admission.revokedCount()).toBe(MAX_REVOKED + 3);
});

test("a new node gets all 100,000 revocations, and the authority refuses one more", async () => {
  const mesh = meshWith(MAX_REVOCATIONS);
  expect(() => mesh.authority.revoke(randomId())).toThrow("which is the limit");
  const till = await mesh.join((await mesh.issuer()).admission.invite());
  await expect.poll(() => till.admission.revokedCount()).toBe(MAX_REVOCATIONS);
});

test("a mesh with 10,000 revocations admits a new node as fast as one without", async () => {
  const sides = [];
  for (const count of [0, 10_000]) {
    const mesh = meshWith(count);
    sides.push({ mesh, issuer: await mesh.issuer(), count, timesMs: [] as number[] });
  }
  // Alternate between the two meshes, so that a busy machine slows both measurements equally.
  for (let round = 0; round < 21; round++) {
    for (const { mesh, issuer, count, timesMs } of sides) {
      const ticket = issuer.admission.invite();
      const startMs = performance.now();
      const till: MeshNode = await mesh.join(ticket);
      await listEachOther([issuer, till]);
      timesMs.push(performance.now() - startMs);
      await expect.poll(() => till.admission.revokedCount()).toBe(count);
      await till.close();
    }
  }
  const [without, withMany] = sides.map(({ timesMs }) => timesMs.sort((a, b) => a - b)[10]!) as [number, number];
  // The median time to join was measured as 13 ms without revocations and 16 ms with them. The assertion allows much
  // more, because the issuer and the joining node share one thread in this test. Transferring the revocations therefore
  // takes CPU time from the join.
  expect(withMany).toBeLessThan(2 * without + 50);
});
