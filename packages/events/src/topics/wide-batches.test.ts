import { BATCH_MARKER, batchLength, decodeBatch, eventsOf, slicesOf } from "@meshwork/log";
import { keyMatcher } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import type { ReadTopicOptions } from "../api/types.js";
import { eventually, folderOfTopic, listEachOther, textsOf } from "../testing/topic-helpers.js";
import { bytesOf, recordTraffic } from "../testing/traffic.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";
import { appendTo } from "./topic.js";

const KEEPER = { keep: { "*": {}, narrow: { compact: true } } };
const LEAF = { leaf: { sendEveryMs: 0 } };
const numbers = (count: number) => Array.from({ length: count }, (_, n) => `${n}`);
const labels = (text: unknown) => ({ key: `till/${text}` });

function lastBatchOf(mesh: VirtualMesh, { name }: VirtualNode, topic: string): Buffer {
  const disk = mesh.machine(name).drive.diskAt(folderOfTopic(topic));
  const bytes = Buffer.concat(
    disk.names
      .filter((file) => file.endsWith(".log"))
      .sort()
      .map((file) => disk.bytesOf(file)),
  );
  const at = bytes.lastIndexOf(BATCH_MARKER);
  return bytes.subarray(at, at + batchLength(bytes, at)!);
}

const endsWide = (...place: Parameters<typeof lastBatchOf>) => slicesOf(lastBatchOf(...place)) !== undefined;

async function writesWide(mesh: VirtualMesh, node: VirtualNode, topic = "sales"): Promise<boolean> {
  await node.appendAll(topic, numbers(100), { labels });
  return endsWide(mesh, node, topic);
}

function asEarlier(node: VirtualNode): VirtualNode {
  Object.assign(node.entry.record, { readsExcerpts: undefined });
  return node;
}

test("batches are wide only if the topic has a keeper, and no keeper compacts it", () =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till");
    expect(await writesWide(mesh, till)).toBe(false);
    const office = mesh.start("office", KEEPER);
    await listEachOther(mesh, till, office);
    for (const node of [till, office])
      expect([await writesWide(mesh, node), await writesWide(mesh, node, "narrow")]).toEqual([true, false]);
    const depot = mesh.start("depot", { keep: { "*": { compact: true }, sales: {} } });
    await listEachOther(mesh, till, depot);
    await depot.close();
    await mesh.sleep(60_000);
    expect([await writesWide(mesh, till), await writesWide(mesh, till, "other")]).toEqual([true, false]);
  }));

test.each([
  ["member", {}],
  ["keeper", KEEPER],
  ["leaf", LEAF],
])("an earlier %s keeps all writers narrow until it is upgraded", (_, options) =>
  VirtualMesh.test(async (mesh) => {
    const writers = [mesh.start("office", KEEPER), mesh.start("till"), mesh.start("truck", LEAF)];
    const expectWide = async (isWide: boolean) => {
      await mesh.sleep(30_000);
      for (const node of writers) expect(await writesWide(mesh, node), node.name).toBe(isWide);
    };
    await expectWide(true);
    const old = asEarlier(mesh.start("old", options));
    await expectWide(false);
    await old.close();
    await expectWide(false);
    mesh.start("old", options);
    await expectWide(true);
  }),
);

test.each([true, false])("an offline writer remembers its answer (%s), also over a restart", (isWide) =>
  VirtualMesh.test(async (mesh) => {
    const [office, till, desk] = [mesh.start("office", KEEPER), mesh.start("till"), mesh.start("desk")];
    if (!isWide) asEarlier(desk);
    await till.append("other", "one", { copies: 1 });
    for (const node of [desk, office]) {
      await mesh.sleep(20_000);
      await node.close();
    }
    for (const machine of mesh.machines) machine.clockErrorMs = 7 * 86_400_000;
    await mesh.sleep(20_000);
    expect(await writesWide(mesh, till)).toBe(isWide);
    till.crash();
    const again = mesh.start("till");
    expect(await writesWide(mesh, again)).toBe(isWide);
    mesh.start("office");
    await mesh.sleep(30_000);
    expect(await writesWide(mesh, again)).toBe(true);
  }),
);

test("a long stream notices an earlier node", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEPER);
    async function* stream() {
      yield* numbers(100);
      await mesh.sleep(5_000);
      expect(endsWide(mesh, office, "sales")).toBe(true);
      await listEachOther(mesh, office, asEarlier(mesh.start("old")));
      yield* numbers(100);
    }
    await office.appendAll("sales", stream(), { labels });
    expect(endsWide(mesh, office, "sales")).toBe(false);
  }));

const random = new Random(1, "sales");
const BODIES = {
  tiny: (n: number) => `${n}`,
  sales: (n: number) =>
    JSON.stringify({
      receipt: 7_000_000 + n,
      cents: random.int(20_000),
      items: [0, 1].map(() => ({ sku: `sku-${random.int(5_000)}`, count: random.int(4) })),
    }),
  padded: (n: number) => `${n}`.padEnd(150),
  large: (n: number) => `${n}`.padEnd(1_000),
};
const READS: ReadTopicOptions[] = [
  ...["7/7", "7/#", "+/7", "#", "none"].map((key) => ({ key })),
  { key: "7/7", last: 3 },
];

test.each([
  ["tiny", 1_000, "member"],
  ["tiny", 13, "member"],
  ["sales", 10, "member"],
  ["sales", 30, "member"],
  ["sales", 1_000, "member"],
  ["large", 200, "member"],
  ["padded", 1_000, "leaf"],
  ["sales", 1_000, "leaf"],
  ["tiny", 1_000, "leaf"],
] as const)(
  "with %s events and %i keys, a %s reads by key at most 1.3 times the bytes of narrow batches",
  (kind, keys, role) =>
    VirtualMesh.test(async (mesh) => {
      mesh.isClosed = true;
      mesh.compression = "auto";
      const office = mesh.start("office", { keep: { wide: {}, narrow: { compact: true, days: 1 } } });
      const desk = mesh.start("desk", role === "leaf" ? LEAF : { compression: "off" });
      const bodies = numbers(keys === 1_000 ? 4_000 : 1_500).map((_, n) => BODIES[kind](n));
      const keyOf = (n: number) => `${(n % keys) % 100}/${n % keys}`;
      for (const topic of ["wide", "narrow"]) {
        let n = 0;
        await office.appendAll(topic, bodies, { labels: () => ({ key: keyOf(n++) }) });
      }
      const [wide, narrow] = ["wide", "narrow"].map((topic) =>
        office.events.topic(topic).read({ live: false, last: 200, timeoutMs: 10_000 }),
      );
      for await (const [event] of wide!) expect(event!.batch.last - event!.batch.first).toBeGreaterThan(12);
      for await (const [event] of narrow!) expect(event!.batch.last - event!.batch.first < 12).toBe(keys > 12);
      await mesh.sleep(5_000);
      const traffic = recordTraffic(desk);
      for (const options of READS) {
        const matches = keyMatcher(options.key!);
        const expected = bodies.filter((_, n) => matches(keyOf(n))).slice(-(options.last ?? bodies.length));
        const bytesFor = async (topic: string) => {
          expect((await textsOf(desk, topic, options)).join()).toBe(expected.join());
          return bytesOf(traffic.splice(0), "received");
        };
        expect((await bytesFor("wide")) / (await bytesFor("narrow")), JSON.stringify(options)).toBeLessThanOrEqual(1.3);
      }
    }),
);

test("live readers, groups and tables get the right events of concurrent appends", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till, desk] = [mesh.start("office", KEEPER), mesh.start("till"), mesh.start("desk")];
    await listEachOther(mesh, office, till, desk);
    await Promise.all(numbers(300).map((n) => till.append("sales", n, { key: `${+n % 100}/${n}`, copies: 1 })));
    expect(endsWide(mesh, office, "sales")).toBe(true);
    const [key, expected] = ["99/#", ["99", "199", "299"]];
    let after: string | undefined;
    for (const text of expected)
      for await (const event of desk.read("sales", { key, after })) {
        expect([event.text(), event.missed]).toEqual([text, 0]);
        after = event.position;
        break;
      }
    const jobs: string[] = [];
    await desk.work("sales", { group: "checks", key }, (job) => void jobs.push(job.text()));
    await eventually(mesh, () => expect(new Set(jobs)).toEqual(new Set(expected)));
    expect([...(await desk.table("sales")).values()].join()).toBe(numbers(300).join());
  }));

test("a keeper sends a batch whole if its last event only imitates the label", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, desk] = [mesh.start("office", KEEPER), mesh.start("desk")];
    await listEachOther(mesh, office, desk);
    await writesWide(mesh, office);
    const last = eventsOf(decodeBatch(lastBatchOf(mesh, office, "sales"))).at(-1)!;
    await office.append("copy", "first");
    const appends = numbers(99).map((n) => office.append("copy", n, { key: "other" }));
    await Promise.all([...appends, appendTo(office.events.topic("copy"), last)]);
    expect(endsWide(mesh, office, "copy")).toBe(true);
    expect(await textsOf(desk, "copy", { key: "till/99" })).toEqual(["99"]);
  }));

test("a keeper makes excerpts of archived batches", () =>
  VirtualMesh.test(async (mesh) => {
    const keep = { sales: { archive: true, bytes: 100_000 } };
    const [office, desk] = [
      mesh.start("office", { keep, fileBytes: 20_000, archiveEveryMs: 1_000 }),
      mesh.start("desk"),
    ];
    for (let round = 0; round < 10; round++) await office.appendAll("sales", numbers(768), { labels });
    expect(endsWide(mesh, office, "sales")).toBe(true);
    await eventually(mesh, async () => expect((await office.events.topic("sales").deleted()).count).toBeGreaterThan(0));
    const traffic = recordTraffic(desk);
    expect(await textsOf(desk, "sales", { key: "till/7" })).toEqual(Array(10).fill("7"));
    expect(bytesOf(traffic, "received")).toBeLessThan(7_000);
  }));
