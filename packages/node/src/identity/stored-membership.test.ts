import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { idOf } from "@meshwork/protocol/testing";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MEMBERSHIP_FILE, readMembership, type StoredMembership, writeMembership } from "./stored-membership.js";

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "meshwork-membership-"));
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

const STORED: StoredMembership = {
  mesh: "mesh1",
  type: "broker",
  addresses: ["127.0.0.1:4433"],
  meshes: new Map([
    [
      "mesh1",
      {
        root: idOf(1),
        pass: Uint8Array.of(1, 2),
        invitation: "ab".repeat(16),
        charter: Uint8Array.of(3),
        seeds: [`${idOf(2)}@127.0.0.1:4433`],
        links: [],
      },
    ],
    ["mesh2", { root: idOf(2), pass: undefined, invitation: undefined, charter: undefined, seeds: [], links: [] }],
  ]),
};

test("what a node stores is what its next start reads, and nobody else may read it", () => {
  expect(readMembership(dataDir)).toBeUndefined();
  writeMembership(dataDir, STORED);
  expect(readMembership(dataDir)).toEqual(STORED);
  expect(statSync(join(dataDir, MEMBERSHIP_FILE)).mode & 0o777).toBe(0o600);
});

test.each<[string, (json: Record<string, unknown>) => unknown, string]>([
  ["of a later version", (json) => ({ ...json, version: 2 }), "its format is 2"],
  ["without a mesh", (json) => ({ ...json, mesh: "" }), "mesh is not the name of a mesh"],
  ["without a type", (json) => ({ ...json, type: 7 }), "type is not a node type"],
  ["without meshes", (json) => ({ ...json, meshes: null }), "meshes is not an object"],
  ["with an empty mesh", (json) => ({ ...json, meshes: { mesh1: null } }), "mesh1 is not an object"],
  ["with a damaged key", (json) => ({ ...json, meshes: { mesh1: { root: "12" } } }), "root is not 64 hex digits"],
  ["with wrong addresses", (json) => ({ ...json, addresses: [7] }), "addresses is not a list of texts"],
  ["that is empty", () => null, "it is not an object"],
])("a file %s is an error that names the cause, because a node must not ignore it", (_, damage, why) => {
  writeMembership(dataDir, STORED);
  const path = join(dataDir, MEMBERSHIP_FILE);
  rmSync(`${path}.copy`);
  writeFileSync(path, JSON.stringify(damage({ ...JSON.parse(readFileSync(path, "utf8")), checksum: undefined })));
  const message = expect.stringContaining(why);
  expect(() => readMembership(dataDir)).toThrow(expect.objectContaining({ code: "MESH_E_AUTHORITY", message }));
});

test("an empty file is reported as empty", () => {
  writeFileSync(join(dataDir, MEMBERSHIP_FILE), "");
  expect(() => readMembership(dataDir)).toThrow(/: the file is empty$/);
});
