import { env } from "node:process";
import { backUp, damageText, folderOfTopic, restore, VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import { expect, test } from "vitest";
import { LedgerWatch } from "../testing/ledger-watch.js";
import type { Ledger } from "./ledger.js";

const FOLDER = folderOfTopic("sales");
const keep = ["sales"];
const IS_FULL = env.MESH_TEST_FULL === "1";

async function appendEach(node: VirtualNode, count: number, text = "sale", keys = 0): Promise<void> {
  for (let at = 0; at < count; at++) await node.append("sales", `${text} ${at}.`, keys ? { key: `k${at % keys}` } : {});
}

/** Appends events with a key each, in few batches. */
const appendMany = (node: VirtualNode, count: number, keys = count) =>
  node.appendAll("sales", upTo(count), { labels: (n) => ({ key: `k${Number(n) % keys}` }) });

const numbersIn = (events: Map<number, string> | undefined) =>
  [...events!.values()].map((id) => Number(id.split("/")[2]));
const upTo = (last: number, first = 1) => Array.from({ length: last - first + 1 }, (_, at) => first + at);
const countOf = (ledger: Ledger) =>
  upTo(ledger.partitions - 1, 0).reduce((sum, at) => sum + ledger.endOf(at) - ledger.base, 0);
const logOf = async (node: VirtualNode) => (await node.events.topic("sales").followed()).log;
const pagesOf = async (mesh: VirtualMesh) => {
  const disk = mesh.machine("office").drive.diskAt(FOLDER);
  const names = (await disk.list()).filter((name) => name.includes("pages"));
  return { disk, names, bytes: names.reduce((sum, name) => sum + disk.bytesOf(name).length, 0) };
};

test("events keep their offsets through a restart, and those from a run without the port follow", () =>
  VirtualMesh.test(async (mesh) => {
    const watch = new LedgerWatch();
    let office = mesh.start("office", { keep });
    await appendEach(office, 3);
    const first = await watch.open(office, "sales");
    await office.append("sales", "expired", { expiresMs: 1 });
    expect([...(await watch.read(first))[0]!.keys()]).toEqual(upTo(3, 0).map((at) => first.base + at));
    expect(first.base % 1e12).toBe(0);
    const { epoch } = first;
    expect(await office.close()).toMatchObject({ timers: 0, files: 0 });
    office = mesh.start("office");
    await appendEach(office, 2);
    await office.close();
    mesh.machine("office").clockErrorMs = -86_400_000;
    const second = await watch.open(mesh.start("office"), "sales", 6);
    expect(numbersIn((await watch.read(second))[0])).toEqual(upTo(6));
    expect([second.base, second.partitions, second.epoch > epoch]).toEqual([first.base, 1, true]);
    expect(second.endOfEpoch(0, epoch)).toEqual({ epoch, end: first.base + 4 });
    expect(second.epochAt(0, first.base + 4)).toEqual({ epoch: second.epoch, end: first.base + 6 });
    expect([watch.conflicts, watch.lines]).toEqual([[], []]);
  }));

test("a ledger finds runs, times and positions in many pages of 64 partitions", () =>
  VirtualMesh.test(async (mesh) => {
    const [watch, office] = [new LedgerWatch(), mesh.start("office", { keep })];
    const ledger = await watch.open(office, "sales", 64, { isTestMode: true });
    await appendMany(office, 4_000);
    await mesh.sleep(1_000);
    const [middle, middleMs] = [upTo(63, 0).map((at) => ledger.endOf(at)), office.host.clock.wallMs()];
    await appendMany(office, 4_000);
    await mesh.sleep(300_000);
    const partitions = await watch.read(ledger);
    expect(partitions.flatMap(numbersIn).sort((a, b) => a - b)).toEqual(upTo(8_000));
    expect([...partitions[5]!.keys()]).toEqual(upTo(ledger.endOf(5) - 1, 0));
    expect(await ledger.firstAtTime(5, middleMs, 0)).toBe(middle[5]);
    expect(await ledger.firstAtTime(5, 0, 7)).toBe(7);
    expect(await ledger.firstAtTime(5, middleMs + 60_000, 0)).toBeUndefined();
    const [, incarnation, n] = partitions[5]!.get(9)!.split("/");
    expect(await ledger.offsetOf({ incarnation: incarnation!, n: Number(n) })).toBe(9);
    const early = await ledger.positionBelow(middle.with(5, 9));
    expect([early.position.count, early.sequence]).toEqual([Number(n) - 1, Number(n) - 1]);
    expect((await ledger.positionBelow(middle, early)).position.count).toBe(4_000);
    const last = middle.map((_, at) => ledger.endOf(at) - Number(at === 5));
    expect((await ledger.positionBelow(last)).position.count).toBe(numbersIn(partitions[5]).at(-1)! - 1);
    expect((await pagesOf(mesh)).bytes).toBe(2 * 4_096);
  }));

test("a writer's single appends cause no write of its ledger", () =>
  VirtualMesh.test(async (mesh) => {
    const [watch, till] = [new LedgerWatch(), mesh.start("till")];
    const ledger = await watch.open(till, "sales");
    await till.append("sales", "first");
    await mesh.sleep(1_000);
    const stored = () => mesh.machine("till").drive.textsAt(FOLDER).get("offsets");
    const before = stored();
    for (let at = 0; at < 20; at++) await till.append("sales", "next").then(() => mesh.sleep(60_000));
    expect([stored(), countOf(ledger)]).toEqual([before, 21]);
  }));

test.each([
  ["retention", { bytes: 40_000 }],
  ["compaction", { compact: true }],
])("the pages shrink with %s", (how, limits) =>
  VirtualMesh.test(async (mesh) => {
    const [watch, office] = [new LedgerWatch(), mesh.start("office", { keep: { sales: limits }, fileBytes: 10_000 })];
    const ledger = await watch.ledgersOf(office).open(office.events.topic("sales"), 100);
    // Each round would add a page.
    for (let round = 0; round < 14; round++) await appendMany(office, 2_000, 10).then(() => mesh.sleep(20_000));
    const events = (await watch.read(ledger)).flatMap(numbersIn);
    const { names, bytes } = await pagesOf(mesh);
    expect(names.length).toBeLessThan(2);
    expect(bytes).toBeLessThanOrEqual(5 * 4_096);
    expect(countOf(ledger)).toBe(28_000);
    const { held } = await logOf(office);
    const starts = upTo(99, 0).reduce((sum, at) => sum + ledger.startOf(at) - ledger.base, 0);
    expect(starts).toBe(how === "retention" ? 28_000 - held.count : 0);
    expect(
      events
        .slice()
        .sort((a, b) => a - b)
        .slice(-10),
    ).toEqual(upTo(28_000, 27_991));
    expect(watch.lines).toEqual([]);
  }),
);

test("a consumer at the old end is out of range if retention deleted events while the port was off", () =>
  VirtualMesh.test(async (mesh) => {
    const watch = new LedgerWatch();
    let office = mesh.start("office", { keep: { sales: { bytes: 2_000 } }, fileBytes: 500 });
    const first = await watch.open(office, "sales");
    await appendEach(office, 2);
    await office.close();
    office = mesh.start("office");
    await appendEach(office, 30);
    const second = await watch.open(office, "sales");
    expect(second.base).toBe(first.base);
    expect(second.startOf(0)).toBeGreaterThan(first.endOf(0));
  }));

test.each([true, false])("deleted events that come back get offsets, with a warning (had offsets: %s)", (had) =>
  VirtualMesh.test(async (mesh) => {
    const watch = new LedgerWatch();
    mesh.start("vault", { keep });
    const office = mesh.start("office", { keep: { sales: { bytes: 2_000 } }, fileBytes: 500 });
    if (had) await watch.open(office, "sales");
    for (let at = 0; at < 20; at++) await appendEach(office, 1).then(() => mesh.sleep(3_000));
    if (!had) await watch.open(office, "sales");
    const { count } = (await logOf(office)).deleted;
    expect(count).toBeGreaterThan(0);
    await office.close();
    const ledger = await watch.open(mesh.start("office", { keep: { sales: {} } }), "sales");
    await mesh.sleep(120_000);
    expect(numbersIn((await watch.read(ledger))[0])).toEqual([...upTo(20, count + 1), ...upTo(count)]);
    const words = had ? "a second time" : "out of order";
    expect(watch.lines).toEqual([expect.stringContaining(words), `${watch.lines[0]} (10 times so far)`]);
  }),
);

test("a failing bucket does not hold up a writer whose deleted events the archive does not have", () =>
  VirtualMesh.test(async (mesh) => {
    const watch = new LedgerWatch();
    let office = mesh.start("office", { keep: { sales: { bytes: 2_000 } }, fileBytes: 500 });
    const first = await watch.open(office, "sales");
    await appendEach(office, 20);
    await mesh.until(() => first.startOf(0) > first.base);
    await office.close();
    mesh.bucket.outage = "refuses";
    office = mesh.start("office", { keep: { sales: { archive: true } } });
    await office.append("sales", "before the port starts");
    expect(numbersIn((await watch.read(await watch.open(office, "sales")))[0]).at(-1)).toBe(21);
  }));

test("archived events get the first offsets, and a failing bucket holds up only their writer", () =>
  VirtualMesh.test(async (mesh) => {
    const options = { keep: { sales: { archive: true, bytes: 1_000 } }, fileBytes: 500, archiveEveryMs: 1_000 };
    const [watch, till] = [new LedgerWatch(), mesh.start("till")];
    let office = mesh.start("office", options);
    for (let at = 0; at < 8; at++) await appendEach(till, 3).then(() => mesh.sleep(60_000));
    expect((await logOf(office)).deleted.count).toBeGreaterThan(0);
    await office.close();
    mesh.bucket.outage = "refuses";
    office = mesh.start("office");
    const ledger = await watch.open(office, "sales");
    await till.append("sales", "later", { copies: 1 });
    await office.append("sales", "own");
    expect(numbersIn((await watch.read(ledger))[0])).toEqual([1]);
    mesh.bucket.outage = undefined;
    await mesh.until(() => countOf(ledger) === 26);
    await mesh.sleep(120_000);
    expect(numbersIn((await watch.read(ledger))[0])).toEqual([1, ...upTo(25)]);
  }));

test("a new keeper numbers the events that other keepers have archived before their writer's next events", () =>
  VirtualMesh.test(async (mesh) => {
    const options = { keep: { sales: { archive: true, bytes: 1_000 } }, fileBytes: 500, archiveEveryMs: 1_000 };
    const [watch, till, vault] = [new LedgerWatch(), mesh.start("till"), mesh.start("vault", options)];
    for (let at = 0; at < 4; at++) await appendEach(till, 3).then(() => mesh.sleep(60_000));
    await vault.close();
    await till.close();
    mesh.bucket.outage = "refuses";
    const ledger = await watch.open(mesh.start("office", options), "sales");
    await mesh.sleep(5_000);
    expect(ledger.isCurrent).toBe(true);
    mesh.bucket.outage = undefined;
    await mesh.until(() => countOf(ledger) > 0);
    await mesh.start("till").append("sales", "next", { copies: 1 });
    await mesh.until(() => countOf(ledger) === 13);
    expect([numbersIn((await watch.read(ledger))[0]), ledger.startOf(0)]).toEqual([upTo(13), ledger.base]);
  }));

test("a repaired event keeps its offset, and one that was lost without an offset gets it when it is back", () =>
  VirtualMesh.test(async (mesh) => {
    const [watch, vault] = [new LedgerWatch(), mesh.start("vault", { keep })];
    let office = mesh.start("office", { keep });
    await appendEach(office, 3, "old");
    await mesh.sleep(30_000);
    await Promise.all([vault.close(), office.close()]);
    await damageText(mesh, "office", "sales", "old 0.");
    office = mesh.start("office");
    const ledger = await watch.open(office, "sales");
    expect(numbersIn((await watch.read(ledger))[0])).toEqual([2, 3]);
    await damageText(mesh, "office", "sales", "old 1.");
    await (await logOf(office)).integrity.check();
    mesh.start("vault");
    await mesh.until(async () => (await logOf(office)).held.count === 3);
    expect(numbersIn((await watch.read(ledger))[0])).toEqual([2, 3, 1]);
    office.crash({ losesPower: true });
    const again = await watch.open(mesh.start("office"), "sales");
    expect([numbersIn((await watch.read(again))[0]), watch.bases.size]).toEqual([[2, 3, 1], 1]);
  }));

const ACCIDENTS: [string, (mesh: VirtualMesh) => unknown][] = [
  ["the newest part of the log is damaged", (mesh) => damageText(mesh, "office", "sales", "late 1.")],
  ["its ledger is missing", (mesh) => mesh.machine("office").drive.textsAt(FOLDER).clear()],
  [
    "its ledger is damaged",
    (mesh) => mesh.machine("office").drive.textsAt(FOLDER).set("offsets", "{").set("offsets.copy", "{"),
  ],
  ["of its Kafka ledger is missing", (mesh) => pagesOf(mesh).then(({ disk, names }) => disk.remove(names[0]!))],
  [
    "has since been deleted, compacted or cut",
    async (mesh) => {
      const office = mesh.start("office", { keep: { sales: { bytes: 1_000 } }, fileBytes: 500 });
      await appendEach(office, 10).then(() => mesh.sleep(30_000));
      await office.close();
    },
  ],
];

test.each(ACCIDENTS)("after a crash, a new range begins with the warning %j", (why, accident) =>
  VirtualMesh.test(async (mesh) => {
    const [watch, office] = [new LedgerWatch(), mesh.start("office", { keep })];
    await watch.open(office, "sales", 2);
    const { clusterId } = watch.ledgers;
    await appendMany(office, why.includes("Kafka ledger") ? 8_000 : 1);
    await (await logOf(office)).following.follower!.check();
    await appendEach(office, 3, "late");
    office.crash();
    await accident(mesh);
    await watch.read(await watch.open(mesh.start("office"), "sales", 2));
    expect([watch.bases.size, watch.conflicts, watch.lines]).toEqual([2, [], [expect.stringContaining(why)]]);
    expect(watch.ledgers.clusterId).not.toBe(clusterId);
  }),
);

test.each([
  ["keeps the range", 0, 1],
  ["of confirmed events costs the range", 1_000, 2],
])("a sector of zeros in the middle of the last write %s", (_, pauseMs, ranges) =>
  VirtualMesh.test(async (mesh) => {
    const [watch, office] = [new LedgerWatch(), mesh.start("office", { keep })];
    const { base, epoch } = await watch.ledgersOf(office).open(office.events.topic("sales"), 1);
    await appendEach(office, 1).then(() => mesh.sleep(1_000));
    await appendEach(office, 3, "x".repeat(1_500)).then(() => mesh.sleep(pauseMs));
    office.crash();
    const disk = mesh.machine("office").drive.diskAt(FOLDER);
    await disk.create("0000000001.log", Buffer.from(disk.bytesOf("0000000001.log")).fill(0, 2_560, 3_072));
    // The process that finds the damage has no port.
    const next = mesh.start("office");
    await logOf(next).then(() => next.close());
    const ledger = await watch.open(mesh.start("office"), "sales");
    expect([numbersIn((await watch.read(ledger))[0]), watch.bases.add(base).size]).toEqual([[1, 2, 4], ranges]);
    if (ranges === 1) expect(ledger.endOfEpoch(0, epoch)?.end).toBe(base + 2);
  }),
);

test("offsets outlive one copy of the checkpoint, and the port's file of ranges", () =>
  VirtualMesh.test(async (mesh) => {
    const [watch, office] = [new LedgerWatch(), mesh.start("office", { keep })];
    const { epoch } = await watch.open(office, "sales");
    await appendEach(office, 3);
    office.crash();
    const machine = Object.assign(mesh.machine("office"), { clockErrorMs: -86_400_000 });
    machine.drive.textsAt(FOLDER).set("offsets", "{");
    machine.drive.textsAt("kafka").set("ranges.json", "{").set("ranges.json.copy", "{");
    const ledger = await watch.open(mesh.start("office"), "sales");
    expect([countOf(ledger), watch.bases.size, ledger.epoch > epoch]).toEqual([3, 1, true]);
    expect(watch.lines).toEqual([expect.stringContaining("new cluster id")]);
  }));

test("the scrub reports a damaged page, and a read of that page ends the range", () =>
  VirtualMesh.test(async (mesh) => {
    const watch = new LedgerWatch();
    let office = mesh.start("office", { keep });
    await watch.ledgersOf(office).open(office.events.topic("sales"), 100);
    await appendMany(office, 8_000);
    await office.close();
    office = mesh.start("office", { keep, scrubEveryMs: 60_000 });
    const read = async () => watch.read(await watch.ledgers.open(office.events.topic("sales"), 1));
    await watch.ledgersOf(office).open(office.events.topic("sales"), 1);
    const { disk, names } = await pagesOf(mesh);
    disk.damage(names[0]!, 4_096 + 2_000);
    await mesh.until(() =>
      office.notices.some((notice) => "error" in notice && /pages.* damaged/.test(`${notice.error}`)),
    );
    await office.close();
    office = mesh.start("office", { keep });
    watch.ledgersOf(office);
    await expect(read()).rejects.toThrow("is damaged");
    expect((await read()).flatMap(numbersIn)).toHaveLength(8_000);
    expect(watch.lines).toEqual([expect.stringContaining("new offsets")]);
  }));

test("an unreadable page ends the range only after a minute, and not while the whole disk fails", () =>
  VirtualMesh.test(async (mesh) => {
    const watch = new LedgerWatch();
    let office = mesh.start("office", { keep });
    const open = () => watch.ledgers.open(office.events.topic("sales"), 100);
    watch.ledgersOf(office);
    const { base } = await open();
    await appendMany(office, 8_000);
    await office.close();
    office = mesh.start("office");
    await logOf(office);
    watch.ledgersOf(office);
    const { drive } = mesh.machine("office");
    drive.setFailingReads((path) => path.includes("pages"));
    await expect(open()).rejects.toThrow("i/o error");
    drive.setFailingReads(false);
    const ledger = await open();
    const read = async () => ledger.runsFrom(0, base);
    drive.setFailingReads(true);
    await expect(read()).rejects.toThrow("i/o error");
    await mesh.sleep(61_000);
    await expect(read()).rejects.toThrow("i/o error");
    expect([ledger.base, ledger.isClosed]).toEqual([base, false]);
    drive.setFailingReads((path) => path.includes("pages"));
    await expect(read()).rejects.toThrow("is damaged");
    expect((await open()).base).not.toBe(base);
  }));

test("after a restore, the old epoch ends where the backup ends, even if events came back without the port", () =>
  VirtualMesh.test(async (mesh) => {
    const [watch, till] = [new LedgerWatch(), mesh.start("till")];
    let office = mesh.start("office", { keep });
    const { base, epoch } = await watch.open(office, "sales");
    await appendEach(office, 3);
    const texts = mesh.machine("office").drive.textsAt(FOLDER);
    const [files, oldTexts] = [await backUp(mesh, "office", "sales"), new Map(texts)];
    await appendEach(till, 4).then(() => mesh.sleep(1_000));
    office.crash();
    await restore(mesh, "office", "sales", files);
    for (const [name, text] of oldTexts) texts.set(name, text);
    office = mesh.start("office");
    await mesh.until(async () => (await logOf(office)).held.count === 7);
    await office.close();
    const ledger = await watch.open(mesh.start("office"), "sales");
    await watch.read(ledger);
    expect([ledger.endOfEpoch(0, epoch), ledger.endOf(0)]).toEqual([{ epoch, end: base + 3 }, base + 7]);
  }));

test("a restore repeats no epoch after a start at which the clock was ahead", () =>
  VirtualMesh.test(async (mesh) => {
    const machine = Object.assign(mesh.machine("office"), { clockErrorMs: 365 * 86_400_000 });
    const epochOfRun = async () => {
      const office = mesh.start("office");
      const { epoch } = new LedgerWatch().ledgersOf(office);
      await office.close();
      return epoch;
    };
    const ahead = await epochOfRun();
    machine.clockErrorMs = 0;
    const backup = new Map(machine.drive.textsAt("kafka"));
    const lost = await epochOfRun();
    for (const [name, text] of backup) machine.drive.textsAt("kafka").set(name, text);
    const restored = await epochOfRun();
    expect(restored).not.toBe(lost);
    expect(Math.min(lost, restored)).toBeGreaterThan(ahead);
  }));

test("a full disk stops neither deletions nor the offsets that were given", () =>
  VirtualMesh.test(async (mesh) => {
    const watch = new LedgerWatch();
    let office = mesh.start("office", { keep, fileBytes: 500 });
    await watch.open(office, "sales");
    await appendEach(office, 10).then(() => mesh.sleep(100));
    await appendEach(office, 1);
    office.crash();
    mesh.machine("office").drive.setFull(true);
    office = mesh.start("office", { keep: { sales: { bytes: 1_500 } }, fileBytes: 500 });
    const ledger = await watch.open(office, "sales");
    await mesh.until(() => ledger.startOf(0) > ledger.base);
    expect([countOf(ledger), ledger.isCurrent, watch.bases.size]).toEqual([11, true, 1]);
    mesh.machine("office").drive.setFull(false);
    await mesh.sleep(10_000);
    await office.append("sales", "next");
    expect(numbersIn((await watch.read(ledger))[0]).at(-1)).toBe(12);
  }));

test("a topic that a rule deletes loses its ledger, and gets another range when it is used again", () =>
  VirtualMesh.test(async (mesh) => {
    const [watch, office] = [new LedgerWatch(), mesh.start("office", { keep })];
    const first = await watch.open(office, "sales", 3);
    await appendEach(office, 2);
    mesh.signRules([{ topic: "sales", isDeleted: true }], "office");
    await mesh.sleep(10_000);
    expect([first.isClosed, mesh.machine("office").drive.foldersAt("topics/shop")]).toEqual([true, []]);
    mesh.signRules([], "office");
    await mesh.sleep(10_000);
    const second = await watch.ledgers.open(office.events.topic("sales"), 2);
    expect([second.partitions, second.base === first.base, watch.lines]).toEqual([2, false, []]);
  }));

const LIMITS = [{}, { bytes: 3_000 }, { compact: true }, { archive: true, bytes: 2_000 }];

/** Ends the process at a random moment of a write, a deletion or a recovery. Every other seed also has accidents. */
test.each(IS_FULL ? upTo(100) : [2, 4])("no offset names two events, and no event lacks one, in schedule %i", (seed) =>
  VirtualMesh.test(async (mesh) => {
    const { random } = mesh;
    const limits = LIMITS[(seed >> 1) % LIMITS.length]!;
    const options = { keep: { sales: limits }, fileBytes: 700, archiveEveryMs: 200 };
    const [watch, till, hasAccidents] = [new LedgerWatch(), mesh.start("till"), seed % 2 === 1];
    if (hasAccidents) mesh.start("vault", options);
    for (let round = 0; round < 8; round++) {
      const office = mesh.start("office", options);
      if (!hasAccidents || random.chance(0.8)) watch.open(office, "sales", 3).catch(() => {});
      for (const node of [office, till]) appendEach(node, random.int(12), `round ${round}`, 4).catch(() => {});
      await mesh.sleep(random.int([30, 300, 12_000][random.int(3)]!));
      if (office.life.isAlive && random.chance(0.5)) appendEach(office, 5, "last", 4).catch(() => {});
      await mesh.sleep(random.int(20));
      if (random.chance(0.2)) await office.close();
      else office.crash({ losesPower: random.chance(0.5) });
      if (hasAccidents && random.chance(0.4))
        await damageText(mesh, "office", "sales", `round ${random.int(round + 1)} ${random.int(6)}.`);
    }
    const office = mesh.start("office", options);
    const ledger = await watch.open(office, "sales", 3);
    await mesh.sleep(60_000);
    const partitions = await watch.read(ledger);
    const events = partitions.flatMap((each) => [...each.values()]);
    const lacking = (await logOf(office)).readable.copy();
    for (const [writer, incarnation, n] of events.map((id) => id.split("/")))
      lacking.remove(writer!, incarnation!, Number(n), Number(n));
    expect([watch.conflicts, lacking.count, new Set(events).size]).toEqual([[], 0, events.length]);
    if (hasAccidents) return;
    expect([watch.bases.size, watch.lines]).toEqual([1, []]);
    if (!("compact" in limits))
      expect(partitions.map(({ size }) => size)).toEqual([0, 1, 2].map((at) => ledger.endOf(at) - ledger.startOf(at)));
  }, seed),
);
