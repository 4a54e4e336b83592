import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Rule, signRules } from "@meshwork/protocol";
import { afterEach, expect, test, vi } from "vitest";
import type { MeshNode } from "../api/types.js";
import { RulesFile } from "./rules-file.js";
import { ClosedMesh, listEachOther } from "./testing/closed-mesh.js";

let mesh: ClosedMesh;
afterEach(() => mesh.close());

const SALES: Rule = { topic: "sales", days: 30 };
const sign = (...rules: Rule[]) => new RulesFile(mesh.authority).change(rules);
const hasSerial = (node: MeshNode, serial: number) =>
  expect.poll(() => node.admission.rulesOf("m")?.serial).toBe(serial);

test("a node with the authority's file or with a ticket knows the rules when it has started", async () => {
  mesh = new ClosedMesh();
  sign(SALES);
  const issuer = await mesh.issuer();
  expect(issuer.admission.rulesOf()?.rules).toEqual([SALES]);
  expect((await mesh.join(issuer.admission.invite())).admission.rulesOf()?.rules).toEqual([SALES]);
});

test("rules reach members and observers, apply offline, and reach a node that was off", async () => {
  mesh = new ClosedMesh();
  const issuer = await mesh.issuer();
  const [ticket, dataDir] = [issuer.admission.invite(), mkdtempSync(join(mesh.nodes.directory, "till-"))];
  let till = await mesh.join(ticket, { dataDir });
  const observer = await mesh.join(issuer.admission.invite({ observer: true }), { mesh: "other", observe: ["m"] });
  await listEachOther([issuer, till]);
  issuer.admission.publish(sign(SALES).bytes);
  await Promise.all([hasSerial(till, 1), hasSerial(observer, 1)]);
  await till.close();
  issuer.admission.publish(sign().bytes);
  till = await mesh.join(ticket, { dataDir });
  expect(till.admission.rulesOf()?.rules).toEqual([SALES]);
  await hasSerial(till, 2);
});

test("a node that follows an authority in mode open gets the rules from a member", async () => {
  mesh = new ClosedMesh("open");
  sign(SALES);
  const issuer = await mesh.issuer();
  await hasSerial(await mesh.nodes.start("till", { authority: mesh.authority.root, seeds: [issuer.seed] }), 1);
});

test("of two lists with the same serial the same one wins everywhere, with a warning, and forged rules never apply", async () => {
  mesh = new ClosedMesh();
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const { authority } = mesh;
  const signed = (days: number, serial = 1, sign = (message: Uint8Array) => authority.sign(message)) =>
    signRules({ mesh: "m", root: authority.root, serial, rules: [{ topic: "sales", days }] }, sign).bytes;
  const issuer = await mesh.issuer();
  const till = await mesh.join(issuer.admission.invite());
  await listEachOther([issuer, till]);
  issuer.admission.publish(signed(3, 9, () => new Uint8Array(64)));
  issuer.admission.publish(signed(2));
  till.admission.publish(signed(1));
  await expect.poll(() => issuer.admission.rulesOf()?.rules).toEqual(till.admission.rulesOf()?.rules);
  await expect.poll(() => warned.mock.calls.join()).toContain("two different lists of rules");
  expect(issuer.admission.rulesOf()).toEqual(till.admission.rulesOf());
  warned.mockRestore();
});

test("a node warns if its stored rules are damaged, and gets them again", async () => {
  mesh = new ClosedMesh();
  sign(SALES);
  const issuer = await mesh.issuer();
  const [ticket, dataDir] = [issuer.admission.invite(), mkdtempSync(join(mesh.nodes.directory, "till-"))];
  await (await mesh.join(ticket, { dataDir })).close();
  const path = join(dataDir, "rules.json");
  const stored = JSON.parse(readFileSync(path, "utf8"));
  const document = Buffer.from(stored.meshes.m[0], "base64");
  document[document.length - 1]! ^= 1;
  writeFileSync(path, JSON.stringify({ version: 1, meshes: { m: [document.toString("base64")] } }));
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  await hasSerial(await mesh.join(ticket, { dataDir }), 1);
  expect(warned.mock.calls.join()).toContain("rules.json is damaged");
  warned.mockRestore();
});

test.each([
  ["damaged", (path: string) => writeFileSync(path, "\0\0")],
  ["missing", (path: string) => rmSync(path)],
])(
  "a keeper whose rules and their copy are %s takes no events until a member has supplied the rules",
  async (_, harm) => {
    mesh = new ClosedMesh();
    const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    const issuer = await mesh.issuer();
    const [ticket, dataDir] = [issuer.admission.invite(), mkdtempSync(join(mesh.nodes.directory, "office-"))];
    // The till has no rules, because it is off when the rule is signed.
    const tillDir = mkdtempSync(join(mesh.nodes.directory, "till-"));
    const tillTicket = issuer.admission.invite();
    await (await mesh.join(tillTicket, { dataDir: tillDir })).close();
    const first = await mesh.join(ticket, { dataDir, keep: ["*"] });
    await listEachOther([issuer, first]);
    const rules = sign({ topic: "wages", writers: ["issuer"] }).bytes;
    first.admission.publish(rules);
    await Promise.all([first.close(), issuer.close()]);
    for (const name of ["rules.json", "rules.json.copy"]) harm(join(dataDir, name));
    // The second start must know of the loss too.
    await (await mesh.join(ticket, { dataDir, keep: ["*"] })).close();
    const office = await mesh.join(ticket, { dataDir, keep: ["*"] });
    const till = await mesh.join(tillTicket, { dataDir: tillDir, seeds: [office.seed] });
    await listEachOther([office, till]);
    await expect(till.append("sales", "tea", { copies: 1 })).rejects.toThrow("has lost its rules");
    expect(warned.mock.calls.join()).toContain("exchanges no events of m");
    till.admission.publish(rules);
    await expect.poll(() => till.append("sales", "milk", { copies: 1 }).then(Boolean, () => false)).toBe(true);
    warned.mockRestore();
  },
);

test("an authority whose rules are damaged signs no new ones until it has the old ones again", () => {
  mesh = new ClosedMesh();
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const { bytes } = sign(SALES);
  writeFileSync(new RulesFile(mesh.authority).path, "{");
  for (const _ of ["damaged", "moved aside"]) expect(() => sign()).toThrow("no member has supplied it");
  new RulesFile(mesh.authority).adopt(bytes);
  expect(sign().serial).toBe(2);
  warned.mockRestore();
});
