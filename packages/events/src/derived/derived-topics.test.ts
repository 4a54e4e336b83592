import { encodeEvent, groupsTopicOf } from "@meshwork/protocol";
import { expect, test } from "vitest";
import type { TopicEvent } from "../api/types.js";
import { VirtualMesh, type VirtualNode } from "../testing/index.js";
import { appendTo } from "../topics/topic.js";
import { DELETION } from "./deletion.js";

interface Sale {
  readonly n: number;
  readonly group?: string;
}

const keep = ["sales", "toys"];
const toys = ({ json }: TopicEvent<Sale>) => (json().group === "toys" ? json() : undefined);
const sale = (n: number): Sale => ({ n, group: n % 3 === 0 ? "toys" : "food" });

async function read(node: VirtualNode, topic: string, count?: number): Promise<TopicEvent<Sale>[]> {
  const events: TopicEvent<Sale>[] = [];
  for await (const event of node.read<Sale>(topic, { live: count !== undefined })) {
    events.push(event);
    if (events.length === count) break;
  }
  return events;
}

/** Counts the progress checkpoints that this keeper has stored for the derived topic `toys`. */
async function countCheckpoints(node: VirtualNode): Promise<number> {
  const query = { key: "$meshwork/derived/shop/sales", includeExpired: true };
  let count = 0;
  for await (const events of node.events.topic(groupsTopicOf("toys")).read(query)) count += events.length;
  return count;
}

const numbers = (events: readonly TopicEvent<Sale>[]) => events.map(({ json }) => json().n);

test("results come once and in order, with the keys and headers of their events, also after a restart", () =>
  VirtualMesh.test(async (mesh) => {
    let office = mesh.start("office", { keep });
    for (let n = 1; n <= 6; n++)
      await office.append("sales", sale(n), { key: `berlin/${n}`, headers: { currency: "EUR" }, expiresMs: 60_000 });
    const derived = await office.derive<Sale>({ from: "sales", to: "toys" }, toys);
    const events = await read(office, "toys", 2);
    expect(numbers(events)).toEqual([3, 6]);
    expect(events[0]).toMatchObject({ key: "berlin/3", headers: { currency: "EUR" } });
    await derived.close();
    await office.append("sales", sale(9));
    await office.close();
    office = mesh.start("office", { keep });
    const seen: number[] = [];
    await office.derive<Sale>({ from: "sales", to: "toys" }, async (event) => {
      seen.push(event.json().n);
      return toys(event);
    });
    await office.append("sales", sale(12));
    expect(numbers(await read(office, "toys", 4))).toEqual([3, 6, 9, 12]);
    expect(seen).toEqual([9, 12]);
    expect(await read(office, "toys")).toHaveLength(4);
  }));

test("a node that takes over the lease, and a node with an empty disk, resume where the derived topic is", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const madeBy = new Map<number, string[]>();
    const derive = (node: VirtualNode) =>
      node.derive<Sale>({ from: "sales", to: "toys" }, (event) => {
        const { n } = event.json();
        madeBy.set(n, [...(madeBy.get(n) ?? []), node.name]);
        return toys(event);
      });
    const append = async (first: number, last: number) => {
      for (let n = first; n <= last; n++) await office.append("sales", sale(n));
    };
    await append(1, 9);
    const first = await derive(mesh.start("one"));
    expect(numbers(await read(office, "toys", 3))).toEqual([3, 6, 9]);
    const other = mesh.start("other");
    const second = await derive(other);
    // The second node waits for the lease, a mesh-wide lock that lets only one node derive the topic.
    expect(other.events.sizes()).toMatchObject({ groupMembers: 1 });
    mesh.split("one");
    await append(10, 15);
    expect(numbers(await read(office, "toys", 5))).toEqual([3, 6, 9, 12, 15]);
    mesh.heal();
    await mesh.sleep(10_000);
    await Promise.all([first.close(), second.close()]);
    await append(16, 18);
    await derive(mesh.start("without"));
    expect(numbers(await read(office, "toys", 6))).toEqual([3, 6, 9, 12, 15, 18]);
    expect([9, 12, 18].map((n) => madeBy.get(n))).toEqual([["one"], ["other"], ["without"]]);
  }));

test("no result is made again after retention has deleted all results, also after a crash", () =>
  VirtualMesh.test(async (mesh) => {
    const limited = { sales: {}, toys: { bytes: 80_000 } };
    let office = mesh.start("office", { keep: limited, fileBytes: 10_000 });
    const results = async () => (await read(office, "toys")).filter(({ key }) => key === undefined);
    const fill = async () => {
      for (let n = 0; n < 20; n++) await office.append("toys", Buffer.alloc(10_000), { key: "other" });
      await mesh.until(async () => (await results()).length === 0);
    };
    const open = () => office.derive<Sale>({ from: "sales", to: "toys" }, toys);
    for (let n = 1; n <= 6; n++) await office.append("sales", sale(n));
    const closed = await open();
    expect(numbers(await read(office, "toys", 2))).toEqual([3, 6]);
    await closed.close();
    await fill();
    const before = await countCheckpoints(office);
    await open();
    await office.append("sales", sale(9));
    for await (const { key, json } of office.read<Sale>("toys")) if (key === undefined && json().n === 9) break;
    await mesh.until(async () => (await countCheckpoints(office)) > before);
    office.crash();
    office = mesh.start("office");
    await fill();
    const last = await open();
    await office.append("sales", sale(12));
    for await (const { key, json } of office.read<Sale>("toys")) if (key === undefined && json().n === 12) break;
    expect(numbers(await results())).toEqual([12]);
    await last.close();
  }));

test("results that the only keeper has lost are made again", () =>
  VirtualMesh.test(async (mesh) => {
    let office = mesh.start("office", { keep });
    for (let n = 1; n <= 6; n++) await office.append("sales", sale(n));
    await office.derive<Sale>({ from: "sales", to: "toys" }, toys);
    expect(numbers(await read(office, "toys", 2))).toEqual([3, 6]);
    await office.close();
    const { drive } = mesh.machine("office");
    const disk = drive.diskAt("topics/shop/toys");
    expect(await disk.list()).not.toEqual([]);
    for (const file of await disk.list()) await disk.remove(file);
    drive.textsAt("topics/shop/toys").clear();
    office = mesh.start("office", { keep });
    await office.append("toys", sale(0));
    await office.derive<Sale>({ from: "sales", to: "toys" }, toys);
    expect(numbers(await read(office, "toys", 3))).toEqual([0, 3, 6]);
  }));

test("an event whose result fails is retried before all later events, and causes one notice", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    for (let n = 1; n <= 3; n++) await office.append("sales", sale(n));
    const tries: number[] = [];
    const failures = [
      () => Promise.reject(new Error("no database")),
      () => Buffer.alloc(1024 * 1024),
      () => ({ later: Promise.resolve() }),
    ];
    await office.derive<Sale>({ from: "sales", to: "toys" }, ({ json }) => {
      tries.push(json().n);
      return (json().n === 2 && failures.pop()?.()) || json();
    });
    expect(numbers(await read(office, "toys", 3))).toEqual([1, 2, 3]);
    expect(tries).toEqual([1, 2, 2, 2, 2, 3]);
    const eventId = (await read(office, "sales"))[1]!.id;
    expect(office.notices).toMatchObject([
      { kind: "derive-stalled", topic: "shop/toys", source: "shop/sales", eventId },
    ]);
  }));

test("two topics that are derived from each other get each event once", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    await office.append("sales", sale(1));
    await office.append("toys", sale(2));
    await office.derive<Sale>({ from: "sales", to: "toys" }, ({ json }) => json());
    await office.derive<Sale>({ from: "toys", to: "sales" }, ({ json }) => json());
    expect(numbers(await read(office, "sales", 2))).toEqual([1, 2]);
    await office.append("sales", sale(3));
    expect(numbers(await read(office, "toys", 3))).toEqual([2, 1, 3]);
    await office.append("toys", sale(4));
    expect(numbers(await read(office, "sales", 4))).toEqual([1, 2, 3, 4]);
    expect(await read(office, "toys")).toHaveLength(4);
  }));

test("a topic that is derived from a table is a table, also if its keys are changed", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const source = await office.table<Sale>("sales");
    const derived = await office.derive<Sale>(
      { from: "sales", to: "toys", labels: ({ key }) => ({ key: key!.toUpperCase() }) },
      ({ json }) => ({ n: json().n + 1 }),
    );
    await source.set("a", { n: 1 });
    await source.set("b", { n: 2 });
    await source.delete("a");
    await read(office, "toys", 3);
    await derived.close();
    expect([...(await office.table<Sale>("toys"))]).toEqual([["B", { n: 3 }]]);
    await expect(office.append("toys", "", { key: "$meshwork/derived/shop/sales" })).rejects.toThrow("$meshwork");
  }));

test("a deletion for which labels fails is left out with a notice, and later events pass", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const source = await office.table<Sale>("sales");
    const labels = ({ json }: TopicEvent<Sale>) => ({ key: `n${json().n}` });
    await office.derive<Sale>({ from: "sales", to: "toys", labels }, ({ json }) => json());
    await source.set("a", { n: 1 });
    await source.delete("a");
    await source.set("b", { n: 2 });
    expect(numbers(await read(office, "toys", 2))).toEqual([1, 2]);
    const events = await read(office, "sales");
    expect(events.map(({ isDeletion }) => isDeletion)).toEqual([false, true, false]);
    expect(office.notices).toMatchObject([{ kind: "deletion-not-derived", eventId: events[1]!.id }]);
  }));

test.each([true, false])("a deletion without a key causes a notice only if the results have keys: %s", (hasKeys) =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const source = await office.table<Sale>("sales");
    const labels = ({ text }: TopicEvent<Sale>) => ({ key: hasKeys && text() !== "" ? text() : undefined });
    await office.derive<Sale>({ from: "sales", to: "toys", labels }, ({ json }) => json());
    await source.set("a", { n: 1 });
    await source.delete("a");
    await source.set("b", { n: 2 });
    await read(office, "toys", 2);
    expect(office.notices).toMatchObject(hasKeys ? [{ kind: "deletion-not-derived" }] : []);
  }),
);

test("the function deletes a key with DELETION, and undefined leaves the key's value", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const source = await office.table<Sale>("sales");
    await office.derive<Sale>({ from: "sales", to: "toys" }, async ({ json }) => [DELETION, json()][json().n]);
    await office.append("sales", { n: 0 });
    for (const key of ["stays", "goes"]) await source.set(key, { n: 1 });
    await source.set("stays", { n: 2 });
    await source.set("goes", { n: 0 });
    expect((await read(office, "toys", 3)).at(-1)).toMatchObject({ key: "goes", isDeletion: true });
    expect([...(await office.table<Sale>("toys"))]).toEqual([["stays", { n: 1 }]]);
  }));

test("derive refuses invalid arguments, and a signal or a closing node ends a call that waits", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const result = () => undefined;
    const derived = await office.derive({ from: "sales", to: "toys" }, result);
    await expect(office.derive({ from: "sales", to: "toys" }, result)).rejects.toThrow("already derives shop/toys");
    await expect(office.derive({ from: "toys", to: "toys" }, result)).rejects.toThrow("derived from itself");
    await expect(office.derive({ from: "sales", to: "other" }, undefined as never)).rejects.toThrow("a function");
    expect(office.events.sizes()).toMatchObject({ derivedTopics: 1 });
    await derived.close();
    const end = new AbortController();
    const waiting = office.derive({ from: "sales", to: "nowhere", signal: end.signal }, result);
    end.abort(new Error("enough"));
    await expect(waiting).rejects.toThrow("enough");
    const other = office.derive({ from: "sales", to: "nowhere" }, result);
    const closed = expect(other).rejects.toMatchObject({ code: "MESH_E_CLOSED" });
    await office.close();
    await closed;
    expect(office.events.sizes()).toMatchObject({ derivedTopics: 0 });
  }));

test("derive refuses a name that is too long, and waits for the first keeper of the derived topic", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales"] });
    const long = { from: "sales", to: "t".repeat(50) };
    await expect(office.derive(long, () => undefined)).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION" });
    await office.append("sales", sale(3));
    let isReady = false;
    const derived = office.derive<Sale>({ from: "sales", to: "toys" }, toys).then(() => {
      isReady = true;
    });
    await mesh.sleep(6_000);
    expect(isReady).toBe(false);
    const shop = mesh.start("shop", { keep: ["toys"] });
    await derived;
    expect(numbers(await read(shop, "toys", 1))).toEqual([3]);
  }));

test("a derived table has the values of its source, also strings, null, and changes at the same time", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["prices", "copies"] });
    const [prices, copies] = [await office.table("prices"), await office.table("copies")];
    await office.derive({ from: "prices", to: "copies" }, ({ json }) => json());
    await prices.set("iban", "12345678901234567890");
    await prices.set("none", null);
    const [one, other] = [mesh.start("one"), mesh.start("other")];
    const changedAtMs = office.host.clock.wallMs();
    for (const [key, writers] of Object.entries({ tea: [one, other], cake: [other, one] }))
      for (const { events, name } of writers) {
        await appendTo(events.topic("prices"), encodeEvent({ key, changedAtMs, body: Buffer.from(`["${name}"]`) }));
        await mesh.sleep(5_000);
      }
    expect(prices.size).toBe(4);
    expect([...copies]).toEqual([...prices]);
  }));

test("a derivation counts as stalled while its retry hangs, and no longer once the event has a result", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["*"] });
    const kinds = () => office.host.problems.list().map(({ kind }) => kind);
    let calls = 0;
    await office.derive({ from: "sales", to: "sums" }, async (event) => {
      if (calls++ % 2 === 0) throw new Error("no rate");
      await mesh.sleep(Number(event.text()));
      return 1;
    });
    await office.append("sales", 1);
    await mesh.sleep(20_000);
    expect([calls, kinds()]).toEqual([2, []]);
    await office.append("sales", 150_000);
    await mesh.sleep(140_000);
    expect(kinds()).toEqual(["derive-stalled"]);
    await mesh.sleep(20_000);
    expect(kinds()).toEqual([]);
  }));
