/** Runs the Parquet target on the virtual mesh. Real readers and real stores are tested in tests/sinks. */

import { Problems } from "@meshwork/base";
import type { Bucket, ReadEvent } from "@meshwork/events";
import { type Checkpoint, SetupError, Sink, type SinkConnection, type SinkReport } from "@meshwork/events/sink";
import { tellingNoTime, VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import { Position, positionFromText, positionToText } from "@meshwork/log";
import { parquetMetadata, parquetReadObjects } from "hyparquet";
import { parquetWriteBuffer } from "hyparquet-writer";
import { expect, test } from "vitest";
import { Pace } from "./pace.js";
import { FILE_LIMITS, ParquetTarget } from "./parquet-target.js";

const IS_FULL = process.env.MESH_TEST_FULL === "1";
const SEEDS = IS_FULL ? 100 : 1;
const DAY_MS = 86_400_000;
const numbers = (length: number): number[] => Array.from({ length }, (_, n) => n);
const bufferOf = (body: Uint8Array) => new Uint8Array(body).buffer;
const parsed = new WeakMap<Uint8Array, string[]>();

/** A keeper, the virtual bucket, and sinks that a test drives call by call. */
class Shop {
  readonly mesh: VirtualMesh;
  readonly office: VirtualNode;
  readonly events: ReadEvent[] = [];
  readonly warnings: string[] = [];
  #ids = 0;

  constructor(mesh: VirtualMesh) {
    this.mesh = mesh;
    this.office = tellingNoTime(mesh.start("office", { keep: ["sales"] }));
    mesh.bucket.delayMs = [1, 1];
  }

  get objects() {
    return this.mesh.bucket.objects;
  }

  get files(): string[] {
    return [...this.objects.keys()].filter((path) => path.endsWith(".parquet")).sort();
  }

  /** Appends one event for each number, which says on which day it happens. */
  async append(...days: number[]): Promise<void> {
    const after = this.events.at(-1)?.reached;
    for (const day of days) {
      const till = this.mesh.machine(`till${day}`);
      till.clockErrorMs = (day - 100) * DAY_MS;
      await (till.node ?? this.mesh.start(till.name)).append("sales", day, { copies: 1 });
    }
    for await (const batch of this.office.events.topic("sales").read({ from: "disk", ...(after && { after }) }))
      this.events.push(...batch);
  }

  target(node = this.office, topic = "shop/sales"): ParquetTarget {
    const newId = () => (this.#ids++ * 0x9e3779b1).toString(16).padStart(12, "0").slice(-12);
    const { clock } = node.events;
    const problems = new Problems(clock, ({ text, hasEnded }) => hasEnded || this.warnings.push(text));
    return new ParquetTarget({ topic, newId, clock, problems });
  }

  connect(wrap = (bucket: Bucket) => bucket, topic?: string): SinkConnection {
    const bucket = wrap(this.mesh.bucket.clientOf(this.office.life));
    return this.target(this.office, topic).connect(bucket, new AbortController().signal);
  }

  /** Does what a sink does, with batches of `size` events, until the target has all events. */
  async copy(size = 100, target = this.connect()): Promise<Checkpoint> {
    for (;;) {
      const from = await target.checkpoint(0);
      const stored = from.position === "" ? new Position() : positionFromText(from.position);
      const events = this.events.filter((event) => !event.isIn(stored)).slice(0, size);
      if (events.length === 0) return from;
      stored.merge(events.at(-1)!.reached);
      const to = { position: positionToText(stored), events: from.events + events.length };
      await target.store({ from, to, events }, 0);
    }
  }

  /** Returns what a reader sees. It fails if a file is not whole. */
  async ids(): Promise<string[]> {
    const ids: string[] = [];
    for (const { body } of this.files.map((path) => this.objects.get(path)!)) {
      if (!parsed.has(body))
        parsed.set(
          body,
          (await parquetReadObjects({ file: bufferOf(body), columns: ["id"] })).map(({ id }) => id),
        );
      ids.push(...parsed.get(body)!);
    }
    return ids.sort();
  }

  async expectAll(events = this.events, message?: string): Promise<void> {
    expect(await this.ids(), message).toEqual(events.map(({ id }) => id).sort());
  }

  remove(isChosen: (path: string) => boolean): void {
    for (const path of this.objects.keys()) if (isChosen(path)) this.objects.delete(path);
  }
}

const inShop = (body: (shop: Shop) => Promise<void>, seed = 1) =>
  VirtualMesh.test((mesh) => body(new Shop(mesh)), seed);

/** Passes each request of a bucket through `around`. */
const intercepted =
  (around: (request: () => Promise<unknown>, method: string, folder: string, name: string) => Promise<unknown>) =>
  (bucket: Bucket): Bucket =>
    new Proxy(bucket, {
      get: (_, method: keyof Bucket) =>
        method === "url"
          ? bucket.url
          : (...call: [string, string]) =>
              around(() => Reflect.apply(bucket[method], bucket, call), method, call[0], call[1]),
    });

test("the files have fixed columns, and a late event gets a new file in the folder of its day", () =>
  inShop(async (shop) => {
    await shop.append(0, 1);
    await shop.copy();
    const before = shop.files.map((path) => shop.objects.get(path));
    await shop.append(0);
    await shop.copy();
    const [first, second] = [0, 1].map((at) => new Date(shop.events[at]!.time).toISOString().slice(0, 10));
    expect(shop.files.map((path) => path.replace(/-\w{12}\./, "."))).toEqual([
      `day=${first}/part-000001.parquet`,
      `day=${first}/part-000002.parquet`,
      `day=${second}/part-000001.parquet`,
    ]);
    for (const object of before) expect([...shop.objects.values()]).toContain(object);
    expect(shop.mesh.bucket.namesIn("_meshwork")).toHaveLength(2);
    // Readers expect the same columns in all files. A new field of events therefore needs a note in
    // docs/reference/upgrade.md.
    const { schema } = parquetMetadata(bufferOf(before[0]!.body));
    expect(
      schema
        .slice(1)
        .map(({ name }) => name)
        .sort()
        .join(" "),
    ).toBe("body body_bytes expires headers id is_deletion key missed n not_before time topic writer writer_name");
  }));

const FATES = ["takes effect late", "only pauses", "is lost", "takes effect", "is undone by a power cut"] as const;

test.for(IS_FULL ? FATES : FATES.slice(0, 2))("at each step, the sink stops and its request %s", (fate) =>
  inShop(async (shop) => {
    await shop.append(0, 0, 1);
    for (let step = 0, hasStopped = true; hasStopped; step++) {
      shop.objects.clear();
      hasStopped = false;
      let left = step;
      let afterwards = async (): Promise<unknown> => undefined;
      const succeed = async () => {
        const synced = new Set<string>();
        const noting = intercepted((request, method, folder) => {
          if (method === "put") synced.add(folder);
          return request();
        });
        await shop.copy(3, shop.connect(noting));
        await shop.expectAll(shop.events, `step ${step}`);
        return synced;
      };
      const stopping = intercepted(async (request, method, folder, name) => {
        if (left-- !== 0) return request();
        hasStopped = true;
        if (fate === "only pauses") return succeed().then(request);
        if (fate === "takes effect late") afterwards = request;
        else if (fate !== "is lost") await request();
        const synced = await succeed();
        // A directory forgets a new name at a power cut, unless a later write has synced the folder.
        if (fate === "is undone by a power cut" && method === "put" && !synced.has(folder))
          shop.objects.delete(`${folder}/${name}`);
        throw new Error("stopped");
      });
      await shop.copy(2, shop.connect(stopping)).catch((error) => expect(error.message).toBe("stopped"));
      await afterwards();
      await shop.expectAll(shop.events, `step ${step}`);
      await succeed();
      if (!hasStopped) expect(step).toBeGreaterThan(20);
    }
  }),
);

if (IS_FULL)
  test("at each step, the directory is emptied or restored under the running sink", () =>
    inShop(async (shop) => {
      await shop.append(0);
      await shop.copy();
      const backups = [new Map(), new Map(shop.objects)];
      await shop.append(1, 2);
      for (const backup of backups)
        for (let step = 0, left = -1; left < 0; step++) {
          shop.objects.clear();
          left = step;
          const restoring = intercepted((request) => {
            if (left-- !== 0) return request();
            shop.objects.clear();
            for (const [path, object] of backup) shop.objects.set(path, object);
            return request();
          });
          const target = shop.connect(restoring);
          await shop.copy(1, target).catch((error) => expect(error.message).toMatch("was deleted while"));
          const rest = left;
          left = -1;
          await shop.copy(1, target);
          await shop.expectAll(shop.events, `step ${step}`);
          left = rest;
        }
    }));

test("any file that disappears is replaced, and a lost or old position duplicates nothing", () =>
  inShop(async (shop) => {
    await shop.append(0, 0, 1);
    await shop.copy(1);
    const old = [...shop.objects].filter(([path]) => path.startsWith("_"));
    await shop.append(1, 0);
    const running = shop.connect();
    await shop.copy(1, running);
    for (const at of numbers(5)) {
      shop.objects.delete(shop.files[at]!);
      for (const _ of numbers(2)) await shop.copy(1, running);
      await shop.expectAll();
    }
    expect(shop.warnings).toHaveLength(5);
    const files = shop.files;
    for (const journal of [[], old, old.map(([path, object]) => [path, { ...object, body: Buffer.of(1) }] as const)]) {
      shop.remove((path) => path.startsWith("_"));
      for (const [path, object] of journal) shop.objects.set(path, object);
      expect(await shop.copy(2)).toMatchObject({ events: 5 });
      expect(shop.files).toEqual(files);
    }
    shop.remove((path) => path.endsWith(".parquet"));
    await shop.copy();
    await shop.expectAll();
  }));

test.for([
  { lost: "newest", at: -1, missed: [] },
  { lost: "second", at: 1, missed: [1] },
])("a repair misses only what neither the files nor the topic have ($lost file)", ({ at, missed }) =>
  inShop(async (shop) => {
    const { mesh } = shop;
    const keeper = tellingNoTime(mesh.start("keeper", { keep: { orders: { bytes: 4_000 } }, fileBytes: 1_000 }));
    const [topic, target, reports] = [keeper.events.topic("orders"), shop.target(keeper), [] as SinkReport[]];
    const progress = keeper.events.sinkProgress(topic, { label: "files" });
    void new Sink({
      ...{ topic, name: "files", clock: keeper.events.clock, random: mesh.random.fork().next },
      connect: async (signal) => target.connect(mesh.bucket.clientOf(keeper.life), signal),
      countMissed: (stored) => progress.countMissed(stored),
      report: (report) => reports.push(report),
    }).run(new AbortController().signal);
    // The first day is no longer guarded at the end, and the position no longer names the writer's first incarnations.
    for (const day of [0, 2, 2, 3, 3, 4, 4, 5, 5, 6, 7, 8]) {
      mesh.machine("till").clockErrorMs = (day - 100) * DAY_MS;
      const till = mesh.start("till");
      await till.append("orders", Buffer.alloc(600), { copies: 1 });
      await till.close();
      await mesh.sleep(1_000);
    }
    await mesh.sleep(20_000);
    shop.objects.delete(shop.files.at(at)!);
    await mesh.sleep(60_000);
    expect(reports.flatMap((report) => (report.kind === "missed" ? report.missed : []))).toEqual(missed);
    expect(await shop.ids()).toHaveLength(12 - missed.length);
    const { events, isRepairing } = await shop.connect().checkpoint(0);
    expect([events, isRepairing]).toEqual([12 - missed.length, missed.length > 0]);
  }),
);

test("old days that the user deletes or merges stay as they are, also during a repair", () =>
  inShop(async (shop) => {
    await shop.append(0, 1, 1, 2, 2);
    await shop.copy(1);
    const [expired, one, other, lost] = shop.files as [string, string, string, string];
    const data = shop.events.slice(1, 3).map(({ id }) => id);
    const body = new Uint8Array(parquetWriteBuffer({ columnData: [{ name: "id", data, type: "STRING" }] }));
    shop.objects.set(one.replace(/part.*/, "merged.parquet"), { body, storedAtMs: 0 });
    shop.remove((path) => [expired, one, other, lost].includes(path));
    await shop.copy();
    await shop.expectAll(shop.events.slice(1));
    shop.remove((path) => path.startsWith("_"));
    await shop.copy();
    await shop.expectAll();
  }));

test("a deleted day stays deleted if only merged files are left", () =>
  inShop(async (shop) => {
    await shop.append(0, 1, 2);
    await shop.copy();
    const [expired, merged, lost] = shop.files as [string, string, string];
    shop.objects.set(merged.replace(/part.*/, "merged.parquet"), shop.objects.get(merged)!);
    shop.remove((path) => [expired, merged].includes(path));
    await shop.append(2);
    await shop.copy();
    shop.remove((path) => path.startsWith(lost.replace(/part.*/, "")));
    await shop.copy();
    await shop.expectAll(shop.events.slice(1));
  }));

test.for([
  ["one file is deleted", [1, 2, 3, 4]],
  ["all files are deleted", [1, 2, 3, 4]],
  ["the record is damaged", [0, 1, 2, 3, 4]],
] as const)("a restart with a later start time skips nothing if %s", ([fate, expected]) =>
  inShop(async (shop) => {
    const { mesh, office } = shop;
    const { clock } = office.events;
    const appendAndCopy = async (copies: boolean) => {
      await mesh.sleep(1_000);
      const sinceMs = clock.wallMs();
      await office.append("sales", "sale");
      if (!copies) return;
      const stopped = new AbortController();
      await new Sink({
        ...{ topic: office.events.topic("sales"), name: "sink", clock, random: mesh.random.next, sinceMs },
        connect: async () => shop.connect(),
        report: ({ kind }) => kind === "caught-up" && stopped.abort(),
      }).run(stopped.signal);
    };
    for (const copies of [false, true, true, false]) await appendAndCopy(copies);
    if (fate === "the record is damaged")
      for (const [path, object] of shop.objects) {
        if (path.startsWith("_")) shop.objects.set(path, { ...object, body: Buffer.of(1) });
      }
    else for (const path of shop.files.slice(0, fate === "one file is deleted" ? 1 : 2)) shop.objects.delete(path);
    await appendAndCopy(true);
    await shop.append();
    await shop.expectAll(expected.map((at) => shop.events[at]!));
  }),
);

test("a merged file that the sink cannot read lets late events in, but stops a sink that has lost its position", () =>
  inShop(async (shop) => {
    await shop.append(0);
    await shop.copy();
    const merged = shop.files[0]!.replace(/part.*/, "merged.parquet");
    shop.remove((path) => path.endsWith(".parquet"));
    shop.objects.set(merged, { body: Buffer.of(1), storedAtMs: [...shop.objects.values()].at(-1)!.storedAtMs });
    await shop.append(0);
    await shop.copy();
    const files = shop.files;
    expect(files).toHaveLength(2);
    shop.remove((path) => path.startsWith("_"));
    await expect(shop.copy()).rejects.toThrow(/lost its position.*merged.parquet cannot be read/);
    expect(shop.files).toEqual(files);
    shop.objects.delete(merged);
    await shop.copy();
    await shop.expectAll();
  }));

test("an older position beside a merged file that the sink cannot read stops the sink", () =>
  inShop(async (shop) => {
    await shop.append(0);
    await shop.copy();
    const old = [...shop.objects].filter(([path]) => path.startsWith("_meshwork"));
    await shop.append(0);
    await shop.copy();
    const merged = shop.files[0]!.replace(/part.*/, "merged.parquet");
    shop.objects.set(merged, { body: Buffer.of(1), storedAtMs: [...shop.objects.values()].at(-1)!.storedAtMs });
    shop.remove((path) => /^_meshwork|part-/.test(path));
    for (const [path, object] of old) shop.objects.set(path, object);
    for (const _ of numbers(2)) await expect(shop.copy()).rejects.toThrow("lost its position");
    expect(shop.files).toEqual([merged]);
  }));

test.for([
  [2, 3],
  [3, 2],
  [1, 9],
] as const)(
  "a backup with batches of %i that arrives after a new copy with batches of %i duplicates nothing",
  ([before, after]) =>
    inShop(async (shop) => {
      await shop.office.append("sales", Buffer.of(0xff), { key: "007", headers: { a: "b" }, expiresMs: DAY_MS });
      for (const body of ["\ufeffmark", "", "text"]) await shop.office.append("sales", Buffer.from(body), { key: "é" });
      await shop.office.append("sales", Buffer.of(0xfe), { headers: { a: "b" }, expiresMs: DAY_MS });
      await shop.append(...(after === 9 ? [0, 0, 0, 0, ...numbers(9)] : []));
      const rows = async () => {
        const parsers = { stringFromBytes: (bytes: Uint8Array) => bytes && Buffer.from(bytes).toString() };
        const files = shop.files.map((path) => bufferOf(shop.objects.get(path)!.body));
        const all = await Promise.all(files.map((file) => parquetReadObjects({ file, utf8: false, parsers })));
        return all.flat().sort((one, other) => one.id.localeCompare(other.id));
      };
      const running = shop.connect();
      await shop.copy(before, running);
      const [backup, expected] = [new Map(shop.objects), await rows()];
      shop.objects.clear();
      await shop.copy(after, running);
      for (const [path, object] of backup) shop.objects.set(path, object);
      for (const _ of numbers(10)) await shop.copy(after, running);
      expect(await rows()).toEqual(expected);
      expect(shop.warnings).toContainEqual(expect.stringContaining("has removed the repeated rows"));
    }),
);

test("a sink that dies at any step of removing duplicates loses nothing, even if the topic has deleted the events", () =>
  inShop(async (shop) => {
    await shop.append(0, 0, 0);
    await shop.copy(2);
    const backup = [...shop.objects].filter(([path]) => !path.startsWith("_"));
    shop.objects.clear();
    await shop.copy(3);
    const mixed = [...shop.objects, ...backup];
    for (const step of numbers(3)) {
      shop.objects.clear();
      for (const [path, object] of mixed) shop.objects.set(path, object);
      let left = step;
      const dying = intercepted(async (request, method) => {
        if (["put", "delete"].includes(method) && left-- === 0) throw new Error("stopped");
        return request();
      });
      await expect(shop.connect(dying).checkpoint(0)).rejects.toThrow("stopped");
      await shop.connect().checkpoint(0);
      await shop.expectAll();
    }
  }));

test("a cut file and the folder of another topic are refused", () =>
  inShop(async (shop) => {
    await shop.append(0, 0);
    await shop.copy(1);
    const asOther = () => shop.copy(1, shop.connect(undefined, "shop/returns"));
    await expect(asOther()).rejects.toThrow("holds the topic shop/sales, not shop/returns");
    const [path, object] = [shop.files[0]!, shop.objects.get(shop.files[0]!)!];
    shop.objects.set(path, { ...object, body: object.body.subarray(0, 100) });
    await expect(shop.copy()).rejects.toThrow(SetupError);
    shop.objects.delete(path);
    await shop.copy();
    await shop.expectAll();
    shop.remove((path) => path.startsWith("_"));
    await expect(asOther()).rejects.toThrow("holds the topic shop/sales, not shop/returns");
  }));

test("a start needs no more requests after many days, and failed attempts leave nothing behind", () =>
  inShop(async (shop) => {
    const costs: number[] = [];
    for (const days of [numbers(8), numbers(16)]) {
      await shop.append(...days);
      await shop.copy(1);
      await shop.append(days.at(-1)!);
      const before = shop.mesh.bucket.requestCount;
      await shop.copy();
      costs.push(shop.mesh.bucket.requestCount - before);
    }
    expect(costs[1]).toBe(costs[0]);
    await shop.append(0);
    const full = intercepted(async (request, method, _, name) => {
      if (method === "put" && !name.endsWith("000000000000")) throw new Error("ENOSPC");
      return request();
    });
    for (const _ of numbers(5)) await expect(shop.copy(1, shop.connect(full))).rejects.toThrow("ENOSPC");
    expect(shop.mesh.bucket.namesIn("_meshwork")).toHaveLength(3);
    await shop.copy();
    await shop.expectAll();
  }));

test.for([1_000, 30_000, 200_000])("with an event each %i ms, a day has about 360 files", (everyMs) => {
  const pace = new Pace();
  let files = 0;
  for (let nowMs = 0; nowMs < DAY_MS; nowMs = (Math.floor(nowMs / everyMs) + 1) * everyMs, files++) {
    nowMs += pace.waitMs(nowMs);
    pace.addSmallFile(nowMs);
  }
  expect(files).toBeLessThan(380);
  expect(pace.waitMs(DAY_MS + 3_600_000)).toBe(1_000);
});

test.for(numbers(SEEDS))("two sinks store each event once through crashes and late uploads, seed %i", (seed) =>
  inShop(async (shop) => {
    const { mesh } = shop;
    const { random, bucket } = mesh;
    const start = (name: string) => {
      const node = mesh.start(name);
      const [target, client] = [shop.target(node), bucket.clientOf(node.life)];
      const sink = new Sink({
        ...{ topic: node.events.topic("sales"), name, clock: node.events.clock, random: random.fork().next },
        limits: { ...FILE_LIMITS, events: 1 + random.int(4), lingerMs: random.int(500) },
        connect: async (signal) => target.connect(client, signal),
        report: () => {},
      });
      void sink.run(new AbortController().signal);
      return node;
    };
    bucket.delayMs = [5, 300];
    bucket.faultOfUpload = () =>
      random.chance(0.1) ? { landsAfterMs: random.int(60_000), fails: random.chance(0.7) } : undefined;
    const sinks = ["one", "two"].map(start);
    for (const _ of numbers(IS_FULL ? 20 : 8)) {
      await shop.append(random.int(3), random.int(3));
      await mesh.sleep(random.int(6_000));
      bucket.outage = random.chance(0.1) ? "refuses" : undefined;
      const at = random.int(4);
      sinks[at]?.crash({ losesPower: true });
      if (at < sinks.length) sinks[at] = start(sinks[at]!.name);
      const seen = await shop.ids();
      expect(new Set(seen).size).toBe(seen.length);
    }
    [bucket.outage, bucket.faultOfUpload] = [undefined, undefined];
    // With batches of one event and a distant bucket, the sinks need minutes to catch up.
    for (let round = 0; round < 60 && (await shop.ids()).length < shop.events.length; round++) await mesh.sleep(10_000);
    // The last of the late uploads lands within this time.
    await mesh.sleep(60_000);
    await shop.expectAll();
  }, seed),
);
