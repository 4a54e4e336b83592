/** Tests writers, keepers and readers together in an open mesh. */
import { expect, test } from "vitest";
import type { ReadTopicOptions, TopicEvent } from "../api/types.js";
import { eventually, listEachOther, restore } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";

const keep = ["sales"];

/** Reads `count` events. Without a count, it reads all events that exist now. */
async function read(node: VirtualNode, count?: number, options: ReadTopicOptions = {}): Promise<TopicEvent[]> {
  const events: TopicEvent[] = [];
  for await (const event of node.read("sales", { live: count !== undefined, ...options })) {
    events.push(event);
    if (events.length === count) break;
  }
  return events;
}
const textsOf = (events: readonly TopicEvent[]) => events.map((event) => event.text());

test("a reader gets the earlier events from a keeper, and then new events live", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till, page] = [mesh.start("office", { keep }), mesh.start("till"), mesh.start("page")];
    await listEachOther(mesh, office, till, page);
    expect(await till.append("sales", { item: "tea" })).toBe(1);
    expect(await till.append("sales", "coffee", { copies: 1 })).toBe(2);
    const reading = read(page, 3);
    await till.append("sales", "milk");
    const events = await reading;
    expect(textsOf(events)).toEqual(['{"item":"tea"}', "coffee", "milk"]);
    expect(events[0]).toMatchObject({ topic: "sales", n: 1, missed: 0, from: { id: till.id, name: till.name } });
    expect(events[0]!.json()).toEqual({ item: "tea" });
    expect(textsOf(await read(office))).toEqual(textsOf(events));
    expect(textsOf(await read(page, undefined, { after: events[0]!.position }))).toEqual(["coffee", "milk"]);
    expect(textsOf(await read(page, undefined, { last: 1 }))).toEqual(["milk"]);
    expect(textsOf(await read(page, undefined, { since: events[2]!.time + 1 }))).toEqual([]);
  }));

test("a read until a time gets late events too, and its positions leave the skipped events for the next read", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", { keep }), mesh.start("till")];
    await till.append("sales", "a", { copies: 1 });
    await till.close();
    const van = mesh.start("van");
    mesh.split("van");
    await mesh.sleep(10);
    await van.append("sales", "b");
    const until = office.events.clock.wallMs();
    await mesh.sleep(2_000);
    await mesh.start("till").append("sales", "c", { copies: 1 });
    await office.append("sales", "d");
    mesh.heal();
    await van.append("sales", "e", { copies: 1 });
    expect(textsOf(await read(office))).toEqual([..."acdbe"]);
    for (const node of [office, mesh.start("page"), mesh.start("truck", { leaf: {} })]) {
      const events = await read(node, undefined, { until, live: undefined });
      expect(events.map((event) => [event.text(), event.more])).toEqual([
        ["a", expect.anything()],
        ["b", false],
      ]);
      expect(textsOf(await read(node, undefined, { after: events[1]!.position }))).toEqual([..."cde"]);
      expect(textsOf(await read(node, undefined, { since: events[1]!.time, until: events[1]!.time }))).toEqual(["b"]);
    }
    for (const options of [{ live: true }, { last: 1 }, { reader: "billing" }, { until: Number.NaN }])
      await expect(read(office, undefined, { until, ...options })).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION" });
  }));

test("a reader that wants only new events gets the first event that is appended after the call", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till, page] = [mesh.start("office", { keep }), mesh.start("till"), mesh.start("page")];
    await listEachOther(mesh, office, till, page);
    for (let n = 1; n <= 20; n++) {
      const readings = [office, page].map((node) => read(node, 1, { last: 0 }));
      await till.append("sales", `${n}`);
      for (const reading of readings) expect(textsOf(await reading)).toEqual([`${n}`]);
    }
  }));

test("a writer needs no keeper, and pushes its events when a keeper appears, also after a restart", () =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till");
    await till.append("sales", "a");
    await till.close();
    mesh.start("till");
    expect(textsOf(await read(mesh.start("office", { keep }), 1))).toEqual(["a"]);
  }));

test("a reader goes on with another keeper, and keepers copy the events that they lack from each other", () =>
  VirtualMesh.test(async (mesh) => {
    const [first, till, page] = [mesh.start("office", { keep }), mesh.start("till"), mesh.start("page")];
    await till.append("sales", "a", { copies: 1 });
    await till.close();
    const live: string[] = [];
    const reading = (async () => {
      for await (const event of page.read("sales")) if (live.push(event.text()) === 2) break;
    })();
    const second = mesh.start("branch", { keep });
    // The second keeper has this event from the first keeper, because the writer is gone.
    expect(textsOf(await read(second, 1))).toEqual(["a"]);
    await eventually(mesh, () => expect(live).toEqual(["a"]));
    await first.close();
    await second.append("sales", "b");
    await reading;
    expect(live).toEqual(["a", "b"]);
  }));

test("a keeper that comes back without its disk gets everything again from writers that have nothing new", () =>
  VirtualMesh.test(async (mesh) => {
    const [till, first] = [mesh.start("till"), mesh.start("office", { keep })];
    await till.append("sales", "a", { copies: 1 });
    await first.close();
    await restore(mesh, "office", "sales", new Map());
    const again = mesh.start("office");
    expect(again.id).toBe(first.id);
    expect(textsOf(await read(again, 1))).toEqual(["a"]);
  }));

test("a node that reads from a keeper gets the events that it has just appended", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.start("office", { keep });
    const order = mesh.start("order");
    for (let n = 1; n <= 20; n++) {
      await order.append("sales", `${n}`);
      expect(textsOf(await read(order)).at(-1)).toBe(`${n}`);
    }
  }));

test("an event has its own position, even if a program asks for that position later", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, one, other] = [mesh.start("office", { keep }), mesh.start("till1"), mesh.start("till2")];
    await listEachOther(mesh, office, one, other);
    for (let n = 0; n < 5; n++) await Promise.all([one.append("sales", `a${n}`), other.append("sales", `b${n}`)]);
    const events = await read(office, 10);
    for (const [index, event] of [...events.entries()].reverse()) {
      const rest = await read(office, undefined, { after: event.position });
      expect(textsOf(rest).sort()).toEqual(textsOf(events.slice(index + 1)).sort());
    }
    const marks = new Map(events.map((event) => [event.from.id, event.mark]));
    expect(marks.size).toBe(2);
    expect(await read(office, undefined, { after: [...marks.values()] })).toEqual([]);
  }));

test("without a keeper, the wait for copies times out and the event stays", () =>
  VirtualMesh.test(async (mesh) => {
    const appended = mesh.start("till").append("sales", "a", { copies: 1, timeoutMs: 50 });
    await expect(appended).rejects.toMatchObject({ code: "MESH_E_TIMEOUT" });
    expect(textsOf(await read(mesh.start("office", { keep }), 1))).toEqual(["a"]);
  }));

test("a program may reuse its buffer at once", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const buffer = Buffer.from("first");
    const appended = office.append("sales", buffer);
    buffer.write("other");
    await appended;
    expect(textsOf(await read(office))).toEqual(["first"]);
  }));

test("each wrong argument has its error code", () =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till");
    const rejected = (code: string) => expect.objectContaining({ code });
    await expect(till.append("../sales", 1)).rejects.toEqual(rejected("MESH_E_BAD_OPERATION"));
    await expect(till.append("sales", Symbol("x"))).rejects.toEqual(rejected("MESH_E_BAD_ARGUMENT"));
    await expect(till.append("sales", new Uint8Array(2 ** 20 + 1))).rejects.toEqual(rejected("MESH_E_BODY_TOO_LARGE"));
    await expect(till.append("sales", 1, { copies: 9 })).rejects.toEqual(rejected("MESH_E_BAD_OPTION"));
    await expect(till.append("sales", 1, { mesh: "other" })).rejects.toEqual(rejected("MESH_E_BAD_OPTION"));
    await expect(read(till, 1, { after: "nonsense" })).rejects.toEqual(rejected("MESH_E_BAD_OPTION"));
    await expect(read(till, 1, { last: -1 })).rejects.toEqual(rejected("MESH_E_BAD_OPTION"));
  }));

test("a loop ends with its signal and with the node, but never as if it had read everything", () =>
  VirtualMesh.test(async (mesh) => {
    const page = mesh.start("page");
    const stop = new AbortController();
    const loops = [read(page, 1, { signal: stop.signal }), read(page, undefined, { signal: stop.signal })];
    const others = [read(page, 1), read(page)];
    const aborted = expect(loops[1]).rejects.toMatchObject({ name: "AbortError" });
    stop.abort();
    expect(await loops[0]).toEqual([]);
    await aborted;
    const closed = expect(others[1]).rejects.toMatchObject({ code: "MESH_E_CLOSED" });
    const late = page.read("sales");
    await page.close();
    expect(await others[0]).toEqual([]);
    await closed;
    expect(await late.next()).toMatchObject({ done: true });
  }));

test("the first events of a topic stay in the order in which the program appended them", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    await Promise.all(["1", "2", "3"].map((event) => office.append("sales", event)));
    expect(textsOf(await read(office))).toEqual(["1", "2", "3"]);
  }));
