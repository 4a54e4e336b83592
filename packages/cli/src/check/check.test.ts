/** Tests what `mesh check` finds, and that both check commands hand their findings to the node. */
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NodeDisk, withChecksum } from "@meshwork/log";
import { openLog } from "@meshwork/log/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { startNode } from "../control/start-node.js";
import { mesh } from "../testing/command.js";

const TOPIC = "office/topics/shop/sales";

function site() {
  const cwd = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "check-")));
  onTestFinished(() => fs.rmSync(cwd, { recursive: true }));
  const at = (...names: string[]) => join(cwd, ...names);
  const flip = (path: string) => {
    const bytes = fs.readFileSync(path);
    bytes[bytes.length - 2]! ^= 1;
    fs.writeFileSync(path, bytes);
  };
  return { at, flip, run: (line: string) => mesh(line.split(" "), { cwd }) };
}

/** Writes four files with one event each, and deletes the first file on purpose. */
async function writeLog(folder: string): Promise<void> {
  const log = await openLog(new NodeDisk(folder), { maxFileBytes: 1 });
  for (const item of ["tea", "milk", "salt", "rice"]) {
    await log.retention.beginFile();
    await log.append(Buffer.from(item));
  }
  await log.retention.trim(log.bytes - 1);
  await log.close();
}

const cutAfterHead = (path: string) => fs.truncateSync(path, fs.readFileSync(path).readUInt32BE(4));

test.each([
  ["its oldest file", "0000000002.log", fs.rmSync],
  ["the batch of a file", "0000000003.log", cutAfterHead],
])("a log that lacks %s fails the check, and the findings wait for the node", async (_, file, damage) => {
  const { at, run } = site();
  await writeLog(at(TOPIC));
  expect(await run("topics check office")).toMatchObject({ exitCode: 0, err: "" });
  damage(at(TOPIC, file));
  expect(await run("topics check office")).toMatchObject({
    exitCode: 1,
    err: expect.stringMatching(/missing events: 1\n.*after its next start/),
  });
  expect(fs.readFileSync(at("office/findings"), "utf8")).toContain("shop/sales");
});

test("the check and the log notice a copy whose newest files were replaced while it was made", async () => {
  const { at, run } = site();
  await writeLog(at(TOPIC));
  fs.mkdirSync(at("copy/topics/shop/sales"), { recursive: true });
  fs.copyFileSync(at(TOPIC, "0000000002.log"), at("copy/topics/shop/sales/0000000002.log"));
  const original = await openLog(new NodeDisk(at(TOPIC)));
  await original.retention.trim(0);
  await original.close();
  fs.copyFileSync(at(TOPIC, "deleted"), at("copy/topics/shop/sales/deleted"));
  expect(await run("topics check copy")).toMatchObject({ exitCode: 1, err: expect.stringContaining("missing events") });
  const copy = await openLog(new NodeDisk(at("copy/topics/shop/sales")));
  expect(copy.missing.count).toBe(1);
  await copy.close();
});

test.each(["topics", "topics/shop"])(
  "a node and the check notice that %s is missing, until it is back",
  async (name) => {
    const { at, run } = site();
    const [folder, away] = [at("office", name), at("away")];
    const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    onTestFinished(() => warnings.mockRestore());
    const start = async () => {
      const node = await startNode({ mesh: "shop", type: "office", discovery: [], dataDir: at("office"), keep: ["*"] });
      onTestFinished(() => node.close());
      return node;
    };
    const first = await start();
    for (const item of ["tea", "milk"]) await first.append("sales", item);
    await first.close();
    fs.renameSync(folder, away);
    expect(await run("topics check office")).toMatchObject({ exitCode: 1, err: expect.stringContaining("shop/sales") });
    const second = await start();
    await vi.waitFor(() => expect(warnings.mock.calls.join()).toContain("lost events of shop/sales"));
    await second.close();

    fs.rmSync(folder, { recursive: true });
    fs.renameSync(away, folder);
    warnings.mockClear();
    const third = await start();
    await third.append("sales", "rice");
    await third.close();
    expect(warnings.mock.calls).toEqual([]);
    expect(await run("topics check office")).toMatchObject({
      exitCode: 0,
      err: "",
      out: expect.stringMatching(/sales +3 /),
    });
  },
);

test("the check names a damaged small file", async () => {
  const { at, run } = site();
  await writeLog(at(TOPIC));
  const text = withChecksum({ clients: ["till"] });
  fs.writeFileSync(at("office/clients.json"), text.replace("till", "tile"));
  fs.writeFileSync(at("office/clients.json.copy"), text);
  expect(await run("topics check office")).toMatchObject({
    exitCode: 1,
    err: expect.stringMatching(/^clients.json: its checksum is wrong; the node repairs it/),
  });
});

test("a running keeper repairs its files and objects at once, and the next checks pass", async () => {
  const { at, flip, run } = site();
  const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warnings.mockRestore());
  const logger = { debug() {}, info() {}, warn() {}, error() {} };
  const options = { mesh: "shop", type: "office", dataDir: at("office"), archive: at("bucket"), logger };
  const start = () => startNode({ ...options, keep: { sales: { archive: true } }, discovery: [] });
  fs.mkdirSync(at("bucket"));
  // A keeper uploads one object each time that it closes.
  for (const item of ["tea", "milk", "salt"]) {
    const node = await start();
    await node.append("sales", item);
    await node.close();
  }
  const node = await start();
  onTestFinished(() => node.close());
  for await (const _ of node.read("sales", { live: false }));
  flip(at(TOPIC, "deleted"));
  flip(at("bucket/shop/sales", fs.readdirSync(at("bucket/shop/sales")).sort()[0]!));
  for (const line of ["check office", "archive check sales --mesh shop --archive bucket"]) {
    const { exitCode, out, err } = await run(line);
    expect([exitCode, out + err]).toEqual([1, expect.stringContaining(`${node.name} has repaired shop/sales`)]);
    expect(await run(line)).toMatchObject({ exitCode: 0 });
  }
  expect(warnings).toHaveBeenCalledWith(expect.stringContaining("object 1"), { code: "MESH_E_REPAIRED" });
});

test("a topic that an earlier version has deleted is no loss for the check or for a backup", async () => {
  const { at, run } = site();
  const node = await startNode({ mesh: "shop", type: "office", discovery: [], dataDir: at("office"), keep: ["*"] });
  await node.append("sales", "tea");
  await node.close();
  const { checksum: _, ...earlier } = JSON.parse(fs.readFileSync(at("office/identity.json"), "utf8"));
  fs.writeFileSync(at("office/identity.json"), JSON.stringify(earlier));
  fs.rmSync(at(TOPIC), { recursive: true });
  expect(await run("topics check office")).toMatchObject({ exitCode: 0 });
  expect(await run("backup office.tar --node office")).toMatchObject({ exitCode: 0 });
});
