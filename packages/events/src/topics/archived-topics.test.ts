/** Tests archived topics through the API for programs and operators. Random faults are covered by the simulator. */
import { TOPIC_OPERATIONS } from "@meshwork/protocol";
import { expect, test, vi } from "vitest";
import type { KeepLimits, ReadTopicOptions } from "../api/types.js";
import { eventually, folderOfTopic, listEachOther, tellingNoTime, textsOf } from "../testing/topic-helpers.js";
import { type MachineOptions, VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";

const MINUTE_MS = 60_000;
const FOLDER = "shop/sales";
const FAILS = { code: "MESH_E_ARCHIVE" };
const numbers = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => `${from + at}`);
const ALL = numbers(0, 100);
const read = (node: VirtualNode, options?: ReadTopicOptions) => textsOf(node, "sales", options);
/**
 * Sorts the events of two writers by writer. The first writer's events are the numbers below 100. The sort is stable,
 * so it keeps each writer's order.
 */
const byWriter = (one: string, other: string) => Number(Number(one) >= 100) - Number(Number(other) >= 100);
const bytesAt = async (node: VirtualNode) =>
  (await node.events.figures()).find(({ topic }) => topic === "sales")!.bytes;
const namesIn = ({ bucket }: VirtualMesh) => bucket.namesIn(FOLDER).filter((name) => !name.startsWith("owner-"));
const pathOf = (mesh: VirtualMesh, index: number) => `${FOLDER}/${namesIn(mesh).at(index)}`;
const complaintsOf = ({ notices }: VirtualNode) =>
  notices.flatMap((each) =>
    /^(archive-fails|expiry-fails|progress-unarchived|damaged-progress|disk-full|unarchived-events|damaged-archive)$/.test(
      each.kind,
    )
      ? `${each.error.message} ${each.error.hint}`
      : [],
  );

/**
 * Returns the options of a keeper with an archive. Each archive object holds six events, and the keeper's disk holds
 * about twenty.
 */
const keeping = (limits: KeepLimits = {}, name = "sales"): MachineOptions => ({
  keep: { [name]: { archive: true, bytes: 4_000, ...limits } },
  fileBytes: 1_000,
  archiveEveryMs: MINUTE_MS,
});

/** Appends the events, and resolves with the time just before each append. */
async function sell(mesh: VirtualMesh, till: VirtualNode, texts: readonly string[]): Promise<number[]> {
  const times: number[] = [];
  for (const text of texts) {
    times.push(till.host.clock.wallMs());
    await till.append("sales", text, { copies: 1, key: `k${Math.floor(Number(text) / 10)}` });
    await mesh.sleep(200);
  }
  return times;
}

/**
 * Sets up a closed mesh that the till has already left. Only the office and the bucket still have the till's events and
 * the till's pass.
 */
async function shop(mesh: VirtualMesh, options = keeping()) {
  mesh.isClosed = true;
  const [office, till] = [mesh.start("office", options), mesh.start("till")];
  const times = await sell(mesh, till, ALL);
  await till.close();
  return { office, times };
}

async function replaced(mesh: VirtualMesh, options = keeping()) {
  const { office, times } = await shop(mesh, options);
  expect(await bytesAt(office)).toBeLessThan(5_000);
  expect(await office.close()).toEqual({ timers: 0, files: 0, streams: 0 });
  return { office: mesh.start("successor", options), times };
}

const scenario = (name: string, body: (mesh: VirtualMesh) => Promise<void>) =>
  test(name, () => VirtualMesh.test(body), 60_000);

for (const name of ["sales", "*"])
  scenario(`an empty keeper of ${name} serves all events to itself, to members and to leaves`, async (mesh) => {
    const { office, times } = await replaced(mesh, keeping({}, name));
    for (const node of [office, mesh.start("desk"), mesh.start("phone", { leaf: {} })]) {
      expect(await read(node)).toEqual(ALL);
      expect(await read(node, { last: 77 })).toEqual(ALL.slice(-77));
      expect(await read(node, { since: times[33] })).toEqual(ALL.slice(33));
      expect(await read(node, { key: "k2" })).toEqual(numbers(20, 30));
      expect(await read(node, { key: "k2", last: 3 })).toEqual(numbers(27, 30));
    }
    expect(await bytesAt(office)).toBeLessThan(2_000);
    expect(office.host.shares.pool("archiveObjects").taken).toBe(0);
  });

scenario("the events of a revoked writer stay readable", async (mesh) => {
  const { office } = await replaced(mesh);
  mesh.revoke("till", "successor");
  expect(await read(office)).toEqual(ALL);
});

scenario("since leaves out old events that arrived late", async (mesh) => {
  const [office, till, laptop] = [mesh.start("office", keeping()), mesh.start("till"), mesh.start("laptop")];
  tellingNoTime(office);
  mesh.machine("laptop").clockErrorMs = -10 * MINUTE_MS;
  const times = await sell(mesh, till, numbers(0, 40));
  await sell(mesh, laptop, ["500"]);
  await sell(mesh, till, numbers(40, 100));
  expect(await read(office, { since: times[10] })).toEqual(ALL.slice(10));
});

scenario("since notices a lost object although the next object has only older events", async (mesh) => {
  const [office, till, laptop] = [mesh.start("office", keeping()), mesh.start("till"), mesh.start("laptop")];
  tellingNoTime(office);
  mesh.machine("laptop").clockErrorMs = -10 * MINUTE_MS;
  const times = await sell(mesh, till, numbers(0, 12));
  await sell(mesh, laptop, numbers(100, 150));
  await office.close();
  mesh.bucket.objects.delete(pathOf(mesh, 1));
  await expect(read(mesh.start("office"), { since: times[8] })).rejects.toMatchObject(FAILS);
});

scenario("groups, tables and named readers get the history", async (mesh) => {
  const { office, times } = await replaced(mesh);
  const desk = mesh.start("desk");
  // biome-ignore lint/style/noRestrictedGlobals: the time comes from the virtual clock
  const middle = new Date(times[50]!);
  const done: Record<string, string[]> = { all: [], later: [], now: [] };
  for (const [group, from] of [
    ["now", "now"],
    ["all", undefined],
    ["later", middle],
  ] as const)
    await desk.work("sales", { group, from, parallel: 1 }, ({ text }) => void done[group]!.push(text()));
  const counts = () => Object.values(done).map(({ length }) => length);
  await eventually(mesh, () => expect(counts()).toEqual([100, 50, 0]));
  expect((await desk.table("sales")).size).toBe(10);
  for await (const event of desk.read("sales", { reader: "report" })) {
    if (event.text() === "21") break;
    await event.done();
  }
  await mesh.sleep(MINUTE_MS);
  const report = (await office.events.figures())[0]!.groups!.find(({ name }) => name === "report")!;
  expect(report.lost).toBeUndefined();
  expect(report.waiting).toBe(79);
  expect(await read(desk, { reader: "report" })).toEqual(ALL.slice(-report.waiting));
  expect(desk.notices.filter(({ kind }) => kind === "table-missed-events")).toEqual([]);
});

scenario("archived events count for completeness, also at a new keeper", async (mesh) => {
  const [office, till] = [mesh.start("office", keeping({}, "*")), mesh.start("till")];
  await sell(mesh, till, ALL);
  const second = mesh.start("second", keeping({}, "*"));
  await mesh.sleep(MINUTE_MS);
  const until = office.host.clock.wallMs();
  const { position } = await second.complete("sales", { until });
  expect(await read(second, { after: position })).toEqual([]);
  expect(await read(second)).toEqual(ALL);
});

scenario("a reader whom deletion overtakes misses nothing", async (mesh) => {
  const [office, till] = [mesh.start("office", keeping()), mesh.start("till")];
  await sell(mesh, till, ["0"]);
  const texts: string[] = [];
  for await (const event of office.read("sales")) {
    if (texts.push(event.text()) === 1) await sell(mesh, till, ALL.slice(1));
    if (event.text() === "99") break;
  }
  expect(texts).toEqual(ALL);
});

scenario("a paused reader gives its objects to other readers, and goes on later", async (mesh) => {
  const { office } = await shop(mesh);
  const { shares } = office.host;
  const texts: string[] = [];
  for await (const event of office.read("sales", { live: false })) {
    if (texts.push(event.text()) > 1) continue;
    await mesh.sleep(1_000);
    const { taken } = shares.pool("archiveObjects");
    expect(taken).toBeGreaterThan(2_000);
    const others = shares.own.count("archiveObjects", 2 ** 30);
    await mesh.until(() => shares.pool("archiveObjects").taken === others.amount);
    others.release();
  }
  expect(texts).toEqual(ALL);
});

scenario("three keepers upload each event once, and then send no request", async (mesh) => {
  const keepers = ["a", "b", "c"].map((name) => mesh.start(name, keeping({ days: 30 })));
  await listEachOther(mesh, ...keepers);
  await keepers[0]!.work("sales", { group: "checks" }, () => {});
  await sell(mesh, mesh.start("till"), ALL);
  await mesh.sleep(5 * MINUTE_MS);
  expect(namesIn(mesh)).toHaveLength(17);
  const { requestCount } = mesh.bucket;
  await mesh.sleep(20 * MINUTE_MS);
  for (const keeper of keepers) {
    expect(await bytesAt(keeper)).toBeLessThan(5_000);
    expect(await read(keeper, { last: 2 })).toEqual(["98", "99"]);
  }
  expect(mesh.bucket.requestCount).toBe(requestCount);
});

scenario("one user's reads of unknown topics cost few requests, and delay no other user", async (mesh) => {
  const [office, desk, other] = [mesh.start("office", keeping({}, "*")), mesh.start("desk"), mesh.start("other")];
  await listEachOther(mesh, office, desk, other);
  const before = mesh.bucket.requestCount;
  const reads = Promise.all(numbers(0, 130).map((n) => textsOf(desk, `unknown${n}`)));
  await mesh.sleep(5_000);
  expect(await read(other, { timeoutMs: 1_000 })).toEqual([]);
  expect(mesh.bucket.requestCount - before).toBeLessThanOrEqual(101);
  expect((await reads).flat()).toEqual([]);
  expect(await office.close()).toEqual({ timers: 0, files: 0, streams: 0 });
});

scenario("a keeper that was away gets the events in their order", async (mesh) => {
  const [away, till] = [mesh.start("away", keeping()), mesh.start("till")];
  mesh.start("office", keeping());
  await sell(mesh, till, ALL.slice(0, 10));
  mesh.split("away");
  await sell(mesh, till, ALL.slice(10));
  await mesh.sleep(20_000);
  await till.close();
  mesh.heal();
  await mesh.sleep(MINUTE_MS);
  expect(await read(away)).toEqual(ALL);
  expect(await read(away, { last: 40 })).toEqual(ALL.slice(-40));
});

scenario("a read that ends is complete at a keeper without the archive", async (mesh) => {
  await shop(mesh);
  const plain = mesh.start("plain", { keep: ["sales"] });
  expect(await read(plain)).toEqual(ALL);
  expect(await read(plain, { last: 77 })).toEqual(ALL.slice(-77));
  expect(await read(plain, { key: "k2", last: 1 })).toEqual(["29"]);
});

scenario("a leaf's read that ends is complete, whichever keeper the leaf uses first", async (mesh) => {
  await shop(mesh);
  mesh.start("plain", { keep: ["sales"] });
  await mesh.sleep(3_000);
  for (const name of ["phone", "truck", "van", "bike"]) expect(await read(mesh.start(name, { leaf: {} }))).toEqual(ALL);
});

scenario("a leaf that has the archived events reads on at a keeper without the archive", async (mesh) => {
  const { office } = await shop(mesh);
  const plain = mesh.start("plain", { keep: ["sales"] });
  let after = "";
  for await (const { position } of office.read("sales", { live: false })) after = position;
  await plain.append("sales", "tea", { copies: 1 });
  const served = vi.spyOn(plain.events.peerHandlers.streams, TOPIC_OPERATIONS.read);
  for (const name of ["phone", "truck", "van", "bike"])
    expect(await read(mesh.start(name, { leaf: {} }), { after })).toEqual(["tea"]);
  expect(new Set(served.mock.settledResults.map(({ type }) => type))).toEqual(new Set(["fulfilled"]));
});

scenario("without its bucket, a keeper takes events, deletes none, and fails reads of old ones", async (mesh) => {
  const { office } = await shop(mesh);
  mesh.bucket.outage = "refuses";
  await sell(mesh, mesh.start("till"), numbers(100, 150));
  expect(complaintsOf(office)).toEqual([expect.stringContaining("refuses")]);
  expect(await read(office, { last: 50 })).toEqual(numbers(100, 150));
  for (const node of [office, mesh.start("desk")]) await expect(read(node)).rejects.toMatchObject(FAILS);
  mesh.clock.after(10_000, () => (mesh.bucket.outage = undefined));
  expect((await office.read("sales")[Symbol.asyncIterator]().next()).value.text()).toBe("0");
  await eventually(mesh, async () => expect(await bytesAt(office)).toBeLessThan(5_000));
});

scenario("a new keeper serves no part of the history before it has reached its bucket", async (mesh) => {
  const { office } = await replaced(mesh);
  mesh.bucket.outage = "silent";
  await sell(mesh, mesh.start("other"), ["100"]);
  expect(await office.close()).toEqual({ timers: 0, files: 0, streams: 0 });
  mesh.bucket.outage = "refuses";
  const again = mesh.start("successor");
  await expect(read(again)).rejects.toMatchObject(FAILS);
  mesh.bucket.outage = undefined;
  expect((await read(again)).sort()).toEqual(numbers(0, 101).sort());
});

scenario("a new keeper remembers through power failures that it has not reached its bucket", async (mesh) => {
  await (await shop(mesh)).office.close();
  mesh.bucket.outage = "refuses";
  let successor = mesh.start("successor", keeping());
  await sell(mesh, mesh.start("other"), ["100"]);
  for (let failures = 0; failures < 10; failures++) {
    successor.crash({ losesPower: true });
    successor = mesh.start("successor");
    await expect(read(successor)).rejects.toMatchObject(FAILS);
  }
});

scenario("a new keeper with a full disk blames the disk, and serves the history when it has room", async (mesh) => {
  const { drive } = mesh.machine("successor");
  drive.setFull(true);
  const { office } = await replaced(mesh);
  await expect(read(office)).rejects.toMatchObject({ code: "MESH_E_DATA_DIR" });
  drive.setFull(false);
  await eventually(mesh, async () => expect(await read(office)).toEqual(ALL));
});

scenario("a restarted keeper wants no history back", async (mesh) => {
  await (await shop(mesh)).office.close();
  const [office] = [mesh.start("office"), mesh.start("till")];
  const { get } = mesh.bucket.requests;
  await mesh.sleep(MINUTE_MS);
  expect(mesh.bucket.requests.get - get).toBeLessThanOrEqual(2);
  expect(await mesh.machine("office").drive.diskAt(folderOfTopic("sales")).list()).not.toContain("lost");
  expect(await read(office)).toEqual(ALL);
});

scenario("a keeper that has lost its oldest file reads those events from the bucket, or not at all", async (mesh) => {
  await (await shop(mesh, keeping({ bytes: undefined }))).office.close();
  await mesh.machine("office").drive.diskAt(folderOfTopic("sales")).remove("0000000001.log");
  mesh.bucket.outage = "refuses";
  const office = mesh.start("office");
  await expect(read(office)).rejects.toMatchObject(FAILS);
  mesh.bucket.outage = undefined;
  expect(await read(office)).toEqual(ALL);
});

scenario("a keeper that closes uploads its events although an earlier upload hangs", async (mesh) => {
  let count = 0;
  mesh.bucket.faultOfUpload = () => (++count === 1 ? { landsAfterMs: Number.POSITIVE_INFINITY } : undefined);
  const office = mesh.start("office", keeping());
  await sell(mesh, mesh.start("till"), numbers(0, 10));
  expect(await office.close()).toEqual({ timers: 0, files: 0, streams: 0 });
  expect(namesIn(mesh)).toHaveLength(2);
});

scenario("a keeper that has lost a pass gets it from another keeper before it uploads", async (mesh) => {
  mesh.isClosed = true;
  const [office, till, plain] = [
    mesh.start("office", keeping()),
    mesh.start("till"),
    mesh.start("plain", { keep: ["sales"] }),
  ];
  await till.append("sales", "0", { copies: 2 });
  await till.close();
  office.crash();
  expect(mesh.machine("office").drive.textsAt("topics/shop").delete(".passes")).toBe(true);
  const again = mesh.start("office");
  await mesh.until(() => namesIn(mesh).length > 0, 3 * MINUTE_MS);
  await Promise.all([again.close(), plain.close()]);
  expect(await read(mesh.start("successor", keeping()))).toEqual(["0"]);
});

scenario("a keeper that has lost a pass gets it from an earlier object before it uploads", async (mesh) => {
  (await shop(mesh)).office.crash();
  mesh.machine("office").drive.textsAt("topics/shop").delete(".passes");
  const again = mesh.start("office");
  await mesh.until(() => namesIn(mesh).length === 17, 3 * MINUTE_MS);
  await again.close();
  expect(await read(mesh.start("successor", keeping()), { last: 2 })).toEqual(["98", "99"]);
});

scenario("a keeper takes the events of an object without passes once it has learnt the pass", async (mesh) => {
  mesh.isClosed = true;
  const [office, till] = [mesh.start("office", keeping()), mesh.start("till")];
  await sell(mesh, till, ["0"]);
  await till.close();
  office.crash();
  mesh.machine("office").drive.textsAt("topics/shop").delete(".passes");
  const again = mesh.start("office");
  await mesh.until(() => namesIn(mesh).length > 0, 3 * MINUTE_MS);
  await again.close();
  const successor = mesh.start("successor", keeping());
  await expect(read(successor)).rejects.toMatchObject({ code: "MESH_E_UNPROVEN_EVENTS" });
  await sell(mesh, mesh.start("other"), ["100"]);
  await expect(read(successor, { last: 1 })).rejects.toMatchObject({ code: "MESH_E_UNPROVEN_EVENTS" });
  await mesh.machine("till").drive.diskAt(folderOfTopic("sales")).remove("0000000001.log");
  await listEachOther(mesh, successor, mesh.start("till"));
  expect(await read(successor)).toEqual(["100", "0"]);
});

scenario("damaged uploads are repeated", async (mesh) => {
  let count = 0;
  mesh.bucket.faultOfUpload = () => ({ isDamaged: [1, 5, 6].includes(++count) });
  const { office } = await replaced(mesh);
  expect(await read(office)).toEqual(ALL);
  expect(complaintsOf(office)).toEqual([]);
});

for (const remedy of ["put back", "accepted"])
  scenario(`a lost object counts as missed, and stops deletions until it is ${remedy}`, async (mesh) => {
    const { office } = await shop(mesh);
    const path = pathOf(mesh, 2);
    const object = mesh.bucket.objects.get(path)!;
    mesh.bucket.objects.delete(path);
    let [count, missed] = [0, 0];
    for await (const event of office.read("sales", { live: false }))
      [count, missed] = [count + 1, missed + event.missed];
    expect([count, missed]).toEqual([94, 6]);
    expect(complaintsOf(office)).toEqual([expect.stringContaining("check sales --accept-loss")]);
    await sell(mesh, mesh.start("kiosk"), numbers(100, 150));
    expect(await bytesAt(office)).toBeGreaterThan(10_000);
    mesh.bucket.objects.set(remedy === "accepted" ? `${FOLDER}/lost-0000000003` : path, object);
    await eventually(mesh, async () => expect(await bytesAt(office)).toBeLessThan(5_000));
    expect(await read(office)).toHaveLength(remedy === "accepted" ? 144 : 150);
  });

scenario("a read fails if no later event can tell it of a damaged object", async (mesh) => {
  const { office } = await shop(mesh);
  await sell(mesh, mesh.start("other"), numbers(100, 150));
  mesh.bucket.damage(pathOf(mesh, 16));
  await expect(read(office)).rejects.toMatchObject(FAILS);
});

scenario("a read of a key fails if a damaged object may have events for it", async (mesh) => {
  const { office, times } = await shop(mesh);
  mesh.bucket.damage(pathOf(mesh, 4));
  for (const node of [office, mesh.start("desk")]) {
    for (const last of [1, undefined]) await expect(read(node, { key: "k2", last })).rejects.toMatchObject(FAILS);
    expect(await read(node, { key: "k5", last: 1 })).toEqual(["59"]);
    expect(await read(node, { key: "k5", since: times[50] })).toEqual(numbers(50, 60));
  }
});

scenario("a read of the last events counts those that a rollback of the bucket has removed", async (mesh) => {
  const { office, times } = await shop(mesh);
  for (const path of [...mesh.bucket.objects.keys()].slice(8)) mesh.bucket.objects.delete(path);
  for (const options of [{ since: times[60] }, { last: 45 }, { since: times[60] }]) {
    let missed = 0;
    for await (const event of office.read("sales", { live: false, ...options })) missed += event.missed;
    expect(missed).toBeGreaterThanOrEqual(24);
  }
});

scenario("at a new keeper, an old lost object fails only the reads that reach it", async (mesh) => {
  const { office, times } = await replaced(mesh);
  mesh.bucket.objects.delete(pathOf(mesh, 4));
  for (const node of [office, mesh.start("desk")]) {
    expect(await read(node, { key: "k9", last: 1 })).toEqual(["99"]);
    expect(await read(node, { key: "k5", since: times[50] })).toEqual(numbers(50, 60));
    for (const options of [{ last: 1 }, { since: times[26] }])
      await expect(read(node, { key: "k2", ...options })).rejects.toMatchObject(FAILS);
  }
});

scenario("a last object counts again if it is repaired after a new keeper has gone on", async (mesh) => {
  const { office } = await replaced(mesh);
  const path = pathOf(mesh, 16);
  const object = mesh.bucket.objects.get(path)!;
  mesh.bucket.objects.set(path, { ...object, body: object.body.subarray(0, 99) });
  await sell(mesh, mesh.start("other"), numbers(100, 150));
  await office.close();
  mesh.bucket.objects.set(path, object);
  const again = mesh.start("successor");
  expect((await read(again, { last: 60 })).sort(byWriter)).toEqual(numbers(90, 150));
  expect((await read(again)).sort(byWriter)).toEqual(numbers(0, 150));
});

for (const remedy of ["put back", "put back after twins", "accepted", "sent again"])
  scenario(`a damaged last object that no disk has fails reads until it is ${remedy}`, async (mesh) => {
    const { office } = await replaced(mesh);
    const { objects } = mesh.bucket;
    const path = pathOf(mesh, 16);
    const object = objects.get(path)!;
    objects.set(path, { ...object, body: object.body.subarray(0, 99) });
    if (remedy.endsWith("twins")) objects.set(pathOf(mesh, 15).replace(/-\w+/, `-${"f".repeat(16)}`), object);
    await expect(read(office, { last: 1 })).rejects.toMatchObject(FAILS);
    const times = await sell(mesh, mesh.start("other"), numbers(100, 130));
    await expect(read(office)).rejects.toMatchObject(FAILS);
    await office.close();
    const third = mesh.start("third", keeping());
    for (const node of [third, mesh.start("desk")]) {
      for (const options of [{ last: 32 }, {}, { key: "k9", last: 1 }])
        await expect(read(node, { ...options, timeoutMs: 3_000 })).rejects.toMatchObject(FAILS);
      for (const options of [{ last: 20 }, { since: times[10] }])
        expect(await read(node, options)).toEqual(numbers(110, 130));
    }
    expect(complaintsOf(third)).toEqual([expect.stringContaining("(number 17)")]);
    if (remedy === "sent again") mesh.start("till");
    else objects.set(remedy === "accepted" ? `${FOLDER}/lost-0000000017` : path, object);
    await mesh.sleep(2 * MINUTE_MS);
    expect(await read(third)).toHaveLength(remedy === "accepted" ? 126 : 130);
  });

scenario("a running group gets the events of an object that is put back", async (mesh) => {
  const { office } = await shop(mesh);
  const path = pathOf(mesh, 2);
  const object = mesh.bucket.objects.get(path)!;
  mesh.bucket.objects.delete(path);
  const done: string[] = [];
  await office.work("sales", { group: "checks" }, ({ text }) => void done.push(text()));
  await mesh.until(() => done.length === 94);
  mesh.bucket.objects.set(path, object);
  await mesh.until(() => done.length >= 100);
  expect(done.sort()).toEqual(ALL.toSorted());
});

for (const [where, text] of [
  ["just before it", "11"],
  ["after it", "30"],
  ["on the disk", "99"],
])
  for (const start of [shop, replaced])
    scenario(`a reader that pauses ${where} gets an object that is put back (${start.name})`, async (mesh) => {
      const { office } = await start(mesh);
      const path = pathOf(mesh, 2);
      const object = mesh.bucket.objects.get(path)!;
      mesh.bucket.objects.delete(path);
      const texts: string[] = [];
      for await (const event of office.read("sales", { live: false })) {
        texts.push(event.text());
        if (event.text() !== text) continue;
        expect(await read(office)).toHaveLength(94);
        mesh.bucket.objects.set(path, object);
        await mesh.sleep(2 * MINUTE_MS);
      }
      expect(texts.sort()).toEqual(ALL.toSorted());
    });

for (const start of [shop, replaced])
  scenario(
    `a read gets an object that returns while the read searches for its beginning (${start.name})`,
    async (mesh) => {
      const { office, times } = await start(mesh);
      const path = pathOf(mesh, 2);
      const object = mesh.bucket.objects.get(path)!;
      mesh.bucket.objects.delete(path);
      expect(await read(office)).toHaveLength(94);
      mesh.bucket.objects.set(path, object);
      // The keeper notices the restored object after a minute. Time the reads so that they begin before that moment,
      // and their slow downloads end after it.
      await mesh.sleep(MINUTE_MS - 3_000);
      mesh.bucket.delayMs = [3_000, 3_000];
      const reads = [{ since: times[9] }, { last: 91 }, { key: "k1", last: 10 }].map((options) =>
        read(office, options),
      );
      await mesh.sleep(500);
      mesh.bucket.delayMs = [5, 45];
      expect(await Promise.all(reads)).toEqual([ALL.slice(9), ALL.slice(9), numbers(10, 20)]);
    },
  );

scenario("an accepted loss hides no new damage of an earlier object", async (mesh) => {
  const { office } = await shop(mesh);
  mesh.bucket.objects.delete(pathOf(mesh, 7));
  mesh.bucket.objects.set(`${FOLDER}/lost-0000000008`, { body: new Uint8Array(0), storedAtMs: 0 });
  mesh.bucket.damage(pathOf(mesh, 1));
  await read(office);
  expect(complaintsOf(office)).toEqual([expect.stringContaining("(number 2)")]);
});

scenario("objects of another topic prove nothing", async (mesh) => {
  await (await shop(mesh)).office.close();
  for (const [path, object] of [...mesh.bucket.objects])
    mesh.bucket.objects.set(path.replace("sales", "refunds"), object);
  const events = mesh.start("other", keeping({}, "refunds")).read("refunds", { live: false });
  await expect(events[Symbol.asyncIterator]().next()).rejects.toMatchObject({ code: "MESH_E_UNPROVEN_EVENTS" });
});

scenario("a keeper notices that its bucket was emptied while it was off", async (mesh) => {
  await (await shop(mesh)).office.close();
  mesh.bucket.objects.clear();
  const office = mesh.start("office");
  await eventually(mesh, () => expect(complaintsOf(office)).toEqual([expect.stringContaining("1 to 17")]));
});

scenario("all keepers miss the objects of an emptied bucket, and use them when they are back", async (mesh) => {
  const { office, times } = await shop(mesh);
  await office.close();
  const copy = [...mesh.bucket.objects];
  mesh.bucket.objects.clear();
  const [again, other] = [mesh.start("office"), mesh.start("other")];
  await sell(mesh, other, numbers(100, 150));
  await Promise.all([again.close(), other.close()]);
  const witness = mesh.start("witness", keeping());
  await eventually(mesh, () => expect(complaintsOf(witness)).toEqual([expect.stringContaining("1 to 17")]));
  await witness.close();
  for (const entry of copy) mesh.bucket.objects.set(...entry);
  const successor = mesh.start("successor", keeping());
  expect(await read(successor, { since: times[30] })).toEqual(numbers(30, 150));
  for (const last of [55, 67, 120]) expect(await read(successor, { last })).toEqual(numbers(150 - last, 150));
});

for (const [loser, end] of [
  ["the new chain", 150],
  ["the copied chain", 220],
] as const)
  scenario(`a keeper that starts on half a copy of its bucket saves the events of ${loser}`, async (mesh) => {
    await (await shop(mesh)).office.close();
    const rest = [...mesh.bucket.objects].slice(4);
    for (const [path] of rest) mesh.bucket.objects.delete(path);
    const [early, other] = [mesh.start("early", keeping()), mesh.start("other")];
    await sell(mesh, other, numbers(100, end));
    await other.close();
    for (const entry of rest) mesh.bucket.objects.set(...entry);
    await mesh.sleep(2 * MINUTE_MS);
    expect((await read(early)).filter((text) => Number(text) >= 100)).toEqual(numbers(100, end));
    await early.close();
    for (const name of ["early", "successor"]) {
      const keeper = mesh.start(name, keeping());
      expect((await read(keeper)).sort(byWriter)).toEqual(numbers(0, end));
      expect(await keeper.close()).toEqual({ timers: 0, files: 0, streams: 0 });
    }
  });

scenario("a keeper that may not delete objects shows one lasting error, and still uploads", async (mesh) => {
  mesh.bucket.forbidden = "delete";
  const [office, till] = [mesh.start("office", keeping({ days: 1 / 1_440 })), mesh.start("till")];
  const figures = async () => (await office.events.figures())[0]!.archive!;
  await sell(mesh, till, numbers(0, 30));
  await mesh.sleep(3 * MINUTE_MS);
  await sell(mesh, till, numbers(30, 60));
  expect(await bytesAt(office)).toBeLessThan(5_000);
  expect(complaintsOf(office)).toEqual([expect.stringContaining("forbids delete")]);
  expect((await figures()).failingMs).toBeGreaterThan(MINUTE_MS);
  mesh.bucket.forbidden = undefined;
  await eventually(mesh, async () => expect((await figures()).error).toBeUndefined());
});

for (const name of ["office", "desk", "phone"])
  scenario(`a read at the ${name} fails if a writer's last events expire before it reaches them`, async (mesh) => {
    const { office } = await shop(mesh);
    await sell(mesh, mesh.start("other"), numbers(100, 150));
    const node = name === "office" ? office : mesh.start(name, name === "phone" ? { leaf: {} } : {});
    const readWhileExpiring = async () => {
      for await (const _ of node.read("sales", { live: false })) {
        // Simulate another keeper deleting the objects as expired.
        mesh.bucket.objects.set(`${FOLDER}/expired-0000000018`, { body: new Uint8Array(0), storedAtMs: 0 });
        while (pathOf(mesh, 0) < `${FOLDER}/0000000019`) mesh.bucket.objects.delete(pathOf(mesh, 0));
      }
    };
    await expect(readWhileExpiring()).rejects.toMatchObject({ code: "MESH_E_OVERTAKEN" });
    expect(await read(node)).toEqual(numbers(108, 150));
  });

scenario("days delete objects by the bucket's clock, but never the last settled one", async (mesh) => {
  const options = keeping({ days: 10 / 1_440 });
  const { office } = await shop(mesh, options);
  const first = [pathOf(mesh, 0), mesh.bucket.objects.get(pathOf(mesh, 0))!] as const;
  mesh.machine("office").clockErrorMs = 1e10;
  await mesh.sleep(8 * MINUTE_MS);
  expect(mesh.bucket.requests.delete).toBe(0);
  await mesh.sleep(8 * MINUTE_MS);
  expect(namesIn(mesh).slice(2)).toEqual(["expired-0000000015"]);
  await office.close();
  mesh.bucket.objects.set(...first);
  const successor = mesh.start("successor", options);
  expect(await read(successor)).toEqual(ALL.slice(90));
  await mesh.until(() => !mesh.bucket.objects.has(first[0]));
  expect([office, successor].flatMap(complaintsOf)).toEqual([]);
});

for (const rule of [{ isDeleted: true }, { days: 1 }])
  scenario(`a keeper that returns with the outdated rule ${Object.keys(rule)} deletes no object`, async (mesh) => {
    const spare = mesh.start("spare", keeping());
    mesh.signRules([{ topic: "sales", ...rule }], "spare");
    await mesh.sleep(5_000);
    await spare.close();
    mesh.start("admin");
    mesh.signRules([], "admin");
    const { office } = await shop(mesh);
    for (const [path, object] of mesh.bucket.objects) mesh.bucket.objects.set(path, { ...object, storedAtMs: 0 });
    mesh.split("spare");
    mesh.start("spare");
    await mesh.sleep(20_000);
    expect(await read(office)).toEqual(ALL);
  });

scenario("the deletion of an archive ends although its rule is cleared and the keeper restarts", async (mesh) => {
  const { office } = await shop(mesh);
  mesh.bucket.outage = "refuses";
  for (const rules of [[{ topic: "sales", isDeleted: true }], []]) {
    mesh.signRules(rules, "office");
    await mesh.sleep(5_000);
  }
  await office.close();
  mesh.bucket.outage = undefined;
  const again = mesh.start("office");
  await eventually(mesh, async () => expect(await read(again)).toEqual([]));
});

scenario("a rule that deletes the topic deletes its archive", async (mesh) => {
  const office = mesh.start("office", keeping());
  await sell(mesh, mesh.start("till"), numbers(0, 30));
  mesh.signRules([{ topic: "sales", isDeleted: true }], "office");
  await mesh.until(() => mesh.bucket.objects.size === 0);
  await mesh.sleep(5_000);
  mesh.signRules([], "office");
  await mesh.sleep(5_000);
  expect(await read(office)).toEqual([]);
});

scenario("an upload that lands after the deletion of its topic is deleted too", async (mesh) => {
  mesh.start("office", keeping());
  mesh.bucket.faultOfUpload = (path) => (path.includes("/owner-") ? undefined : { landsAfterMs: 20_000 });
  await sell(mesh, mesh.start("till"), numbers(0, 10));
  mesh.signRules([{ topic: "sales", isDeleted: true }], "office");
  await mesh.until(() => namesIn(mesh).length > 0);
  await mesh.sleep(3 * MINUTE_MS);
  expect(mesh.bucket.namesIn(FOLDER)).toEqual([]);
  const { requestCount } = mesh.bucket;
  await mesh.sleep(5 * MINUTE_MS);
  expect(mesh.bucket.requestCount).toBe(requestCount);
});
