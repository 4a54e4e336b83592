import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Authority, createSecretKeyFile } from "@meshwork/node";
import type { Ticket } from "@meshwork/protocol";
import { ownMark } from "@meshwork/telemetry/process";
import { afterEach, beforeEach, expect, test } from "vitest";
import { directoryForTicket, freeDirectory } from "./node-directory.js";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "meshwork-directory-"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const kind = () => ({ root, mesh: "mesh1", type: "broker" });
const invitation = (secret: number): Ticket => ({
  mesh: "mesh1",
  root: "ab".repeat(32),
  role: "member",
  seeds: [],
  grant: { kind: "invitation", secret: new Uint8Array(16).fill(secret) },
});
/** Simulates a started node by writing its pass and its lock file. */
function start(dataDir: string): () => void {
  const meshes = { mesh1: { root: "ab".repeat(32), pass: "AA==", seeds: [] } };
  const membership = { version: 1, mesh: "mesh1", type: "broker", addresses: [], meshes };
  writeFileSync(join(dataDir, "membership.json"), JSON.stringify(membership));
  writeFileSync(join(dataDir, "lock"), JSON.stringify(ownMark()));
  return () => rmSync(join(dataDir, "lock"));
}

test("each ticket finds its own directory again, whatever the order of the starts", () => {
  const first = directoryForTicket(kind(), invitation(1), undefined);
  const stopFirst = start(first);
  const second = directoryForTicket(kind(), invitation(2), undefined);
  const stopSecond = start(second);
  expect([first, second]).toEqual([join(root, "mesh1.broker"), join(root, "mesh1.broker-2")]);
  stopFirst();
  stopSecond();
  expect(directoryForTicket(kind(), invitation(2), undefined)).toBe(second);
  expect(directoryForTicket(kind(), invitation(1), undefined)).toBe(first);
  expect(directoryForTicket(kind(), invitation(3), undefined)).toBe(join(root, "mesh1.broker-3"));
  expect(freeDirectory(kind())).toBe(first);
});

test("a ticket whose answer was lost is used again under the same id", () => {
  const before = directoryForTicket(kind(), invitation(1), undefined);
  expect(directoryForTicket(kind(), invitation(1), undefined)).toBe(before);
});

test("a ticket from mesh admit needs the key that it is for", () => {
  const authority = Authority.create(join(root, "mesh1.authority"), "mesh1", "closed");
  const [own, other] = [join(root, "own.key"), join(root, "other.key")];
  const pass = authority.issuePass(createSecretKeyFile(own), "member", ["broker"]);
  createSecretKeyFile(other);
  const ticket: Ticket = { ...invitation(1), root: authority.root, grant: { kind: "pass", pass } };
  expect(directoryForTicket(kind(), ticket, own)).toBe(join(root, "mesh1.broker"));
  expect(() => directoryForTicket(kind(), ticket, other)).toThrow("admits one node id");
  expect(() => directoryForTicket(kind(), ticket, undefined)).toThrow("admits one node id");
});
