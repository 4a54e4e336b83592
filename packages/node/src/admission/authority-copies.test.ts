/** Tests an authority whose file exists in several copies, e.g. after a restore or on a second gateway. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createSecretKeyFile } from "../identity/secret-key.js";
import { Authority } from "./authority.js";
import { ClosedMesh, listEachOther, lists, randomId } from "./testing/closed-mesh.js";

let mesh: ClosedMesh;
let copy: string;
beforeEach(() => {
  mesh = new ClosedMesh();
  copy = join(mesh.nodes.directory, "copy.authority");
  cpSync(mesh.authority.path, copy);
});
afterEach(() => mesh.close());

test("a second gateway with an old copy becomes an issuer beside the first one, whose guests stay", async () => {
  const first = await mesh.issuer();
  const member = await mesh.join(first.admission.invite());
  await listEachOther([first, member]);
  const second = await mesh.nodes.start("issuer", { authority: copy, seeds: [first.seed] });
  await expect.poll(() => second.admission.canInvite()).toBe(true);
  const guest = await mesh.join(second.admission.invite());
  await listEachOther([first, second, member, guest]);
  expect([first, second].map((node) => node.admission.canInvite())).toEqual([true, true]);
  expect(
    first.admission
      .charterOf()
      ?.issuers.map(({ id }) => id)
      .sort(),
  ).toEqual([first.id, second.id].sort());
});

test("two copies that signed different charters with one serial unite their changes", () => {
  const [one, other] = [Authority.open(mesh.authority.path), Authority.open(copy)];
  const [removed, alsoRemoved, issuer] = [randomId(), randomId(), randomId()];
  one.revoke(removed);
  one.addIssuer(issuer);
  other.revoke(alsoRemoved);
  other.revoke(issuer);
  expect(other.charter.serial).toBe(one.charter.serial);
  other.adopt(one.charter.bytes);
  expect(other.charter.serial).toBe(one.charter.serial + 1);
  expect(other.charter.revoked.map((id) => id.slice(0, 8)).sort()).toEqual(
    [removed, alsoRemoved, issuer].map((id) => id.slice(0, 8)).sort(),
  );
  expect(other.charter.issuers).toEqual([]);
  expect(Authority.open(copy).charter.serial).toBe(other.charter.serial);
});

test("a newer charter of another copy does not undo a removal that the mesh has not seen yet", () => {
  const [one, other] = [Authority.open(mesh.authority.path), Authority.open(copy)];
  const removed = randomId();
  one.revoke(removed);
  for (const mode of ["ask", "closed"] as const) other.change({ admission: mode });
  one.adopt(other.charter.bytes);
  expect(one.charter).toMatchObject({ serial: other.charter.serial + 1, revoked: [removed.slice(0, 32)] });
});

test("a command that waited sees what another one has written to the file meanwhile", () => {
  const waiting = mesh.authority;
  mesh.authority.revoke(randomId());
  waiting.refresh();
  expect(waiting.change({ admission: "closed" }).revoked).toHaveLength(1);
});

test("a removed node stays out, although the next charter is signed with a copy that lacks its removal", async () => {
  const first = await mesh.issuer();
  const laptop = await mesh.join(first.admission.invite(), { onRefused: () => {} });
  await listEachOther([first, laptop]);
  mesh.revoke(first, laptop.id);
  await expect.poll(() => lists(first, laptop.id)).toBe(false);
  const second = await mesh.nodes.start("issuer", { authority: copy, seeds: [first.seed] });
  await expect.poll(() => second.admission.canInvite()).toBe(true);
  second.admission.publish(Authority.open(copy).revoke(randomId()).bytes);
  await expect.poll(() => first.admission.charterOf()?.revoked.length).toBe(2);
  expect(first.admission.charterOf()?.revoked[0]).toBe(laptop.id.slice(0, 32));
});

test("a first gateway whose seeds name itself can invite", async () => {
  const secretKeyFile = join(mesh.nodes.directory, "own.key");
  const id = createSecretKeyFile(secretKeyFile);
  const node = await mesh.issuer({ secretKeyFile, seeds: [`${id}@127.0.0.1:4711`] });
  expect(node.admission.canInvite()).toBe(true);
});

test("united charters keep the stricter mode, and as many issuers as there is room for", () => {
  const [one, other] = [Authority.open(mesh.authority.path), Authority.open(copy)];
  for (let count = 0; count < 5; count++) {
    one.addIssuer(randomId());
    other.addIssuer(randomId());
  }
  other.change({ admission: "open" });
  one.change({ admission: "ask" });
  one.adopt(other.charter.bytes);
  expect(one.charter).toMatchObject({ admission: "ask", issuers: { length: 8 } });
});

test("an issuer that both charters have keeps its rights", async () => {
  const old = `f${randomId().slice(1)}`;
  const one = mesh.authority;
  one.addIssuer(old);
  for (let count = 0; count < 6; count++) one.addIssuer(`5${randomId().slice(1)}`);
  cpSync(one.path, copy);
  const other = Authority.open(copy);
  one.addIssuer(`1${randomId().slice(1)}`);
  other.addIssuer(`2${randomId().slice(1)}`);
  one.adopt(other.charter.bytes);
  expect(one.charter.issuers.map(({ id }) => id)).toContain(old);
});

test("a gateway that was alone and signed two charters does not bring back a removed node", async () => {
  const first = await mesh.issuer();
  const stolen = await mesh.join(first.admission.invite(), { onRefused: () => {} });
  await listEachOther([first, stolen]);
  cpSync(mesh.authority.path, copy);
  mesh.revoke(first, stolen.id);
  const second = await mesh.nodes.start("issuer", { authority: copy, seeds: [] });
  second.admission.publish(Authority.open(copy).revoke(randomId()).bytes);
  second.join([first.seed]);
  await listEachOther([first, second]);
  const removed = stolen.id.slice(0, 32);
  const seen = () => [first, second].map(({ admission }) => admission.charterOf()?.revoked.includes(removed));
  await expect.poll(seen).toEqual([true, true]);
});
