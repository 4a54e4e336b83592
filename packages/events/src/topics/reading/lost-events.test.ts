/** Tests that every kind of reader either gets lost events back, or is told what is missing. */
import type { Log } from "@meshwork/log";
import { groupsTopicOf } from "@meshwork/protocol";
import { describe, expect, test } from "vitest";
import type { ReadTopicOptions, TopicEvent } from "../../api/types.js";
import { Sink, type SinkReport } from "../../sinks/sink.js";
import { PLANTED_FAULTS } from "../../testing/planted-faults.js";
import { damageText, folderOfTopic, listEachOther, textsOf } from "../../testing/topic-helpers.js";
import { type MachineOptions, VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";
import { VirtualTarget } from "../../testing/virtual-target.js";

const keep = ["sales", "totals"];
const [BEFORE, LOST, AFTER] = ["before", "vanishes", "after"];
const DAY_MS = 86_400_000;
const ONE_LOST = { code: "MESH_E_EVENTS_LOST", lost: { count: 1 } };
const COPIES = ["nobody", "another keeper", "the writer", "the writer, which is a leaf"] as const;

/**
 * A till appends three events, each with its text as its key. Then a bit of the second event flips at the office, which
 * does not know that yet. Resolves with the office and the times of the events.
 */
async function flipABit(mesh: VirtualMesh, copy: (typeof COPIES)[number], options: MachineOptions = { keep }) {
  const keepers = (copy === "another keeper" ? ["office", "branch"] : ["office"]).map((at) => mesh.start(at, options));
  const till = mesh.start("till", copy === "the writer, which is a leaf" ? { leaf: {} } : {});
  const timesMs: number[] = [];
  for (const text of [BEFORE, LOST, AFTER]) {
    await till.append("sales", JSON.stringify(text), { key: text, copies: keepers.length });
    await mesh.sleep(1_000);
  }
  for await (const { time } of keepers[0]!.read("sales", { live: false })) timesMs.push(time);
  if (!copy.startsWith("the writer")) await till.close();
  await damageText(mesh, "office", "sales", `"${LOST}`);
  return { office: keepers[0]!, timesMs };
}

/** What a reader has got, and how many lost events it was told of. */
interface Outcome {
  readonly keys: readonly (string | undefined)[];
  readonly lost: number;
}
type Reader = (node: VirtualNode, mesh: VirtualMesh) => Promise<Outcome>;

const warned = ({ notices }: VirtualNode, who: string): number =>
  notices
    .flatMap((each) => (each.kind === "events-lost" && each.reader === who ? each.error.lost!.count : []))
    .at(-1) ?? 0;

const toEnd =
  (options: ReadTopicOptions): Reader =>
  async (node) => {
    const keys: Outcome["keys"][number][] = [];
    try {
      for await (const { key } of node.read("sales", { live: false, ...options })) keys.push(key);
      return { keys, lost: 0 };
    } catch (error) {
      expect(error).toMatchObject(ONE_LOST);
      return { keys, lost: 1 };
    }
  };

function follow(node: VirtualNode, options: ReadTopicOptions = {}, topic = "sales"): TopicEvent[] {
  const events: TopicEvent[] = [];
  void (async () => {
    for await (const event of node.read(topic, options)) events.push(event);
  })();
  return events;
}

const live =
  (options: ReadTopicOptions, who: string): Reader =>
  async (node, mesh) => {
    const events = follow(node, options);
    await mesh.sleep(8_000);
    if (events.length < 3) expect(events.map(({ missed }) => missed)).toEqual([0, 1]);
    return { keys: events.map(({ key }) => key), lost: warned(node, who) };
  };

function startSink(node: VirtualNode, mesh: VirtualMesh) {
  const [target, keys, reports] = [new VirtualTarget(mesh), [] as Outcome["keys"][number][], [] as SinkReport[]];
  target.onBatch = ({ events }) => keys.push(...events.map(({ key }) => key));
  const options = { topic: node.events.topic("sales"), name: "sink", clock: node.events.clock, random: () => 0 };
  const sink = new Sink({ ...options, connect: target.connect, report: (report) => reports.push(report) });
  void sink.run(new AbortController().signal);
  return { keys, lost: () => reports.findLast((report) => report.kind === "lost")?.error?.lost?.count ?? 0 };
}

const [EVERYWHERE, MEMBERS] = [["keeper", "member", "leaf"] as const, ["keeper", "member"] as const];
/** Each row has a reader, the nodes on which it can run, and the keys that it asks for. */
const READERS: Record<string, [Reader, readonly (typeof EVERYWHERE)[number][], string[]?]> = {
  "a read to the end": [toEnd({}), EVERYWHERE],
  "a read of the disk": [toEnd({ from: "disk" }), ["keeper"]],
  "a read of the last events": [toEnd({ last: 3 }), EVERYWHERE],
  "a read since a time": [toEnd({ since: 1 }), EVERYWHERE],
  "a read of a key": [toEnd({ key: LOST }), EVERYWHERE, [LOST]],
  "a read of a key's last event": [toEnd({ key: LOST, last: 1 }), MEMBERS, [LOST]],
  "a named reader that is not live": [toEnd({ reader: "billing" }), MEMBERS],
  "a live reader": [live({}, "a reader"), EVERYWHERE],
  "a named live reader": [live({ reader: "billing" }, "the reader billing"), MEMBERS],
  "a table": [
    async (node) => {
      const table = await node.table("sales");
      expect(table.hasMissedEvents).toBe(table.size < 3);
      return { keys: [...table].map(([key]) => key), lost: warned(node, "the table") };
    },
    EVERYWHERE,
  ],
  "a sink": [
    async (node, mesh) => {
      const { keys, lost } = startSink(node, mesh);
      await mesh.sleep(8_000);
      return { keys, lost: lost() };
    },
    ["member"],
  ],
  "a group": [
    async (node, mesh) => {
      const keys: Outcome["keys"][number][] = [];
      await node.work("sales", { group: "billing" }, ({ key }) => void keys.push(key));
      await mesh.sleep(8_000);
      return { keys, lost: warned(mesh.machine("office").node!, "the group billing") };
    },
    ["member"],
  ],
  derive: [
    async (node, mesh) => {
      await node.derive({ from: "sales", to: "totals" }, (event) => event.text());
      const results = follow(node, {}, "totals");
      await mesh.sleep(8_000);
      return { keys: results.map((event) => event.json() as string), lost: warned(node, "derive") };
    },
    ["member"],
  ],
};

function checkCell(name: string, place: (typeof EVERYWHERE)[number], copy: (typeof COPIES)[number]): Promise<void> {
  return VirtualMesh.test(async (mesh) => {
    const [read, , asked = [BEFORE, LOST, AFTER]] = READERS[name]!;
    const { office } = await flipABit(mesh, copy);
    const node = place === "keeper" ? office : mesh.start("page", place === "leaf" ? { leaf: {} } : {});
    const { keys, lost } = await read(node, mesh);
    const expected = copy === "nobody" ? asked.filter((key) => key !== LOST) : asked;
    expect({ place, keys: keys.toSorted(), lost }).toEqual({
      place,
      keys: expected.toSorted(),
      lost: +(copy === "nobody"),
    });
  });
}

describe.each(COPIES)("if %s has a copy of a damaged event", (copy) => {
  // The readers cannot tell the two kinds of writers apart, so one reader is enough for the leaf.
  const names = Object.keys(READERS).slice(0, copy.endsWith("leaf") ? 1 : undefined);
  test.each(names)("%s gets the event or is told of its loss", async (name) => {
    for (const place of READERS[name]![1]) await checkCell(name, place, copy);
  });
});

test("the table above finds a keeper whose answer omits the loss", async () => {
  const restore = PLANTED_FAULTS["answer-with-losses"]();
  await expect(checkCell("a read to the end", "member", "nobody").finally(restore)).rejects.toThrow("deeply equal");
});

test("a loss fails only the reads that it can concern, and the error names its period", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, timesMs } = await flipABit(mesh, "nobody");
    const lost = { count: 1, fromMs: timesMs[0], toMs: timesMs[2] };
    await expect(textsOf(office, "sales")).rejects.toMatchObject({ lost });
    await office.append("sales", "new", { key: "new" });
    for (const node of [office, mesh.start("page"), mesh.start("truck", { leaf: {} })]) {
      for (const options of [{ last: 1 }, { since: timesMs[2]! + 1 }, { key: "new" }])
        expect(await textsOf(node, "sales", options)).toEqual(["new"]);
      await expect(textsOf(node, "sales", { last: 3 })).rejects.toMatchObject({ lost });
      await expect(textsOf(node, "sales", { until: timesMs[1] })).rejects.toMatchObject({ lost });
      expect(await textsOf(node, "sales", { until: timesMs[0]! - 1 })).toEqual([]);
      for await (const { position } of node.read("sales", { last: 1, live: false }))
        expect(await textsOf(node, "sales", { after: position })).toEqual([]);
    }
    expect(await textsOf(office, "sales", { reader: "billing", last: 0 })).toEqual([]);
  }));

test.each(["nothing", "lost", "missing"])("a loss outlives a restart with damage in: %s", (file) =>
  VirtualMesh.test(async (mesh) => {
    const { office } = await flipABit(mesh, "nobody");
    await expect(textsOf(office, "sales")).rejects.toMatchObject(ONE_LOST);
    office.crash({ losesPower: true });
    if (file !== "nothing") mesh.machine("office").drive.diskAt(folderOfTopic("sales")).damage(file, 30);
    const restarted = mesh.start("office");
    // The log knows of the loss before any read comes across the damaged batch.
    expect((await logOf(mesh, "office")).missing.count).toBe(1);
    await expect(textsOf(restarted, "sales")).rejects.toMatchObject(ONE_LOST);
  }),
);

const logOf = async (mesh: VirtualMesh, name: string) =>
  (await mesh.machine(name).node!.events.topic("sales").gate()) as Log;

test("an empty keeper inherits the loss, which ends when the writer returns", () =>
  VirtualMesh.test(async (mesh) => {
    const { office } = await flipABit(mesh, "nobody");
    const branch = mesh.start("branch", { keep });
    await listEachOther(mesh, office, branch);
    await expect(textsOf(branch, "sales")).rejects.toMatchObject(ONE_LOST);
    await Promise.all([office.close(), branch.close()]);
    mesh.start("branch");
    const page = mesh.start("page");
    const [table, sink] = [await page.table("sales"), startSink(page, mesh)];
    await mesh.until(() => sink.lost() === 1 && table.hasMissedEvents);
    mesh.start("till");
    await mesh.until(() => sink.lost() === 0 && sink.keys.length === 3 && !table.hasMissedEvents && table.has(LOST));
    expect(await textsOf(page, "sales")).toHaveLength(3);
  }));

test("a compacted table that lacks events says so after their loss is accepted", () =>
  VirtualMesh.test(async (mesh) => {
    const { office } = await flipABit(mesh, "nobody", { keep: { sales: { compact: true } } });
    const tables = [await office.table("sales"), await mesh.start("page").table("sales")];
    await (await logOf(mesh, "office")).integrity.acceptLoss();
    await mesh.sleep(5_000);
    tables.push(await mesh.start("desk").table("sales"));
    expect(tables.map(({ size, hasMissedEvents }) => [size, hasMissedEvents])).toEqual(Array(3).fill([2, true]));
  }));

test("the problem of missing events counts only the events that have not come back", () =>
  VirtualMesh.test(async (mesh) => {
    const first = mesh.start("office", { keep });
    for (const name of ["berlin", "paris"]) {
      const till = mesh.start(name);
      for (const text of [`sold in ${name}`, AFTER]) await till.append("sales", text, { copies: 1 });
      await till.close();
      await damageText(mesh, "office", "sales", `sold in ${name}`);
    }
    await (await logOf(mesh, "office")).integrity.check();
    await first.close();
    const { problems } = mesh.start("office").host;
    const says = (text: string) => problems.list().some(({ message }) => message.includes(text));
    await mesh.until(() => says("misses 2 events"));
    mesh.start("berlin");
    await mesh.until(() => says("misses 1 event"), 30_000);
  }));

test("a loss outlives a compaction", () =>
  VirtualMesh.test(async (mesh) => {
    const { office } = await flipABit(mesh, "nobody", { keep: { sales: { compact: true } }, fileBytes: 1_000 });
    for (let n = 0; n < 60; n++) await office.append("sales", n, { key: "count" });
    const log = await logOf(mesh, "office");
    await log.retention.compact();
    expect(log.deleted.count).toBeGreaterThan(0);
    await office.close();
    await expect(textsOf(mesh.start("office"), "sales")).rejects.toMatchObject(ONE_LOST);
  }));

test("a writer's lost last events count once in missed, also after the loss is accepted", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", { keep }), mesh.start("till")];
    for (const text of [BEFORE, LOST]) await till.append("sales", text, { copies: 1 });
    await till.close();
    await office.append("sales", AFTER);
    await damageText(mesh, "office", "sales", LOST);
    const missed = (events: readonly TopicEvent[]) => events.reduce((sum, event) => sum + event.missed, 0);
    const page = mesh.start("page");
    const early = follow(page);
    await mesh.until(() => warned(page, "a reader") === 1);
    const readers = [early, follow(office), follow(page)];
    for (const n of [1, 2]) await office.append("sales", n);
    await mesh.until(() => readers.every(({ length }) => length === 4));
    readers.push(follow(page, { after: early.at(-2)!.position }));
    await mesh.until(() => readers[3]!.length === 1);
    expect(readers.map(missed)).toEqual([1, 1, 1, 0]);

    await (await logOf(mesh, "office")).integrity.acceptLoss();
    await office.close();
    for (const node of [mesh.start("office"), page]) {
      const events: TopicEvent[] = [];
      for await (const event of node.read("sales", { live: false })) events.push(event);
      expect([events.length, missed(events)]).toEqual([4, 1]);
    }
  }));

test("a read with until counts an accepted loss once, although it skips the writer's next event", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, timesMs } = await flipABit(mesh, "nobody");
    await expect(textsOf(office, "sales")).rejects.toMatchObject(ONE_LOST);
    await (await logOf(mesh, "office")).integrity.acceptLoss();
    for (const node of [office, mesh.start("page")]) {
      const read = async (options: ReadTopicOptions) => {
        const events: TopicEvent[] = [];
        for await (const event of node.read("sales", { live: false, ...options })) events.push(event);
        return events;
      };
      const [upToLoss, all] = [await read({ until: timesMs[1] }), await read({ until: timesMs[2] })];
      const rest = await read({ after: upToLoss[0]!.position });
      const counts = [upToLoss, all, rest].map((events) => events.map(({ missed }) => missed).sort());
      expect(counts).toEqual([[1], [0, 1], [0]]);
    }
  }));

test.each([{ days: 0.05 }, { bytes: 3_000 }])("a loss ends when the limit %o would have deleted the events", (limits) =>
  VirtualMesh.test(async (mesh) => {
    const { office } = await flipABit(mesh, "nobody", { keep: { sales: limits }, fileBytes: 1_000 });
    await office.append("sales", 0);
    await expect(textsOf(office, "sales")).rejects.toMatchObject(ONE_LOST);
    await mesh.sleep("days" in limits ? 0.06 * DAY_MS : 1_000);
    for (let n = 0; n < 40; n++) await office.append("sales", n);
    await mesh.sleep(1_000);
    expect(await textsOf(office, "sales")).toContain("39");
  }),
);

test("a named reader goes on if its newest stored position is lost", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    await office.appendAll("sales", [1, 2]);
    for await (const event of office.read("sales", { reader: "billing", live: false })) await event.done();
    for await (const event of office.read("sales", { reader: "audit", live: false })) await event.done();
    await damageText(mesh, "office", groupsTopicOf("sales"), "billing");
    expect(await textsOf(mesh.start("page"), "sales", { reader: "billing" })).toEqual(["1", "2"]);
    expect(mesh.machine("page").node!.notices).toMatchObject([
      { kind: "events-lost", topic: groupsTopicOf("shop/sales") },
    ]);
  }));

test("a group goes on if its stored progress is lost", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, done] = [mesh.start("office", { keep }), new Set<string>()];
    await office.append("sales", "old");
    await office.work("sales", { group: "billing" }, (event) => void done.add(event.text()));
    await mesh.until(() => done.has("old"));
    await office.close();
    await damageText(mesh, "office", groupsTopicOf("sales"), "billing");
    const restarted = mesh.start("office");
    await restarted.append("sales", "new");
    await restarted.work("sales", { group: "billing" }, (event) => void done.add(event.text()));
    await mesh.until(() => done.has("new"));
    expect(restarted.notices).toContainEqual(expect.objectContaining({ kind: "events-lost" }));
  }));

test("a read fails if the damage came while the keeper was off after a power cut", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    for (const text of [BEFORE, LOST, AFTER]) await office.append("sales", text);
    office.crash({ losesPower: true });
    await damageText(mesh, "office", "sales", LOST);
    await expect(textsOf(mesh.start("office"), "sales")).rejects.toMatchObject(ONE_LOST);
  }));
