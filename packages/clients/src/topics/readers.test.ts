import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KEEPERS_WORD, positionFromText } from "@meshwork/log";
import { MeshError, Shares } from "@meshwork/protocol";
import { expect, onTestFinished, test } from "vitest";
import { Readers } from "./readers.js";

const READER = { client: "till", topic: "shop/sales", name: "billing" };

test.each([
  ["follows itself", "AQEBAQEBAQEBAQsKAQEBAQEBAgEBAQEBAQ", "AQEBAQEBAQEBAQYGAgICAgIC"],
  ["has two origins", "AQEBAQEBAQEBAQINAQIAAwMDAwMDAwICAgICAgIDAwMDAwM", "AQEBAQEBAQEBAQILAQIAAwMDAwMDDQICAgICAg"],
])("a reader can be read after a restart and loses no events if an incarnation %s", async (_, first, second) => {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-readers-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const open = () =>
    new Readers({
      dataDir: directory,
      shares: new Shares(),
      isClient: () => true,
      warn: expect.fail,
      loadRecord: async () => undefined,
    });
  const readers = open();
  await readers.confirm(READER, positionFromText(first), KEEPERS_WORD);
  await readers.confirm(READER, positionFromText(second), KEEPERS_WORD);
  expect((await open().positionOf(READER))!.contains(positionFromText(first))).toBe(true);
});

test("the files of a reader go when a rule deletes its topic", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "meshwork-readers-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  let onDeleted: () => unknown = () => {};
  let refusal: MeshError | undefined;
  const addUser = (end: () => unknown) => {
    onDeleted = end;
    return () => {};
  };
  const readers = new Readers({
    ...{ dataDir, shares: new Shares(), isClient: () => true, warn: expect.fail, loadRecord: async () => undefined },
    removals: { addUser, refusalOf: (topic) => (topic === READER.topic ? refusal : undefined) },
  });
  for (const name of [READER, { ...READER, topic: "shop/other" }])
    await readers.confirm(name, positionFromText(""), KEEPERS_WORD);
  refusal = new MeshError("MESH_E_REFUSED", "deleted");
  await onDeleted();
  expect([readers.size, readdirSync(join(dataDir, "readers")).length]).toEqual([1, 1]);
});

test("the node adds only two confirmations of a client at a time", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "meshwork-readers-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const shares = new Shares();
  const options = { dataDir, shares, isClient: () => true, warn: expect.fail, loadRecord: async () => undefined };
  const readers = new Readers(options);
  const running: number[] = [];
  const admit = (text: string) => {
    running.push(shares.pool("httpConfirmations").taken);
    return KEEPERS_WORD.admit(text);
  };
  await Promise.all([1, 2, 3, 4].map(() => readers.confirm(READER, positionFromText(""), { ...KEEPERS_WORD, admit })));
  expect([running.length, Math.max(...running)]).toEqual([4, 2]);
});
