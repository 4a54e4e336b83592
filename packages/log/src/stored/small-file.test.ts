/** Tests what follows damage, on a folder in memory. */
import { expect, test } from "vitest";
import type { Folder } from "../disk/folder.js";
import { decodeChecked, withChecksum } from "./checksum.js";
import type { StoredKind } from "./kinds.js";
import { DamagedFile, SmallFile } from "./small-file.js";

const CONTENT = { version: 1, name: "tëa", sizes: [12, 1e21], inner: { isOn: true } };
const EIO = Symbol("EIO");

function stored(kind: StoredKind, content: object = CONTENT) {
  const texts = new Map<string, string | typeof EIO>();
  const disk = { failure: undefined as string | undefined, writes: 0 };
  const fail = (code: string): never => {
    throw Object.assign(new Error(code), { code });
  };
  const change = () => (disk.failure === undefined ? disk.writes++ : fail(disk.failure));
  const folder: Partial<Folder> = {
    path: "data",
    readTextSync: (name) => {
      const text = texts.get(name) ?? fail("ENOENT");
      return text === EIO ? fail("EIO") : text;
    },
    replaceTextSync: (name, text) => void [change(), texts.set(name, text)],
    renameTextSync: (name, to) => void [change(), texts.set(to, texts.get(name) ?? fail("ENOENT")).delete(name)],
  };
  const warnings: string[] = [];
  const file = new SmallFile(folder as Folder, kind, "file", ({ message }) => warnings.push(message));
  file.write(content);
  return { file, texts, disk, warnings, read: () => file.read((each) => each) };
}

test.each([[CONTENT], [["a", ["b", "c"]]], [[]]])(
  "no flipped bit, cut or zero in %j yields other content",
  (content) => {
    const bytes = Buffer.from(withChecksum(content));
    const accepted: string[] = [];
    for (let at = 0; at < bytes.length - 1; at++) {
      const flips = [1, 2, 4, 8, 16, 32, 64, 128].map((bit) => Buffer.from(bytes).fill(bytes[at]! ^ bit, at, at + 1));
      for (const damaged of [...flips, bytes.subarray(0, at), Buffer.from(bytes).fill(0, at)]) {
        try {
          const decoded = decodeChecked(damaged.toString());
          // The letter of an exponent may have either case.
          if (!decoded.hasChecksum || JSON.stringify(decoded.content) !== JSON.stringify(content))
            accepted.push(damaged.toString());
        } catch {
          // The damage was found.
        }
      }
    }
    expect(accepted).toEqual([]);
  },
);

test("an editor may change the layout, and an earlier version finds its fields", () => {
  const json = JSON.parse(withChecksum(CONTENT));
  expect(json).toMatchObject(CONTENT);
  const edited = JSON.stringify(Object.fromEntries(Object.entries(json).reverse()), null, 2).replaceAll("\n", "\r\n");
  expect(decodeChecked(edited)).toEqual({ content: CONTENT, hasChecksum: true });
});

const HARMS = [
  ["a changed value", (text: string) => text.replace("12", "13")],
  ["a cut", (text: string) => text.slice(0, 9)],
  ["no content", () => ""],
  ["a read error", () => EIO],
] as const;

test.each(HARMS)("after %s, the kind of a file decides what follows", (_, harm) => {
  const harmed = (kind: StoredKind, ...names: string[]) => {
    const each = stored(kind);
    for (const name of names) each.texts.set(name, harm(each.texts.get(name) as string) as string);
    return each;
  };
  expect(harmed("sockets", "file").read()).toBeUndefined();
  expect(harmed("authority", "file").read).toThrow(DamagedFile);
  expect(harmed("identity", "file", "file.copy").read).toThrow("data/file: ");
  for (const name of ["file", "file.copy"]) {
    const { read, warnings, texts } = harmed("clients", name);
    expect([read(), read(), warnings.length]).toEqual([CONTENT, CONTENT, 1]);
    expect(texts.get("file")).toBe(texts.get("file.copy"));
  }
  const { file, read, warnings, texts } = harmed("rules", "file", "file.copy");
  expect([read(), read(), file.isLost, warnings.length]).toEqual([undefined, undefined, true, 1]);
  expect([...texts.keys()]).toEqual(["file.damaged"]);
  file.write(CONTENT);
  expect([read(), file.isLost]).toEqual([CONTENT, false]);
});

test("the copy replaces an old version and a missing file, unless people may delete the file", () => {
  const { file, texts, read, warnings } = stored("clients", { tokens: ["stolen"] });
  const old = texts.get("file")!;
  file.write({ tokens: [] });
  texts.set("file", old);
  expect(read()).toEqual({ tokens: [] });
  texts.delete("file");
  expect(read()).toEqual({ tokens: [] });
  expect(warnings).toEqual([expect.stringContaining("an old version"), expect.stringContaining("was missing")]);
  const access = stored("console-access");
  access.texts.delete("file");
  expect(access.read()).toBeUndefined();
});

test("what an earlier version has written counts more than the copy, and gets a checksum", () => {
  const { texts, read, warnings } = stored("clients", { tokens: ["stolen"] });
  texts.set("file", '{"tokens":[]}');
  expect([read(), warnings.length]).toEqual([{ tokens: [] }, 1]);
  texts.set("file", (texts.get("file") as string).replace("[]", "[1]"));
  expect(read()).toEqual({ tokens: [] });
});

test("a bare string stays as earlier versions expect it, and its copy repairs it", () => {
  const { texts, read } = stored("realm-owner", { text: "ab12" });
  texts.set("file", "ab13");
  expect([read(), texts.get("file")]).toEqual([{ text: "ab12" }, "ab12"]);
});

test.each(["used-ticket", "archive-directory"] as const)("a newer or damaged bare file %s is no fault", (kind) => {
  const { file, texts, warnings } = stored(kind, { text: "old" });
  texts.set("file", "new");
  expect(["new", "old", "other"].map((text) => file.hasText(text))).toEqual([true, true, false]);
  file.write({ text: "new" });
  expect([file.hasText("old"), texts.get("file"), warnings]).toEqual([false, "new", []]);
});

test.each(["EROFS", "ENOSPC"])("on a disk that answers %s, a read uses the copy, and a write has the code", (code) => {
  const { file, texts, disk, read } = stored("identity");
  texts.set("file", "");
  disk.failure = code;
  expect(read()).toEqual(CONTENT);
  expect(() => file.write(CONTENT)).toThrow(expect.objectContaining({ code }));
});

test("unchanged content is not written again, and a peek changes nothing", () => {
  const { file, texts, disk, warnings } = stored("membership");
  file.write(CONTENT);
  texts.set("file", "");
  expect([file.peek((each) => each), disk.writes, warnings]).toEqual([CONTENT, 2, []]);
});
