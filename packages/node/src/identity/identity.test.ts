import {
  chmodSync,
  fsyncSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { replaceFileFunctions } from "@meshwork/log/testing";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { loadIdentity } from "./identity.js";
import { Verifier } from "./verifier.js";

afterAll(
  replaceFileFunctions((fs) => ({
    openSync: vi.fn(fs.openSync),
    rmSync: vi.fn(fs.rmSync),
    fsyncSync: vi.fn(fs.fsyncSync),
    renameSync: vi.fn(fs.renameSync),
  })),
);
afterEach(() => {
  vi.useRealTimers();
  vi.resetAllMocks();
  vi.restoreAllMocks();
});

const root = mkdtempSync(join(tmpdir(), "meshwork-identity-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));
const FILES = ["identity.json", "identity.json.copy"];
const temporary = () => mkdtempSync(join(root, "of-"));
const codeOf = (work: () => unknown): string => {
  try {
    work();
  } catch (error) {
    return (error as { code: string }).code;
  }
  return "no error";
};

test("a new identity is saved with mode 0600, and the next start has the same id and the next generation", () => {
  const dir = join(temporary(), "node");
  const first = loadIdentity(dir);
  expect(first).toMatchObject({ minted: true, generation: 1 });
  expect(first.id).toMatch(/^[0-9a-f]{64}$/);
  expect(statSync(join(dir, "identity.json")).mode & 0o777).toBe(0o600);
  expect(statSync(dir).mode & 0o777).toBe(0o700);
  first.release();
  const second = loadIdentity(dir);
  expect(second).toMatchObject({ minted: false, generation: 2, id: first.id });
  second.release();
  expect(readdirSync(dir)).toEqual([...FILES, "lock.spare"]);
});

test("a signature is valid only for the signer's id and the signed message", () => {
  const identity = loadIdentity(temporary());
  const other = loadIdentity(temporary());
  const message = new Uint8Array([1, 2, 3]);
  const signature = identity.sign(message);
  const verifier = new Verifier();
  expect(verifier.verify(identity.id, message, signature)).toBe(true);
  expect(verifier.verify(other.id, message, signature)).toBe(false);
  expect(verifier.verify(identity.id, new Uint8Array([1]), signature)).toBe(false);
  expect(verifier.verify("00".repeat(32), message, signature)).toBe(false);
});

test.each([
  ["not json", "it is not JSON"],
  ['{"version":2}', "version"],
  ['{"version":1,"secretKey":"abc","generation":1}', "secretKey"],
  [`{"version":1,"secretKey":"${"ab".repeat(32)}","generation":"x"}`, "generation"],
  ["", "empty"],
])("a damaged file (%s) causes an error that names it, and is never overwritten", (content, why) => {
  const dir = temporary();
  const path = join(dir, "identity.json");
  writeFileSync(path, content);
  expect(codeOf(() => loadIdentity(dir))).toBe("MESH_E_IDENTITY_CORRUPT");
  expect(() => loadIdentity(dir)).toThrow(why);
  expect(() => loadIdentity(dir)).toThrow(path);
  expect(readFileSync(path, "utf8")).toBe(content);
});

test("a node keeps its name if its file is damaged or missing, and says so if it gets a new one", () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const dir = temporary();
  const path = join(dir, "identity.json");
  const start = () => {
    const identity = loadIdentity(dir);
    identity.release();
    return identity.id;
  };
  const id = start();
  const changeKey = (_: string, digit: string) => `"secretKey":"${digit === "0" ? "1" : "0"}`;
  writeFileSync(path, readFileSync(path, "utf8").replace(/"secretKey":"(.)/, changeKey));
  expect(start()).toBe(id);
  rmSync(path);
  expect(start()).toBe(id);
  writeFileSync(join(dir, "sockets.json"), "");
  for (const name of FILES) rmSync(join(dir, name));
  expect(start()).not.toBe(id);
  const warnings = ["was damaged", "was missing", "has a new name"].map((text) => expect.stringContaining(text));
  expect(warned.mock.calls.map(([text]) => text)).toEqual(warnings);
});

test("a data directory that is a file or not writable causes MESH_E_DATA_DIR", () => {
  const file = join(temporary(), "file");
  writeFileSync(file, "");
  expect(codeOf(() => loadIdentity(file))).toBe("MESH_E_DATA_DIR");
  if (process.getuid?.() !== 0) {
    const dir = join(temporary(), "closed");
    mkdirSync(dir);
    chmodSync(dir, 0o500);
    expect(codeOf(() => loadIdentity(dir))).toBe("MESH_E_DATA_DIR");
  }
});

test("an identity cannot run twice, but the lock of a dead process is replaced", () => {
  const dir = temporary();
  const identity = loadIdentity(dir);
  expect(codeOf(() => loadIdentity(dir))).toBe("MESH_E_DUPLICATE_IDENTITY");
  identity.release();
  writeFileSync(join(dir, "lock"), "999999999\n");
  loadIdentity(dir).release();
});

const failing = (code: string) => () => {
  throw Object.assign(new Error(`${code}: it fails`), { code });
};

test.each([
  ["ENOSPC", fsyncSync],
  ["EROFS", openSync],
  ["EACCES", openSync],
])("a running node takes its next generation even if the disk answers %s, and writes it later", (code, call) => {
  vi.useFakeTimers();
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const dir = temporary();
  const generationOnDisk = () => JSON.parse(readFileSync(join(dir, "identity.json"), "utf8")).generation;
  const identity = loadIdentity(dir);
  vi.mocked(call).mockImplementation(failing(code));
  expect(identity.nextGeneration(7)).toBe(7);
  expect(identity.nextGeneration()).toBe(8);
  vi.advanceTimersByTime(600_000);
  expect(identity.generation).toBe(8);
  expect(generationOnDisk()).toBe(1);
  expect(readdirSync(dir)).toEqual([...FILES, "lock"]);
  expect(warned.mock.calls).toEqual([[expect.stringContaining(code), { code: "MESH_E_DATA_DIR" }]]);
  vi.mocked(call).mockReset();
  vi.advanceTimersByTime(60_000);
  expect(generationOnDisk()).toBe(8);
  identity.release();
  expect(vi.getTimerCount()).toBe(0);
});

/** Advances the clock until the node checks its identity files, and then waits until the assertions in `what` pass. */
const untilLooked = async (what: () => void) => {
  await vi.advanceTimersByTimeAsync(60_000);
  vi.useRealTimers();
  await vi.waitFor(what, 60_000);
};

test("if its directory is removed, a running node says so once, and writes its key again when the directory is back", async () => {
  vi.useFakeTimers();
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const dir = temporary();
  const identity = loadIdentity(dir);
  const content = readFileSync(join(dir, "identity.json"), "utf8");
  rmSync(dir, { recursive: true });
  await untilLooked(() => expect(warned).toHaveBeenCalledTimes(1));
  expect(warned.mock.calls).toEqual([[expect.stringContaining("ENOENT"), { code: "MESH_E_DATA_DIR" }]]);
  expect(() => identity.holdDirectory()).toThrow("ENOENT");
  mkdirSync(dir);
  identity.holdDirectory();
  expect(readFileSync(join(dir, "identity.json"), "utf8")).toBe(content);
  expect(codeOf(() => loadIdentity(dir))).toBe("MESH_E_DUPLICATE_IDENTITY");
  identity.release();
  expect(readdirSync(dir)).toEqual([...FILES, "lock.spare"]);
});

test("single files that disappear are written again", async () => {
  vi.useFakeTimers();
  vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const dir = temporary();
  const identity = loadIdentity(dir);
  rmSync(join(dir, "lock"));
  await untilLooked(() => expect(readdirSync(dir)).toEqual([...FILES, "lock"]));
  identity.release();
});

test("a running node never writes into a directory that another node has got", () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const dir = temporary();
  const moved = `${dir}-moved`;
  const identity = loadIdentity(dir);
  renameSync(dir, moved);
  const other = loadIdentity(dir);
  const content = readFileSync(join(dir, "identity.json"), "utf8");
  for (const isRunning of [true, false]) {
    identity.nextGeneration();
    expect(() => identity.holdDirectory()).toThrow(expect.objectContaining({ code: "MESH_E_DATA_DIR" }));
    expect(readFileSync(join(dir, "identity.json"), "utf8")).toBe(content);
    expect(readdirSync(dir)).toEqual([...FILES, isRunning ? "lock" : "lock.spare"]);
    if (isRunning) other.release();
  }
  expect(warned.mock.calls).toEqual([[expect.stringContaining("another node"), { code: "MESH_E_DATA_DIR" }]]);
  identity.release();
});

test("release retries a pending write once more, and succeeds even if the disk fails", () => {
  vi.useFakeTimers();
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const dir = temporary();
  const identity = loadIdentity(dir);
  vi.mocked(openSync).mockImplementationOnce(failing("ENOSPC"));
  identity.nextGeneration(7);
  identity.release();
  expect(vi.getTimerCount()).toBe(0);
  const next = loadIdentity(dir);
  expect(next.generation).toBe(8);
  vi.mocked(renameSync).mockImplementation(failing("EROFS"));
  vi.mocked(rmSync).mockImplementation(failing("EROFS"));
  next.release();
  expect(warned.mock.calls.at(-1)).toEqual([expect.stringContaining("EROFS"), { code: "MESH_E_DATA_DIR" }]);
});

test.each(["ERR_ACCESS_DENIED", "EINVAL"])("a node starts where fsync answers %s", (code) => {
  const dir = temporary();
  vi.mocked(fsyncSync).mockImplementation(failing(code));
  loadIdentity(dir).release();
  expect(loadIdentity(dir).generation).toBe(2);
});

test("a start on a full disk changes the generation in place", () => {
  const dir = temporary();
  loadIdentity(dir).release();
  vi.mocked(fsyncSync).mockImplementationOnce(failing("ENOSPC"));
  loadIdentity(dir).release();
  expect(loadIdentity(dir).generation).toBe(3);
});

test("a new node does not start if a full disk cannot store its key", () => {
  vi.mocked(fsyncSync).mockImplementationOnce(failing("ENOSPC"));
  expect(codeOf(() => loadIdentity(temporary()))).toBe("MESH_E_DATA_DIR");
});

test("a node does not start if a broken disk cannot store its generation", () => {
  const dir = temporary();
  loadIdentity(dir).release();
  vi.mocked(fsyncSync).mockImplementationOnce(failing("EIO"));
  expect(codeOf(() => loadIdentity(dir))).toBe("MESH_E_DATA_DIR");
  expect(readdirSync(dir)).toEqual([...FILES, "lock.spare"]);
});

test("a start removes the bounds of the logs only if a version without bounds has run since they were written", () => {
  const dir = temporary();
  loadIdentity(dir).release();
  mkdirSync(join(dir, "ends/shop"), { recursive: true });
  writeFileSync(join(dir, "ends/shop/sales.end"), "");
  loadIdentity(dir).release();
  expect(readdirSync(dir)).toContain("ends");
  const { checksum: _, ...earlier } = JSON.parse(readFileSync(join(dir, "identity.json"), "utf8"));
  writeFileSync(join(dir, "identity.json"), JSON.stringify(earlier));
  loadIdentity(dir).release();
  expect(readdirSync(dir)).not.toContain("ends");
});
