import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Authority, secretKeyFileId } from "@meshwork/node";
import { decodePass, parseTicket } from "@meshwork/protocol";
import { ownMark } from "@meshwork/telemetry/process";
import { afterEach, expect, test, vi } from "vitest";
import { mesh } from "../testing/command.js";

const directories: string[] = [];
afterEach(() => {
  for (const path of directories.splice(0)) rmSync(path, { recursive: true, force: true });
});

function directory(): string {
  const path = mkdtempSync(join(tmpdir(), "meshwork-authority-"));
  directories.push(path);
  return path;
}

/** Writes the data directory of a stopped node that belongs to the authority's mesh. */
function storedNode(cwd: string, name: string, authority: Authority, isIssuer: boolean): string {
  const dataDir = join(cwd, ".mesh", name);
  mkdirSync(dataDir, { recursive: true });
  const secretKey = name.length.toString(16).padStart(64, "a");
  writeFileSync(join(dataDir, "identity.json"), JSON.stringify({ version: 1, secretKey, generation: 1 }));
  const key = join(dataDir, "key");
  writeFileSync(key, secretKey);
  const [meshName = "", type = ""] = name.split(".");
  const write = (charter: Uint8Array) => {
    const stored = { root: authority.root, charter: Buffer.from(charter).toString("base64"), seeds: [] };
    const content = { version: 1, mesh: meshName, type, addresses: ["127.0.0.1:4711"], meshes: { [meshName]: stored } };
    writeFileSync(join(dataDir, "membership.json"), JSON.stringify(content));
  };
  write(authority.charter.bytes);
  if (isIssuer) write(authority.addIssuer(secretKeyFileId(key)).bytes);
  return dataDir;
}

/** Locks a node's data directory for this process, so that the node seems to be running. */
function run(dataDir: string): void {
  writeFileSync(join(dataDir, "lock"), JSON.stringify(ownMark()));
}

test.each(["authority", "invite", "admit", "revoke"])("mesh %s --help shows examples", async (command) => {
  const { exitCode, out } = await mesh([command, "--help"]);
  expect(exitCode).toBe(0);
  expect(out).toContain("  $ mesh ");
});

test("authority create writes a private file in mode ask, and never replaces it", async () => {
  const cwd = directory();
  const { exitCode, out, err } = await mesh(["authority", "create", "Mesh1"], { cwd });
  const file = join(cwd, "mesh1.authority");
  const { root, charter } = Authority.open(file);
  expect(exitCode).toBe(0);
  expect(out).toContain(root);
  expect(err).toContain("Back up mesh1.authority.");
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(charter.admission).toBe("ask");
  const before = readFileSync(file, "utf8");
  expect((await mesh(["authority", "create", "mesh1"], { cwd })).err).toContain("error MESH_E_AUTHORITY");
  expect(readFileSync(file, "utf8")).toBe(before);
});

test("authority create --closed --json", async () => {
  const cwd = directory();
  const { out } = await mesh(["authority", "create", "mesh1", "--closed", "--json"], { cwd });
  const { root } = Authority.open(join(cwd, "mesh1.authority"));
  expect(JSON.parse(out)).toEqual({
    mesh: "mesh1",
    file: join(cwd, "mesh1.authority"),
    publicKey: root,
    mode: "closed",
  });
});

test("without a reachable member, status shows the file's content and exits 3", async () => {
  const cwd = directory();
  Authority.create(join(cwd, "mesh1.authority"), "mesh1", "ask");
  const { exitCode, out } = await mesh(["authority", "status", "--json"], { cwd });
  expect(exitCode).toBe(3);
  expect(JSON.parse(out)).toMatchObject({
    mesh: "mesh1",
    mode: "ask",
    serial: 1,
    issuers: [],
    revoked: [],
    nodes: null,
  });
});

test("close asks first if it is not known who would have to leave", async () => {
  const cwd = directory();
  const file = join(cwd, "mesh1.authority");
  Authority.create(file, "mesh1", "ask");
  const refused = await mesh(["authority", "close"], { cwd });
  expect(refused.exitCode).toBe(2);
  expect(refused.err).toContain("--force");
  expect((await mesh(["authority", "close"], { cwd, confirm: async () => false })).exitCode).toBe(1);
  expect(Authority.open(file).charter.admission).toBe("ask");
  expect((await mesh(["authority", "close"], { cwd, confirm: async () => true })).exitCode).toBe(3);
  expect(Authority.open(file).charter).toMatchObject({ admission: "closed", serial: 2 });
  expect((await mesh(["authority", "open", "MESH1"], { cwd })).out).toContain("mode open");
});

test("revoke takes a full id, in any letter case, if no member can be reached", async () => {
  const cwd = directory();
  const file = join(cwd, "mesh1.authority");
  Authority.create(file, "mesh1", "closed");
  const byName = await mesh(["revoke", "mesh1.broker.239dc9"], { cwd });
  expect([byName.exitCode, byName.err]).toEqual([3, expect.stringContaining("full node id")]);
  const { exitCode, out } = await mesh(["revoke", "AB".repeat(32), "--yes", "--json"], { cwd });
  expect(exitCode).toBe(3);
  expect(JSON.parse(out)).toMatchObject({ id: "ab".repeat(32), delivered: false, serial: 2 });
  expect(Authority.open(file).charter.revoked).toEqual(["ab".repeat(16)]);
  const admitted = await mesh(["admit", "ab".repeat(32), "--type", "broker"], { cwd });
  expect(admitted.err).toContain("MESH_E_PASS_REVOKED");
});

test.each<[string, (cwd: string, dataDir: string) => Parameters<typeof mesh>[1]]>([
  ["beside the data directory", (cwd) => ({ cwd })],
  ["elsewhere, with MESH_DATA_DIR", (_, dataDir) => ({ cwd: directory(), env: { MESH_DATA_DIR: dataDir } })],
])("%s, commands find the file that `mesh up --closed` keeps there", async (_, placeOf) => {
  const cwd = directory();
  const dataDir = join(cwd, ".mesh");
  mkdirSync(dataDir);
  const file = join(dataDir, "mesh1.authority");
  Authority.create(file, "mesh1", "closed");
  const place = placeOf(cwd, dataDir);
  const id = "ab".repeat(32);
  expect((await mesh(["revoke", id, "--yes"], place)).out).toContain("is revoked in mesh1");
  expect(Authority.open(file).charter.revoked).toEqual([id.slice(0, 32)]);
  expect((await mesh(["authority", "status", "mesh1"], place)).out).toContain(id.slice(0, 32));
  run(storedNode(cwd, "mesh1.broker", Authority.open(file), false));
  const admitted = await mesh(["admit", "cd".repeat(32), "--type", "broker"], place);
  expect(parseTicket(admitted.out).seeds).toMatchObject([{ address: "127.0.0.1:4711" }]);
  expect((await mesh(["invite"], place)).err).toContain(`--authority ${file}`);
});

test("without the file, the error names the places that were searched and the option", async () => {
  const [cwd, dataDir] = [directory(), directory()];
  const { exitCode, err } = await mesh(["revoke", "mesh1.broker.239dc9"], { cwd, env: { MESH_DATA_DIR: dataDir } });
  expect(exitCode).toBe(1);
  for (const text of ["mesh1.authority", cwd, dataDir, join(cwd, ".mesh"), "MESH_AUTHORITY", "--authority FILE"])
    expect(err).toContain(text);
});

test("admit prints a ticket with a pass for this id", async () => {
  const cwd = directory();
  const { root } = Authority.create(join(cwd, "mesh1.authority"), "mesh1", "closed");
  const seed = `${"cd".repeat(32)}@192.0.2.7:4711`;
  const args = ["admit", "AB".repeat(32), "--mesh", "mesh1", "--type", "broker", "--seed", seed];
  const { exitCode, out } = await mesh(args, { cwd });
  expect(exitCode).toBe(0);
  const ticket = parseTicket(out);
  expect(ticket).toMatchObject({ mesh: "mesh1", root, role: "member", type: "broker", grant: { kind: "pass" } });
  expect(ticket.seeds).toEqual([{ id: "cd".repeat(32), address: "192.0.2.7:4711" }]);
  expect((await mesh(["admit", "broker", "--type", "broker"], { cwd })).exitCode).toBe(2);
});

test.each([
  ["till", [], false],
  ["till", ["--operator"], true],
  ["console", [], true],
  ["console", ["--no-operator"], false],
])("admit --type %s %j signs whether the node is an operator", async (type, flags, isOperator) => {
  const cwd = directory();
  Authority.create(join(cwd, "mesh1.authority"), "mesh1", "closed");
  const { grant } = parseTicket((await mesh(["admit", "ab".repeat(32), "--type", type, ...flags], { cwd })).out);
  expect(grant.kind === "pass" && decodePass(grant.pass)).toMatchObject({ isOperator });
});

test("invite prints only the ticket on standard output, and writes the invitation to the issuer's directory", async () => {
  const cwd = directory();
  const authority = Authority.create(join(cwd, "mesh1.authority"), "mesh1", "closed");
  const dataDir = storedNode(cwd, "mesh1.gateway", authority, true);
  run(dataDir);
  // If the output goes to a file, the file is made private before the ticket is written.
  const keepPrivate = vi.fn();
  const { exitCode, out, err } = await mesh(["invite", "--type", "broker", "--for", "7d"], { cwd, keepPrivate });
  expect(keepPrivate).toHaveBeenCalledOnce();
  expect([exitCode, out]).toEqual([0, expect.stringMatching(/^mesh1:[a-z2-7]+\n$/)]);
  expect(err).toContain("one node of type broker");
  expect(parseTicket(out)).toMatchObject({ type: "broker", seeds: [{ address: "127.0.0.1:4711" }] });
  expect(existsSync(join(dataDir, "invitations"))).toBe(true);
  const { expiresAt, uses } = JSON.parse((await mesh(["invite", "--uses", "20", "--json"], { cwd })).out);
  expect(uses).toBe(20);
  expect(Date.parse(expiresAt) - Date.now()).toBeLessThanOrEqual(86_400_000);
  expect((await mesh(["invite", "--for", "soon"], { cwd })).exitCode).toBe(2);
});

test("invite says what to do if no node here can invite others", async () => {
  const cwd = directory();
  expect((await mesh(["invite", "--mesh", "mesh1"], { cwd })).err).toContain("mesh authority create mesh1");
  const authority = Authority.create(join(cwd, "mesh1.authority"), "mesh1", "closed");
  expect((await mesh(["invite"], { cwd })).err).toContain("mesh node --mesh mesh1 --type TYPE");
  storedNode(cwd, "mesh1.gateway", authority, true);
  expect((await mesh(["invite"], { cwd })).err).toContain("it is not running");
  const elsewhere = directory();
  run(storedNode(elsewhere, "mesh1.broker", authority, false));
  expect((await mesh(["invite"], { cwd: elsewhere })).err).toContain("it cannot invite others");
});

test("mesh node without options lists the stopped nodes if there are several", async () => {
  const cwd = directory();
  const authority = Authority.create(join(cwd, "mesh1.authority"), "mesh1", "closed");
  storedNode(cwd, "mesh1.gateway", authority, false);
  storedNode(cwd, "mesh1.broker", authority, false);
  const { exitCode, err } = await mesh(["node"], { cwd });
  expect(exitCode).toBe(2);
  expect(err).toContain("mesh node --data-dir .mesh/mesh1.broker ");
  expect(err).toContain("mesh node --data-dir .mesh/mesh1.gateway ");
});

test("a damaged ticket is refused before anything is written", async () => {
  const cwd = directory();
  const { exitCode, err } = await mesh(["node", "--ticket", "mesh1:abc"], { cwd });
  expect([exitCode, err]).toEqual([1, expect.stringContaining("error MESH_E_TICKET")]);
  expect(existsSync(join(cwd, ".mesh"))).toBe(false);
});
