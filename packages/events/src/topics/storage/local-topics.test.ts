import { encodeTopicCompare, SITES_TOPIC, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { eventually, folderOfTopic, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";
import type { LocalTopic } from "./local-topics.js";

async function create({ events }: VirtualNode, limits: LocalTopic["limits"] = {}): Promise<LocalTopic> {
  await events.localTopics.create({ label: "state", limits, settings: {} }, events.shares.own);
  return events.localTopics.all.get("state")!;
}

test("a local topic outlives a power cut, and no keeper of * gets it", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["*"] });
    let shop = mesh.start("shop", { keep: ["*"] });
    const { name } = await create(shop, { compact: true });
    await shop.append(name, "a");
    shop.crash({ losesPower: true });
    shop = mesh.start("shop", { keep: [] });
    await mesh.sleep(60_000);
    expect(await textsOf(shop, name)).toEqual(["a"]);
    expect(await shop.events.figures()).toMatchObject([{ topic: name, keeps: true, compacts: true, waiting: 0 }]);
    expect(shop.events.shares.pool("topics").taken).toBe(1);
    expect(await office.events.storedTopics()).toEqual([SITES_TOPIC]);
    const compare = encodeTopicCompare({ topic: name, digest: new Uint8Array(16) });
    await expect(office.request(shop.id, TOPIC_OPERATIONS.compare, compare)).rejects.toThrow("a local topic");
  }));

test("without its list, a local topic is neither deleted nor sent", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["*"] });
    let shop = mesh.start("shop");
    const { name } = await create(shop, { days: 1e-6 });
    await shop.append(name, "a");
    await shop.close();
    for (const file of ["local-topics.json", "local-topics.json.copy"])
      mesh.machine("shop").drive.textsAt("").set(file, "{");
    shop = mesh.start("shop");
    await mesh.sleep(60_000);
    expect(shop.notices.map(({ kind }) => kind)).toContain("local-topics-unreadable");
    expect([await shop.events.storedTopics(), await office.events.storedTopics()]).toEqual([[name], [SITES_TOPIC]]);
  }));

test.each([false, true])("a deleted local topic leaves nothing behind (crash: %s)", (crashes) =>
  VirtualMesh.test(async (mesh) => {
    let shop = mesh.start("shop");
    const old = await create(shop);
    await shop.append(old.name, "old");
    const deleting = shop.events.localTopics.delete(old);
    if (crashes) {
      shop.crash({ losesPower: true });
      shop = mesh.start("shop");
    } else await deleting;
    const { name } = await create(shop);
    await eventually(mesh, async () => expect(await shop.events.storedTopics()).toEqual([name]));
    expect(await textsOf(shop, name)).toEqual([]);
    expect(shop.events.shares.pool("topics").taken).toBe(1);
  }),
);

test("a copy that crashes interrupt brings each event to the mesh once, and in order", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales"] });
    let shop = mesh.start("shop");
    const local = await create(shop);
    const { signal } = new AbortController();
    const texts: string[] = [];
    for (let round = 0; round < 8; round++) {
      const added = ["same", "same", `${round}`];
      for (const text of added) await shop.append(local.name, text);
      texts.push(...added);
      // In two rounds of three, the node forgets its progress, as if it had died before it could record it.
      const progress = mesh.machine("shop").drive.textsAt(folderOfTopic(local.name));
      const before = [...progress].filter(([file]) => file.startsWith("copied"));
      await shop.events.localTopics.copy(local, "sales", { signal });
      if (round % 3 > 0) for (const [file, text] of before) progress.set(file, text);
      shop.crash();
      shop = mesh.start("shop");
      await shop.append("sales", "other");
    }
    await shop.events.localTopics.copy(local, "sales", { signal });
    await mesh.sleep(20_000);
    expect((await textsOf(office, "sales")).filter((text) => text !== "other")).toEqual(texts);
  }));

test("a disk that fills during a copy repeats no event", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales"] });
    const shop = mesh.start("shop");
    const local = await create(shop);
    const copy = () => shop.events.localTopics.copy(local, "sales", new AbortController());
    await shop.append(local.name, "a");
    await copy();
    await shop.append(local.name, "b");
    await mesh.sleep(100);
    mesh.machine("shop").drive.setFull(true);
    await expect(copy()).rejects.toThrow();
    await mesh.sleep(5_000);
    mesh.machine("shop").drive.setFull(false);
    await copy();
    await mesh.sleep(20_000);
    expect(await textsOf(office, "sales")).toEqual(["a", "b"]);
  }));
