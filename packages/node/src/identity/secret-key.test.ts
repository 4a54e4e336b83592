import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { loadIdentity } from "./identity.js";
import { createSecretKeyFile, readSecretKey } from "./secret-key.js";

const root = mkdtempSync(join(tmpdir(), "meshwork-key-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));
const file = (name: string, content: string) => {
  const path = join(root, name);
  writeFileSync(path, content);
  return path;
};

test("a new key has mode 0600, belongs to the printed id and is never replaced", () => {
  const path = join(root, "new.key");
  const id = createSecretKeyFile(path);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  const identity = loadIdentity(join(root, "node"), path);
  expect(identity.id).toBe(id);
  identity.release();
  const before = readFileSync(path, "utf8");
  expect(() => createSecretKeyFile(path)).toThrow("the file exists");
  expect(readFileSync(path, "utf8")).toBe(before);
});

test("a flipped bit in a key file never gives the node a new name", () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const checked = "0123456789ABCdeF0123456789ABcDef0123456789aBCDeFfedCbA9876543210";
  const flipped = (text: string) => `${text.slice(0, -1)}${String.fromCharCode(text.charCodeAt(63) ^ 1)}`;
  expect(() => readSecretKey(file("checked.key", flipped(checked)))).toThrow("a bit of the key has flipped");
  // A key of an earlier version has no checksum, but the data directory knows the node's id.
  const [dir, plain] = [join(root, "flipped"), checked.toLowerCase()];
  const ids = [plain, flipped(plain), "ab".repeat(32)].map((text) => {
    const identity = loadIdentity(dir, file("plain.key", text));
    identity.release();
    return identity.id;
  });
  expect(ids[1]).toBe(ids[0]);
  const warnings = ["has flipped", "has a new name"].map((text) => expect.stringContaining(text));
  expect(warned.mock.calls.map(([text]) => text)).toEqual(warnings);
  warned.mockRestore();
});

test("a key can be hex or base64, with any space around it", () => {
  const key = Buffer.from("fb".repeat(32), "hex");
  const forms = [
    key.toString("hex"),
    key.toString("hex").toUpperCase(),
    key.toString("base64"),
    key.toString("base64url"),
  ];
  for (const form of forms) {
    for (const text of [form, `${form}\n`, ` ${form}\r\n`]) expect(readSecretKey(file("a.key", text))).toEqual(key);
  }
});

test.each(["", "\n", "ab".repeat(31), "ab".repeat(33), `${"ab".repeat(31)}zz`, "{}"])(
  "%j is no key, and the error does not repeat it",
  (text) => {
    const path = file("bad.key", text);
    expect(() => readSecretKey(path)).toThrow(expect.objectContaining({ code: "MESH_E_SECRET_KEY" }));
    if (text.length > 2) expect(() => readSecretKey(path)).not.toThrow(text);
  },
);

test("with a key file, the data directory keeps only the generation, and its own key stays", () => {
  const dir = join(root, "kept");
  const own = loadIdentity(dir);
  own.release();
  const stored = readFileSync(join(dir, "identity.json"), "utf8");
  const path = join(root, "mounted.key");
  const id = createSecretKeyFile(path);
  const generations = [1, 2, 3].map(() => {
    const identity = loadIdentity(dir, path);
    expect(identity.id).toBe(id);
    identity.release();
    return identity.generation;
  });
  expect(generations.map((generation) => generation - (generations[0] as number))).toEqual([0, 1, 2]);
  expect(readFileSync(join(dir, "identity.json"), "utf8")).toBe(stored);
  expect(readFileSync(join(dir, "generation.json"), "utf8")).not.toContain(readFileSync(path, "utf8").trim());
});

test("the generation grows even if the data directory is new at each start", () => {
  const path = join(root, "stateless.key");
  createSecretKeyFile(path);
  const first = loadIdentity(join(root, "pod-1"), path);
  first.release();
  vi.spyOn(Date, "now").mockReturnValue(Date.now() + 5_000);
  const identity = loadIdentity(join(root, "pod-2"), path);
  vi.restoreAllMocks();
  identity.release();
  expect(identity.generation).toBeGreaterThan(first.generation);
});
