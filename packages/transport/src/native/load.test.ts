import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, expect, onTestFinished, test, vi } from "vitest";
import { isWholeElf } from "./elf.js";
import { INTERFACE_VERSION } from "./interface.js";
import { libcOf } from "./libc.js";
import { firstUsable, loadLibrary } from "./load.js";

const folder = mkdtempSync(join(tmpdir(), "native-"));
const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);

afterEach(() => {
  stderr.mockClear();
});
afterAll(() => {
  stderr.mockRestore();
  rmSync(folder, { recursive: true });
});

test("a library that is not installed is no failure", () => {
  expect(firstUsable([join(folder, "missing.node"), "meshwork-iroh-none"], loadLibrary)).toEqual({
    failure: undefined,
  });
  expect(stderr).not.toHaveBeenCalled();
});

test("a file that is no library causes one line, and the next one is used", () => {
  const broken = join(folder, "broken.node");
  writeFileSync(broken, "no library");
  const good = { INTERFACE_VERSION, Native: class {} };
  const found = firstUsable([broken, "good"], (name) => (name === "good" ? good : loadLibrary(name)));
  expect(found).toEqual({ module: good });
  expect(stderr).toHaveBeenCalledTimes(1);
  expect(stderr.mock.calls[0]?.[0]).toMatch(/^meshwork: cannot use the native library .*broken\.node: .+\n$/);
});

test.skipIf(process.platform !== "linux")(
  "a library whose end is missing is not loaded, because that would kill the process",
  () => {
    const start = Buffer.alloc(64);
    start.write("\x7fELF", "latin1");
    start.writeBigUInt64LE(1_000n, 0x28);
    const cut = join(folder, "cut.node");
    writeFileSync(cut, start);
    expect(firstUsable([cut], loadLibrary)).toEqual({ failure: `${cut}: the file is incomplete` });
  },
);

test("another library and another version are refused", () => {
  const versions = [{}, { INTERFACE_VERSION: INTERFACE_VERSION + 1, Native: class {} }];
  const reasons = versions.map((module) => firstUsable(["x"], () => module));
  expect(reasons).toEqual([
    { failure: "x: it is another library" },
    { failure: "x: it was built for another version of meshwork" },
  ]);
});

test.each([
  ["/lib/ld-musl-x86_64.so.1", "musl"],
  ["/lib64/ld-linux-x86-64.so.2", "gnu"],
])("an executable whose interpreter %s stands late in the file needs %s", (interpreter, libc) => {
  const elf = Buffer.alloc(10_000);
  elf.writeBigUInt64LE(64n, 32);
  elf.writeUInt16LE(56, 54);
  elf.writeUInt16LE(2, 56);
  elf.writeUInt32LE(6, 64);
  elf.writeUInt32LE(3, 120);
  elf.writeBigUInt64LE(9_000n, 128);
  elf.writeBigUInt64LE(BigInt(interpreter.length), 152);
  elf.write(interpreter, 9_000);
  const path = join(folder, "node");
  writeFileSync(path, elf);
  expect(libcOf(path)).toBe(libc);
});

test("a 32-bit file names its C library, and is whole only with its last byte", () => {
  const interpreter = "/lib/ld-musl-armhf.so.1";
  const elf = Buffer.alloc(280);
  elf.write("\x7fELF\x01", "latin1");
  const header = { 28: 52, 32: 200, 40: 52, 42: 32, 44: 2, 46: 40, 48: 2 };
  const secondProgramHeader = { 84: 3, 88: 150, 100: interpreter.length };
  for (const [at, value] of Object.entries({ ...header, ...secondProgramHeader })) elf.writeUInt16LE(value, Number(at));
  elf.write(interpreter, 150);
  const path = join(folder, "arm");
  for (let length = 0; length <= elf.length; length++) {
    writeFileSync(path, elf.subarray(0, length));
    expect(isWholeElf(path), `${length} bytes`).toBe(length === elf.length);
  }
  expect(libcOf(path)).toBe("musl");
});

test.each([
  ["/lib/ld-musl-x86_64.so.1", "musl"],
  ["/lib64/ld-linux-x86-64.so.2", "gnu"],
])("if the executable names no C library, a process that has loaded %s needs %s", (loaded, libc) => {
  const report = vi.spyOn(process.report, "getReport").mockReturnValue({ sharedObjects: ["/opt/musl/node", loaded] });
  onTestFinished(() => report.mockRestore());
  const withoutInterpreter = join(folder, "ld.so");
  writeFileSync(withoutInterpreter, Buffer.alloc(64));
  expect([libcOf(join(folder, "unreadable")), libcOf(withoutInterpreter)]).toEqual([libc, libc]);
});
