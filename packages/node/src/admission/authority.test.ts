import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Admission, type Charter, MAX_ISSUERS, MAX_REVOKED } from "@meshwork/protocol";
import { idOf } from "@meshwork/protocol/testing";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Verifier } from "../identity/verifier.js";
import { Authority } from "./authority.js";

let directory: string;
let path: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "meshwork-authority-"));
  path = join(directory, "mesh1.authority");
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const id = (number: number) => idOf(number).split("").reverse().join("");
const problem = (message: string, code = "MESH_E_AUTHORITY") =>
  expect.objectContaining({ code, message: expect.stringContaining(message) });
const change = (content: (json: Record<string, unknown>) => object) =>
  writeFileSync(path, JSON.stringify(content({ ...JSON.parse(readFileSync(path, "utf8")), checksum: undefined })));

test("the file keeps the key and the newest charter, and only its owner may read it", () => {
  const authority = Authority.create(path, "mesh1", "ask");
  expect([statSync(path).mode & 0o777, authority.mesh, authority.charter.serial]).toEqual([0o600, "mesh1", 1]);
  const closed = authority.change({ admission: "closed" });
  const again = Authority.open(path);
  expect(again.charter).toEqual(closed);
  expect([again.root, again.charter.serial]).toEqual([authority.root, 2]);
});

test("its charters and passes are valid for a node that follows it", () => {
  const authority = Authority.create(path, "mesh1", "closed");
  const verifier = new Verifier();
  const admission = new Admission({
    mesh: "mesh1",
    root: authority.root,
    verify: (...signed) => verifier.verify(...signed),
  });
  expect(admission.offer(authority.charter.bytes)).toBe("applied");
  const credential = authority.issuePass(id(1), "member", ["broker"]);
  const standing = (holder: string) => admission.standingOf({ id: holder, role: "member", type: "broker", credential });
  expect([standing(id(1)).admitted, standing(id(2)).admitted]).toEqual([true, false]);
});

test("an authority is never replaced", () => {
  const { root } = Authority.create(path, "mesh1", "closed");
  expect(() => Authority.create(path, "mesh1", "closed")).toThrow(problem("never replaced"));
  expect(Authority.open(path).root).toBe(root);
  expect(() => Authority.create(join(directory, "x"), "No Mesh", "closed")).toThrow(
    problem("No Mesh", "MESH_E_BAD_MESH"),
  );
  expect(() => Authority.create(join(directory, "missing", "x"), "mesh1", "closed")).toThrow(problem("ENOENT"));
});

test.each<[string, (json: Record<string, unknown>) => object, string]>([
  ["of a later version", (json) => ({ ...json, version: 2 }), "its format is 2"],
  ["without its key", ({ secretKey: _, ...json }) => json, "secretKey is not 64 hex digits"],
  ["with the key of another", (json) => ({ ...json, secretKey: "11".repeat(32) }), "of another authority"],
  ["with a damaged charter", (json) => ({ ...json, charter: "AwA=" }), "mesh1.authority: "],
  ["that is a list", () => [], "its format is undefined"],
])("a file %s is an error that names the cause", (_, damage, why) => {
  Authority.create(path, "mesh1", "closed");
  change(damage);
  expect(() => Authority.open(path)).toThrow(problem(why));
});

test("a missing file and one that is no JSON are errors", () => {
  expect(() => Authority.open(path)).toThrow(problem("does not exist"));
  writeFileSync(path, "{");
  expect(() => Authority.open(path)).toThrow(problem("it is not JSON"));
});

test("a revoked node is no issuer any more, and cannot become one again", () => {
  const authority = Authority.create(path, "mesh1", "closed");
  authority.addIssuer(id(1));
  expect(authority.addIssuer(id(1)).serial).toBe(2);
  const { serial, issuers, revoked } = authority.revoke(id(1));
  expect([serial, issuers, revoked]).toEqual([3, [], [id(1).slice(0, 32)]]);
  expect(authority.revoke(id(1)).serial).toBe(3);
  expect(() => authority.addIssuer(id(1))).toThrow(problem("cannot issue", "MESH_E_PASS_REVOKED"));
});

test("a full charter is an error, and the authority keeps the last one", () => {
  const name = "m".repeat(63);
  const authority = Authority.create(path, name, "closed");
  for (let i = 0; i < MAX_ISSUERS; i++) authority.addIssuer(id(i));
  expect(() => authority.addIssuer(id(99))).toThrow(problem("8 issuers already"));
  const revoked = Array.from({ length: MAX_REVOKED - 1 }, (_, i) => id(1_000 + i).slice(0, 32));
  const last = authority.change({ revoked });
  expect(() => authority.change({ revoked: [...revoked, id(5_000).slice(0, 32)] })).toThrow(problem("is full"));
  expect([authority.charter, Authority.open(path).charter]).toEqual([last, last]);
  expect(authority.change({ issuers: [] }).serial).toBe(last.serial + 1);
  authority.revoke(id(5_000));
  expect(authority.revoke(id(5_001)).revoked).toHaveLength(MAX_REVOKED);
  expect(Authority.open(path).isRevoked(id(5_001))).toBe(true);
});

test("two copies of the file: one adopts the newer charter of the other, and nothing else", () => {
  const authority = Authority.create(path, "mesh1", "closed");
  const copy = Authority.open(path);
  const newer = authority.change({ admission: "ask" });
  copy.adopt(newer.bytes);
  expect(copy.charter).toEqual(newer);
  const stranger = Authority.create(join(directory, "other"), "mesh1", "open" satisfies Charter["admission"]);
  for (let i = 0; i < 5; i++) stranger.change({});
  const forged = authority.change({ admission: "open" }).bytes;
  copy.adopt(stranger.charter.bytes);
  copy.adopt(forged.with(forged.length - 1, forged.at(-1)! ^ 1));
  expect(copy.charter).toEqual(newer);
});
