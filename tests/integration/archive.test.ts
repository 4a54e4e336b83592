/** Tests an archive in a directory, with real nodes of a closed mesh and the commands of docs/how-to/archive.md. */
import { randomBytes } from "node:crypto";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { startConsole } from "@meshwork/console";
import { Authority } from "@meshwork/node";
import { type ArchiveFigures, TOPIC_OPERATIONS, type TopicFigures } from "@meshwork/protocol";
import type { MeshNode, NodeOptions } from "meshwork";
import { beforeAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { type CommandRun, mesh } from "../../packages/cli/src/testing/command.js";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { mesh as meshProcess } from "../kit/mesh-command.mjs";
import { runningCommand } from "../kit/running-command.mjs";
import { type ArchivedShop, archivedShop, startInShop } from "./archived-shop.js";

const MIB = 2 ** 20;
const timeoutMs = 120_000;
const FLAGS = ["--mesh", "shop", "--archive", "bucket"];

let shop: ArchivedShop;
/** The working directory of the running test. It holds that test's own copy of the archive. */
let cwd: string;
beforeAll(async () => {
  shop = await archivedShop();
});
beforeEach(() => {
  cwd = temporaryDirectory();
  cpSync(shop.bucket, join(cwd, "bucket"), { recursive: true });
});

async function start(options: NodeOptions): Promise<MeshNode> {
  const node = await startInShop({ authority: shop.authority, ...options });
  onTestFinished(() => node.close());
  return node;
}

const startKeeper = (): Promise<MeshNode> =>
  start({ archive: { url: join(cwd, "bucket") }, keep: { sales: { archive: true, bytes: 8 * MIB } } });

const archive = (...args: string[]): Promise<CommandRun> => mesh(["archive", ...args, ...FLAGS], { cwd });

/**
 * Reads the topic `sales` through a newly started node. That node has never met the writers, so it can verify their
 * events only if the keeper supplies their passes.
 */
async function salesAt({ seed }: { readonly seed: string }, after = "", texts: string[] = []): Promise<string[]> {
  const desk = await start({ type: "desk", seeds: [seed] });
  for await (const { text } of desk.read("sales", { live: false, after, timeoutMs })) texts.push(text());
  await desk.close();
  return texts;
}

async function figuresAt(node: MeshNode): Promise<TopicFigures | undefined> {
  return (await node.request(node.id, TOPIC_OPERATIONS.figures, "", { timeoutMs })).json<TopicFigures[]>()[0];
}

function pathOfObject(number: number): string {
  const folder = join(cwd, "bucket/shop/sales");
  return join(folder, readdirSync(folder).find((name) => Number.parseInt(name, 10) === number)!);
}

function damage(path: string): void {
  const content = readFileSync(path);
  content[content.length - 1]! ^= 1;
  writeFileSync(path, content);
}

test("an empty `mesh node` serves the history, and commands find its archive after it has stopped", async () => {
  const env = { XDG_CACHE_HOME: cwd };
  const flags = ["--type", "office", "--authority", shop.authority, "--keep", "sales=archive,sales=10GB"];
  const office = await runningCommand(["node", ...FLAGS, ...flags], { cwd, env });
  onTestFinished(() => office.stop());
  expect(await salesAt(office)).toEqual(shop.sales);
  expect((await meshProcess(["topics", "sales"], env, cwd)).stdout).toMatch(/ 3 +[\d,]+ +0 +\S+bucket$/m);
  await office.stop();
  const { code, stdout } = await meshProcess(["archive", "check", "sales", "--json"], env, cwd);
  expect([code, JSON.parse(stdout)]).toMatchObject([0, { isIntact: true, objects: 3, events: 6, writers: 3 }]);
});

test("a topic outgrows its disk during an outage, shrinks afterwards, and old positions stay valid", async () => {
  const office = await startKeeper();
  let position = "";
  for await (const event of office.read("sales", { live: false, timeoutMs })) position ||= event.position;
  renameSync(join(cwd, "bucket"), join(cwd, "unmounted"));
  const receipts = Array.from({ length: 64 }, () =>
    randomBytes(16)
      .toString("hex")
      .padEnd(MIB / 2),
  );
  await office.appendAll("sales", receipts);
  await expect
    .poll(async () => (await figuresAt(office))?.archive)
    .toMatchObject({ error: expect.any(String), waiting: 64 });
  expect((await figuresAt(office))?.bytes).toBeGreaterThan(32 * MIB);
  expect((await mesh(["topics", "sales"], { cwd }, office)).out).toContain("has failed for");
  renameSync(join(cwd, "unmounted"), join(cwd, "bucket"));
  await expect.poll(async () => (await figuresAt(office))?.bytes).toBeLessThan(24 * MIB);
  const trimmed = (texts: readonly string[]): string[] => texts.map((text) => text.trim());
  expect(trimmed(await salesAt(office, position))).toEqual(trimmed([...shop.sales.slice(1), ...receipts]));
});

test("a keeper that closes during an outage says that its disk is still needed", async () => {
  const shown = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => shown.mockRestore());
  const office = await startKeeper();
  await salesAt(office);
  renameSync(join(cwd, "bucket"), join(cwd, "unmounted"));
  await office.append("sales", "milk");
  await office.close();
  expect(shown.mock.calls.join()).toContain("1 event of shop/sales; keep this disk");
});

test("a keeper without an archive serves what `restore` has written, also after an interrupted run", async () => {
  const interrupt = new AbortController();
  const io = { cwd, interactive: true, err: () => interrupt.abort(), untilInterrupted: () => interrupt.signal };
  expect((await mesh(["archive", "restore", "sales", "data", ...FLAGS], io)).exitCode).toBe(1);
  expect(readdirSync(join(cwd, "data/topics/shop"))).toEqual([]);
  // Create the files that a killed `mesh archive restore` would leave behind.
  mkdirSync(join(cwd, "data/topics/shop/.restoring"));
  writeFileSync(join(cwd, "data/topics/shop/.restoring/0000000009.log"), "half a file");

  expect(await archive("restore", "sales", "data")).toMatchObject({ exitCode: 0 });
  expect(await mesh(["topics", "check", "data"], { cwd })).toMatchObject({ exitCode: 0 });
  expect(await archive("restore", "sales", "data")).toMatchObject({
    exitCode: 2,
    err: expect.stringContaining("already has"),
  });
  expect(await salesAt(await start({ dataDir: join(cwd, "data"), keep: ["sales"] }))).toEqual(shop.sales);
  expect((await archive("restore", "orders", "data")).err).toContain("another process uses");
});

test.each([
  ["damaged", damage],
  ["missing", rmSync],
])("a %s object is named, and the other objects are restored", async (kind, spoil) => {
  spoil(pathOfObject(2));
  const { exitCode, out } = await archive("check", "sales", "--json");
  expect([exitCode, JSON.parse(out)]).toMatchObject([1, { events: 4, faults: [{ kind, number: 2 }] }]);
  expect((await archive("restore", "sales", "data")).exitCode).toBe(1);
  const office = await start({ dataDir: join(cwd, "data"), keep: ["sales"] });
  const texts: string[] = [];
  await expect(salesAt(office, "", texts)).rejects.toMatchObject({ code: "MESH_E_EVENTS_LOST", lost: { count: 2 } });
  expect(texts).toEqual(shop.sales.filter((sale) => !sale.endsWith("2")));
});

test("an accepted loss no longer fails the check, but new damage does", async () => {
  rmSync(pathOfObject(2));
  await archive("check", "sales", "--accept-loss");
  expect(await archive("check", "sales")).toMatchObject({ exitCode: 0, out: expect.stringContaining("accepted loss") });
  damage(pathOfObject(1));
  expect((await archive("check", "sales")).exitCode).toBe(1);
});

test("a keeper's data directory shows that the newest object is missing, unless another archive is checked", async () => {
  const dataDir = join(cwd, "office");
  const office = await start({ dataDir, archive: { url: join(cwd, "bucket") }, keep: { sales: { archive: true } } });
  await salesAt(office);
  await office.close();
  writeFileSync(join(cwd, "mesh.env"), "MESH_DATA_DIR=office\nMESH_ARCHIVE=bucket\n");
  expect((await archive("check", "sales")).exitCode).toBe(0);
  rmSync(pathOfObject(3));
  cpSync(join(cwd, "bucket"), join(cwd, "older-copy"), { recursive: true });
  expect((await mesh(["archive", "check", "sales", "--archive", "older-copy"], { cwd })).exitCode).toBe(0);
  const missing = { exitCode: 1, out: expect.stringContaining("object 3 is missing") };
  expect(await archive("check", "sales")).toMatchObject(missing);
  expect(await archive("restore", "sales", "data")).toMatchObject(missing);
  await archive("check", "sales", "--accept-loss");
  expect(existsSync(join(cwd, "bucket/shop/sales/lost-0000000003"))).toBe(true);
  expect((await archive("check", "sales")).exitCode).toBe(0);
});

test("`check` tells wrong signatures, expired objects, an unknown topic and an unreachable archive apart", async () => {
  cpSync(join(cwd, "bucket/shop/sales"), join(cwd, "bucket/shop/orders"), { recursive: true });
  expect(await archive("check", "orders")).toMatchObject({ exitCode: 1, out: expect.stringContaining("signature") });
  rmSync(pathOfObject(1));
  expect((await archive("check", "sales")).out).toContain("object 1 is missing");
  writeFileSync(join(cwd, "bucket/shop/sales/expired-0000000001"), "");
  expect(JSON.parse((await archive("check", "sales", "--json")).out)).toMatchObject({ isIntact: true, events: 4 });
  expect(await archive("restore", "seals", "data")).toMatchObject({
    exitCode: 1,
    err: expect.stringContaining("no objects"),
  });
  expect(existsSync(join(cwd, "data"))).toBe(false);
  rmSync(join(cwd, "bucket"), { recursive: true });
  expect(await archive("check", "sales")).toMatchObject({
    exitCode: 3,
    err: expect.stringContaining("MESH_E_ARCHIVE"),
  });
  expect((await mesh(["archive", "check", "sales"], { cwd })).exitCode).toBe(2);
});

test("the console shows a damaged archive, and a keeper without it", async () => {
  damage(pathOfObject(1));
  const office = await startKeeper();
  // Read the topic, because by itself a keeper verifies only the newest archive object.
  await office.read("sales", { live: false, timeoutMs }).next();
  const other = await start({ seeds: [office.seed], keep: ["sales"] });
  await other.append("sales", "milk");
  const token = "a-token-that-is-long-enough";
  const running = await startConsole({ node: office, port: 0, token });
  onTestFinished(() => running.close());
  const get = async (path: string) =>
    (await fetch(running.url + path, { headers: { authorization: `Bearer ${token}` } })).json();
  const alerts = async (): Promise<string[]> => {
    await get("/api/cluster");
    return (await get("/api/alerts")).alerts.map(({ code, node }: Record<string, string>) => `${code} ${node}`);
  };
  await expect
    .poll(alerts, { interval: 500 })
    .toEqual(expect.arrayContaining([`M031 ${office.name}`, `M032 ${other.name}`]));
  const keepers: { archive?: ArchiveFigures }[] = (await get("/api/topics")).topics[0].keepers;
  expect(keepers.flatMap((keeper) => keeper.archive ?? [])).toMatchObject([{ objects: 2, damagedObjects: 1 }]);
});

test("another authority's archive is neither restored nor marked, until `adopt` changes its owner", async () => {
  Authority.create(join(cwd, "shop.authority"), "shop", "closed");
  const names = () => readdirSync(join(cwd, "bucket/shop/sales"));
  const before = names();
  const refused = { exitCode: 1, err: expect.stringContaining("mesh archive adopt") };
  expect(await archive("restore", "sales", "data")).toMatchObject(refused);
  expect(await archive("check", "sales", "--accept-loss")).toMatchObject(refused);
  expect(await archive("adopt", "sales")).toMatchObject({ exitCode: 2, err: expect.stringContaining("--yes") });
  expect([existsSync(join(cwd, "data")), names()]).toEqual([false, before]);
  expect((await archive("adopt", "sales", "--yes")).exitCode).toBe(0);
  expect((await archive("check", "sales")).out).toContain("without a pass of this mesh");
  expect((await archive("adopt", "sales", "--yes", "--authority", shop.authority)).exitCode).toBe(0);
  expect((await archive("check", "sales", "--authority", shop.authority)).exitCode).toBe(0);
});
