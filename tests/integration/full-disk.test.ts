/**
 * Tests that a node on a full disk can still start, apply a retention limit and continue. The tests fill real file
 * systems.
 */
import { randomUUID } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { addClient } from "@meshwork/clients";
import { Authority } from "@meshwork/node";
import { type MeshNode, type NodeOptions, startNode } from "meshwork";
import { connectAsync } from "mqtt";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { freePort } from "../kit/free-port.mjs";
import { connectKafka, produceTo } from "../kit/kafka-requests.js";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually, sleep } from "../kit/wait.mjs";
import { canMount, MIB, TinyDisk } from "./tiny-disk.js";

const EVENT = "x".repeat(100_000);
const LIMIT = { bytes: 8 * MIB };

beforeEach(() => void vi.spyOn(process, "emitWarning").mockImplementation(() => {}));

async function start(type: string, options: NodeOptions = {}): Promise<MeshNode> {
  const place = { dataDir: temporaryDirectory(), bind: "127.0.0.1:0", sharedProcess: true };
  const node = await startNode({ mesh: "shop", type, ...place, ...options });
  onTestFinished(() => node.close({ drainMs: 0 }));
  return node;
}

async function countOf(node: MeshNode, topic: string): Promise<number> {
  let count = 0;
  for await (const _ of node.read(topic, { live: false, looks: true })) count++;
  return count;
}

async function repeat(times: number, work: (n: number) => Promise<unknown>): Promise<void> {
  for (let n = 0; n < times; n++) await work(n);
}

const succeeds = (work: Promise<unknown>) =>
  work.then(
    () => true,
    () => false,
  );

/** Sends one event to the topic `devices`, and rejects if the node does not store it. */
type Send = () => Promise<unknown>;

interface Entrance {
  readonly name: string;
  readonly options?: (address: string) => NodeOptions;
  readonly open: (node: MeshNode, address: string) => Promise<Send>;
}

const MQTT: Entrance = {
  name: "MQTT",
  options: (mqtt) => ({ mqtt }),
  open: async (_, address) => {
    const device = await connectAsync(`mqtt://${address}`, { protocolVersion: 5, reconnectPeriod: 0 });
    onTestFinished(() => void device.end(true));
    return () => device.publishAsync("meter", EVENT, { qos: 1 });
  },
};

const ENTRANCES: readonly Entrance[] = [
  { name: "append", open: async (node) => () => node.append("devices", EVENT) },
  { name: "appendAll", open: async (node) => () => node.appendAll("devices", [EVENT]) },
  {
    name: "a table",
    open: async (node) => {
      const table = await node.table("devices");
      return () => table.set("meter", EVENT);
    },
  },
  {
    name: "another node",
    open: async (node) => {
      const till = await start("till", { seeds: [node.seed] });
      await eventually("the till lists the keeper", () => succeeds(countOf(till, "devices")));
      return () => till.append("devices", EVENT, { copies: 1, timeoutMs: 15_000 });
    },
  },
  {
    name: "HTTP",
    options: (http) => ({ http }),
    open: async (node, address) => {
      const token = addClient(node.dataDir, `shop-${randomUUID().slice(0, 8)}`, { append: ["devices"] });
      const request = { method: "POST", body: EVENT, headers: { authorization: `Bearer ${token}` } };
      return async () => {
        const response = await fetch(`http://${address}/topics/devices`, request);
        if (!response.ok) throw new Error(await response.text());
      };
    },
  },
  MQTT,
  {
    name: "Kafka",
    options: (kafka) => ({ kafka }),
    open: async (_, address) => {
      const client = connectKafka(Number(address.split(":")[1]));
      onTestFinished(() => client.close());
      return () => produceTo(client, "devices", EVENT);
    },
  },
];

const FILLS = [
  { lack: "bytes", fill: (disk: TinyDisk) => disk.takeBytes() },
  { lack: "inodes", fill: (disk: TinyDisk) => disk.takeInodes() },
  { lack: "bytes and inodes", fill: (disk: TinyDisk) => void [disk.takeBytes(), disk.takeInodes()] },
];

describe.runIf(canMount())("a full disk", () => {
  test.each(ENTRANCES)("$name leaves room, and goes on after the limit is lowered", async ({ options, open }) => {
    const [disk, address] = [new TinyDisk(24), `127.0.0.1:${await freePort()}`];
    const given = { dataDir: join(disk.path, "office"), ...options?.(address) };
    const office = await start("office", { ...given, keep: ["devices"] });
    const send = await open(office, address);
    let count = 0;
    while (await succeeds(send())) count++;
    expect(count).toBeGreaterThan(100);
    expect(disk.freeBytes).toBeGreaterThan(MIB / 4);
    await office.close({ drainMs: 0 });
    disk.takeBytes();

    const again = await start("office", { ...given, keep: { devices: LIMIT } });
    await eventually("the limit frees room", () => disk.freeBytes > 10 * MIB);
    await repeat(250, await open(again, address));
  });

  describe.each(FILLS)("without $lack", ({ fill }) => {
    test.each([
      { role: "keeper", options: () => ({ keep: ["sales"] }) },
      { role: "writer", options: () => ({}) },
      { role: "hub", options: (mqtt: string) => ({ mqtt }) },
      { role: "HTTP server", options: (http: string) => ({ http }) },
      { role: "Kafka port", options: (kafka: string) => ({ kafka }) },
    ])("a $role starts again and again, and holds its directory", async ({ options }) => {
      const [disk, desk] = [new TinyDisk(16), await start("desk", { keep: ["sales"] })];
      const given = {
        dataDir: join(disk.path, "box"),
        seeds: [desk.seed],
        ...options(`127.0.0.1:${await freePort()}`),
      };
      let box = await start("box", given);
      const { id } = box;
      await box.append("sales", "tea", { copies: 1 });
      await repeat(2, async () => {
        await box.close();
        fill(disk);
        box = await start("box", given);
        expect([box.id, await countOf(box, "sales")]).toEqual([id, 1]);
        await expect(start("box", given)).rejects.toMatchObject({ code: "MESH_E_DUPLICATE_IDENTITY" });
      });
      disk.giveBack();
      await box.append("sales", "milk", { copies: 1 });
      await eventually("the node takes commands", () => existsSync(join(given.dataDir, "control.sock")));
    });

    test("the issuer and a member of a closed mesh start again", async () => {
      const disk = new TinyDisk(16);
      const ofIssuer = { dataDir: join(disk.path, "issuer"), authority: join(disk.path, "shop.authority") };
      Authority.create(ofIssuer.authority, "shop", "closed");
      const issuer = await start("issuer", { ...ofIssuer, keep: ["sales"] });
      const ofTill = { dataDir: join(disk.path, "till"), ticket: issuer.admission.invite({ type: "till" }) };
      const till = await start("till", ofTill);
      await till.append("sales", "tea", { copies: 1 });
      await till.close();
      await issuer.close();
      fill(disk);
      await start("issuer", { ...ofIssuer, keep: ["sales"] });
      expect(await countOf(await start("till", ofTill), "sales")).toBe(1);
    });

    test("a node of an earlier version, which has left no spare lock, starts at its last address", async () => {
      const disk = new TinyDisk(16);
      const dataDir = join(disk.path, "box");
      const box = await start("box", { dataDir });
      const { seed } = box;
      await box.close();
      rmSync(join(dataDir, "lock.spare"));
      fill(disk);
      expect((await start("box", { dataDir })).seed).toBe(seed);
    });

    // On a larger disk, a log uses larger files. On the disk of 160 MiB, all events fit into a single file.
    test.each([
      { files: "several files", mib: 48, keep: { sales: LIMIT } },
      { files: "a single file", mib: 160, keep: { sales: LIMIT } },
      { files: "a topic of a pattern", mib: 48, keep: { "*": LIMIT } },
    ])("a lowered limit frees $files, and the keeper takes events again", async ({ mib, keep }) => {
      const disk = new TinyDisk(mib);
      const dataDir = join(disk.path, "office");
      const office = await start("office", { dataDir, keep: ["sales"] });
      await repeat(140, () => office.append("sales", EVENT));
      await office.close();
      fill(disk);
      const again = await start("office", { dataDir, keep });
      const till = await start("till", { seeds: [again.seed] });
      await repeat(150, () => till.append("sales", EVENT, { copies: 1, timeoutMs: 8_000 }));
      await again.append("sales", EVENT);
    });

    test("a compaction frees room, and keeps the newest value of each key", async () => {
      const disk = new TinyDisk(24);
      const dataDir = join(disk.path, "office");
      const office = await start("office", { dataDir, keep: ["prices"] });
      await repeat(150, (n) => office.append("prices", `${n}`.padEnd(100_000), { key: `${n % 40}` }));
      await office.close();
      fill(disk);
      const again = await start("office", { dataDir, keep: { prices: { compact: true } } });
      await again.append("prices", "new", { key: "new" });
      await eventually("the compaction frees room", () => disk.freeBytes > 6 * MIB);
      const newest = new Map<string | undefined, number>();
      for await (const { key, text } of again.read("prices", { live: false })) newest.set(key, Number(text()));
      for (let n = 110; n < 150; n++) expect(newest.get(`${n % 40}`)).toBe(n);
    });
  });

  test("a lowered limit of days frees room", async () => {
    const disk = new TinyDisk(16);
    const dataDir = join(disk.path, "office");
    const office = await start("office", { dataDir, keep: ["sales"] });
    await repeat(80, () => office.append("sales", EVENT));
    await sleep(1_500);
    while (await succeeds(office.append("sales", EVENT)));
    // After a second refused append, the log's newest file is empty. Retention must work in that state too.
    await expect(office.append("sales", EVENT)).rejects.toMatchObject({ code: "MESH_E_DATA_DIR" });
    await office.close();
    disk.takeBytes();
    const again = await start("office", { dataDir, keep: { sales: { days: 1 / 86_400 } } });
    await eventually("the limit frees room", () => disk.freeBytes > 5 * MIB);
    await again.append("sales", EVENT);
  });

  test.each([
    { disk: "a disk of its own", leftMib: 48 },
    { disk: "a disk that other programs have nearly filled", leftMib: 14 },
  ])("a hub with default limits takes messages for ever on $disk", async ({ leftMib }) => {
    const [disk, mqtt] = [new TinyDisk(48), `127.0.0.1:${await freePort()}`];
    disk.takeBytes(leftMib * MIB);
    const hub = await start("hub", { dataDir: join(disk.path, "hub"), mqtt });
    const send = await MQTT.open(hub, mqtt);
    await repeat(800, async () => {
      await send();
      expect(disk.freeBytes).toBeGreaterThan(2 * MIB);
    });
    expect(await countOf(hub, "devices")).toBeGreaterThan(60);
  });

  test("a writer of many topics deletes what a keeper has, and never what no keeper has", async () => {
    const [disk, office] = [new TinyDisk(16), await start("office", { keep: ["a", "b", "c", "d", "e", "f"] })];
    const till = await start("till", { dataDir: join(disk.path, "till"), seeds: [office.seed] });
    await repeat(20, () => till.append("unkept", EVENT));
    for (const topic of "abcdef") await repeat(35, () => till.append(topic, EVENT, { copies: 1 }));
    for (const topic of "abcdef") expect(await countOf(office, topic)).toBe(35);
    let unkept = 0;
    for await (const _ of till.read("unkept", { from: "disk", live: false })) unkept++;
    expect(unkept).toBe(20);
  });

  test("each topic is judged by its own disk", async () => {
    const dataDir = temporaryDirectory();
    new TinyDisk(16, join(dataDir, "topics/shop/small")).takeBytes(MIB);
    const office = await start("office", { dataDir, keep: ["small", "large"] });
    const till = await start("till", { seeds: [office.seed] });
    await till.append("large", "tea", { copies: 1 });
    const refused = till.append("small", "tea", { copies: 1, timeoutMs: 2_000 });
    await expect(refused).rejects.toMatchObject({ code: "MESH_E_TIMEOUT" });
  });

  test("a topic on a second disk takes events while the first disk is full", async () => {
    const first = new TinyDisk(16);
    new TinyDisk(64, join(first.path, "topics/shop/sales"));
    const office = await start("office", { dataDir: first.path, keep: ["sales"] });
    first.takeBytes();
    const till = await start("till", { seeds: [office.seed] });
    await till.append("sales", "tea", { copies: 1 });
    await office.append("sales", "milk");
  });
});
