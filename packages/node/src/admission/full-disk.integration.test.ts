/**
 * Tests nodes whose disk is full while they save a charter or record the use of a ticket. The nodes run on an
 * in-process network.
 */
import { openSync } from "node:fs";
import { join } from "node:path";
import { replaceFileFunctions } from "@meshwork/log/testing";
import { decodeCharter } from "@meshwork/protocol";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { readMembership } from "../identity/stored-membership.js";
import { ClosedMesh, listEachOther, lists } from "./testing/closed-mesh.js";

afterAll(replaceFileFunctions((fs) => ({ openSync: vi.fn(fs.openSync) })));
const mesh = new ClosedMesh();
afterEach(() => vi.restoreAllMocks());
afterAll(() => mesh.close());

/**
 * Makes every write to a file in this directory fail as if the disk were full. Returns a function that lets writes
 * succeed again.
 */
function fillDisk(directory: string): () => void {
  const write = vi.mocked(openSync).getMockImplementation() as typeof openSync;
  vi.mocked(openSync).mockImplementation((path, ...rest) => {
    if (!String(path).startsWith(directory) || rest[0] === "r") return write(path, ...rest);
    throw Object.assign(new Error("ENOSPC: no space left on device"), { code: "ENOSPC" });
  });
  return () => vi.mocked(openSync).mockImplementation(write);
}

test("a charter applies at once, and is saved when there is room again", async () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const dataDir = join(mesh.nodes.directory, "member");
  const issuer = await mesh.issuer();
  const member = await mesh.join(issuer.admission.invite(), { dataDir });
  const removed = await mesh.join(issuer.admission.invite(), { onRefused: () => {} });
  await listEachOther([issuer, member, removed]);
  const storedSerial = () => decodeCharter(readMembership(dataDir)!.meshes.get("m")!.charter!).serial;
  const before = storedSerial();

  const freeDisk = fillDisk(dataDir);
  mesh.revoke(issuer, removed.id);
  await expect.poll(() => lists(member, removed.id)).toBe(false);
  expect(warned.mock.calls).toEqual([[expect.stringContaining("ENOSPC"), { code: "MESH_E_DATA_DIR" }]]);
  expect(storedSerial()).toBe(before);
  freeDisk();
  await member.close();
  expect(storedSerial()).toBe(before + 1);
});

test("an invitation whose use cannot be recorded admits nobody, and works later", async () => {
  const dataDir = join(mesh.nodes.directory, "second");
  const issuer = await mesh.issuer({ dataDir });
  await expect.poll(() => issuer.admission.canInvite()).toBe(true);
  const ticket = issuer.admission.invite();
  const freeDisk = fillDisk(dataDir);
  await expect(mesh.join(ticket)).rejects.toMatchObject({
    code: "MESH_E_TICKET",
    message: expect.stringContaining("could not record it"),
  });
  freeDisk();
  await listEachOther([issuer, await mesh.join(ticket)]);
});
