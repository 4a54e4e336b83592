import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { idOf } from "@meshwork/protocol/testing";
import { afterEach, beforeEach, expect, test } from "vitest";
import { admittedWith, createInvitation, type InvitationTerms, useInvitation } from "./invitations.js";

const HOUR_MS = 3_600_000;
const NOW_MS = 1_790_000_000_000;
let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "meshwork-invitations-"));
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

const files = () => readdirSync(join(dataDir, "invitations")).filter((name) => !name.endsWith(".copy"));
const invite = (terms: Partial<InvitationTerms> = {}, nowMs = NOW_MS) =>
  createInvitation(dataDir, { mesh: "mesh1", role: "member", uses: 1, expiresAtMs: nowMs + HOUR_MS, ...terms }, nowMs);

/** Tries to use the invitation, and returns "ok" or the reason for the refusal. */
function use(secret: Uint8Array, guest: number, { type = "broker", mesh = "mesh1", atMs = NOW_MS } = {}): string {
  const used = useInvitation(dataDir, secret, { id: idOf(guest), mesh, type, name: `${mesh}.${type}.${guest}` }, atMs);
  return used.ok ? "ok" : used.why;
}

test("each use counts once, and the same node can ask again, even after the expiry", () => {
  const secret = invite({ uses: 2 });
  expect([1, 1, 2, 1].map((guest) => use(secret, guest))).toEqual(["ok", "ok", "ok", "ok"]);
  expect(use(secret, 3)).toBe("it was already used, by mesh1.broker.2");
  expect(use(secret, 1, { atMs: NOW_MS + 2 * HOUR_MS })).toBe("ok");
});

test("an invitation expires by the issuer's clock, and says so for a day", () => {
  const secret = invite();
  const after = (ms: number) => use(secret, 1, { atMs: NOW_MS + HOUR_MS + ms });
  expect([after(0), after(20 * 60_000), after(5 * HOUR_MS)]).toEqual([
    "it expired less than a minute ago",
    "it expired 20 min ago",
    "it expired 5 h ago",
  ]);
  expect(use(secret, 1, { atMs: NOW_MS + HOUR_MS - 1 })).toBe("ok");
  invite({}, NOW_MS + 24 * HOUR_MS);
  expect(files()).toHaveLength(2);
  invite({}, NOW_MS + 26 * HOUR_MS);
  expect(files()).toHaveLength(2);
  expect(after(26 * HOUR_MS)).toContain("does not know this ticket");
});

test("another type, another mesh and an unknown secret are refused, and count no use", () => {
  const secret = invite({ type: "gateway" });
  expect(use(secret, 1)).toBe("it is for a node of type gateway, and this one is a broker");
  expect(use(secret, 1, { type: "gateway", mesh: "mesh2" })).toContain("does not know this ticket");
  expect(use(new Uint8Array(16), 1)).toContain("does not know this ticket");
  expect(use(secret, 2, { type: "gateway" })).toBe("ok");
});

test("the files are private, and contain no secret", () => {
  const secret = Buffer.from(invite());
  const [file] = files() as [string];
  const path = join(dataDir, "invitations", file);
  expect([statSync(path).mode & 0o777, statSync(join(dataDir, "invitations")).mode & 0o777]).toEqual([0o600, 0o700]);
  for (const text of [file, readFileSync(path, "utf8")])
    for (const form of ["hex", "base64"] as const) expect(text).not.toContain(secret.toString(form).slice(0, 12));
});

test("an issuer has at most 1,000 open invitations", () => {
  invite();
  const directory = join(dataDir, "invitations");
  const content = readFileSync(join(directory, files()[0] as string));
  for (let i = 1; i < 1_000; i++) writeFileSync(join(directory, `${i}.json`), content);
  expect(() => invite()).toThrow(expect.objectContaining({ code: "MESH_E_OVERLOADED" }));
  expect(() => invite({}, NOW_MS + 26 * HOUR_MS)).not.toThrow();
  expect(files()).toHaveLength(1);
});

test("one damaged file does not stop the others", () => {
  const secret = invite();
  writeFileSync(join(dataDir, "invitations", "damaged.json"), "{");
  expect(use(secret, 1)).toBe("ok");
  expect(use(invite(), 2)).toBe("ok");
});

test("the issuer knows which nodes used the same ticket", () => {
  const [shared, other] = [invite({ uses: 3 }), invite({ uses: 2 })];
  for (const guest of [1, 2, 3]) use(shared, guest);
  for (const guest of [3, 4]) use(other, guest);
  const namesBeside = (guest: number) => admittedWith(dataDir, idOf(guest)).map(({ name }) => name);
  expect(namesBeside(1)).toEqual(["mesh1.broker.2", "mesh1.broker.3"]);
  expect(namesBeside(3).sort()).toEqual(["mesh1.broker.1", "mesh1.broker.2", "mesh1.broker.4"]);
  expect(namesBeside(5)).toEqual([]);
  expect(admittedWith(join(dataDir, "none"), idOf(1))).toEqual([]);
});
