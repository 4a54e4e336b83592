import type { MeshError } from "@meshwork/base";
import { expect, test, vi } from "vitest";
import { VirtualMesh, type VirtualNode } from "../testing/index.js";

const keep = ["visits"];

test("a list, a generator and an async generator are stored in their order, whatever the events are", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const till = mesh.start("till");
    const marked = Buffer.from("e3915c0f7ad826b4ff", "hex");
    const large = "x".repeat(200_000);
    const list = ["tea", Buffer.from("milk"), { item: "sugar" }, 7, marked, "", large, "é€😀"];
    expect(await till.appendAll("visits", list, { copies: 1 })).toBe(list.length);
    function* numbers() {
      for (let number = 0; number < 20_000; number++) yield `visit ${number}`;
    }
    const before = till.append("visits", "before");
    expect(await till.appendAll("visits", numbers())).toBe(20_000);
    expect(await before).toBe(list.length + 1);
    async function* letters() {
      yield* ["a", "b"];
    }
    expect(await till.appendAll("visits", letters())).toBe(2);
    expect(await till.append("visits", "last")).toBe(20_000 + list.length + 4);
    const texts: string[] = [];
    for await (const { text, body } of office.read("visits")) {
      texts.push(body.length === marked.length && body[0] === 0xe3 ? "marked" : text());
      if (texts.at(-1) === "last") break;
    }
    expect(texts.slice(0, 9)).toEqual(["tea", "milk", '{"item":"sugar"}', "7", "marked", "", large, "é€😀", "before"]);
    expect([texts[9], texts[20_008], ...texts.slice(-3)]).toEqual(["visit 0", "visit 19999", "a", "b", "last"]);
  }));

test("the events of one call can have keys, and a value that cannot be an event is refused", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    await office.appendAll("visits", [{ id: "a" }, { id: "b" }], {
      labels: (event) => ({ key: (event as { id: string }).id }),
    });
    const keys: (string | undefined)[] = [];
    for await (const { key } of office.read("visits", { live: false })) keys.push(key);
    expect(keys).toEqual(["a", "b"]);
    for (const wrong of ["text", Buffer.from("bytes"), 7, undefined])
      await expect(office.appendAll("visits", wrong as never)).rejects.toMatchObject({ code: "MESH_E_BAD_ARGUMENT" });
    await expect(office.appendAll("visits", ["c", Promise.resolve(1)])).rejects.toThrow(
      "the first 1 events are stored",
    );
  }));

/** Yields the values, and then stays silent for ever. */
async function* thenSilence(...values: unknown[]) {
  yield* values;
  await new Promise(() => {});
}

async function textsOnDisk(node: VirtualNode): Promise<string[]> {
  const texts: string[] = [];
  for await (const { text } of node.read("visits", { from: "disk", live: false })) texts.push(text());
  return texts;
}

const countIn = ({ message }: Error) => Number(/the first (\d+) events are stored/.exec(message)?.[1]);
const failureOf = (call: Promise<number>) =>
  call.then(
    () => expect.fail("the call has to fail"),
    (error: MeshError) => error,
  );

test("the events of a silent stream are stored at once, and the call ends when the node closes", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const failure = failureOf(office.appendAll("visits", thenSilence("a", "b")));
    await mesh.sleep(2_000);
    expect(await textsOnDisk(office)).toEqual(["a", "b"]);
    const justInTime = failureOf(office.appendAll("visits", thenSilence("c")));
    expect(await office.close()).toMatchObject({ timers: 0 });
    expect([(await failure).code, countIn(await failure), countIn(await justInTime)]).toEqual(["MESH_E_CLOSED", 2, 1]);
    expect(await textsOnDisk(mesh.start("office"))).toEqual(["a", "b", "c"]);
  }));

test("a fast stream needs no timer for each event", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    await office.append("visits", "first");
    const after = vi.spyOn(office.host.clock, "after");
    async function* numbers() {
      for (let number = 0; number < 20_000; number++) yield `visit ${number}`;
    }
    expect(await office.appendAll("visits", numbers())).toBe(20_000);
    expect(after.mock.calls.length).toBeLessThan(50);
  }));

test("events whose copies come too late count as stored", () =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till");
    for (const events of [["a", "b"], thenSilence("c", "d")]) {
      const error = await failureOf(till.appendAll("visits", events, { copies: 1 }));
      expect([error.code, countIn(error)]).toEqual(["MESH_E_TIMEOUT", 2]);
    }
    expect(await textsOnDisk(till)).toEqual(["a", "b", "c", "d"]);
  }));

test("an event that is too large only with its key ends the call after the earlier events", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const events = ["a", "x".repeat(2 ** 20), "b"];
    const error = await failureOf(office.appendAll("visits", events, { labels: () => ({ key: "k" }) }));
    expect([error.code, countIn(error)]).toEqual(["MESH_E_BODY_TOO_LARGE", 1]);
    expect(await textsOnDisk(office)).toEqual(["a"]);
  }));

test("no event is stored after one that the disk has refused, also if the disk works again", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const { drive } = mesh.machine("office");
    await office.append("visits", "first");
    drive.setFull(true);
    // This append goes into the same disk write as the first events of the list below.
    office.events.append("visits", "lost", undefined, () => drive.setFull(false));
    const events = Array.from({ length: 100_000 }, () => "x".repeat(100));
    const error = await failureOf(office.appendAll("visits", events));
    expect([error.code, countIn(error)]).toEqual(["MESH_E_DATA_DIR", 0]);
    expect((await textsOnDisk(office)).length).toBe(1);
  }));

test("an error of the stream reaches the program only if all earlier events are stored", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const broken = new Error("the sensor is gone");
    async function* sensor() {
      yield "a";
      throw broken;
    }
    await expect(office.appendAll("visits", sensor())).rejects.toBe(broken);
    expect(await textsOnDisk(office)).toEqual(["a"]);
    mesh.machine("office").drive.setFull(true);
    await expect(office.appendAll("visits", sensor())).rejects.toThrow("the first 0 events are stored");
  }));

/**
 * Starts a writer whose connection to its keepers carries about 2 Mbit/s. A virtual stream has only one large message on
 * its way at a time, so the latency limits its rate.
 */
async function behindSlowLine(mesh: VirtualMesh, ...names: string[]) {
  const keepers = names.map((name) => mesh.start(name, { keep }));
  const till = mesh.start("till", { compression: "off" });
  await till.append("visits", "first", { copies: keepers.length });
  for (const keeper of keepers) mesh.setLatency(till, keeper, 2_000);
  return till;
}

const largeEvents = (count: number) => Array<Buffer>(count).fill(Buffer.alloc(10_000));

test("a call does not time out on a slow line while the keeper goes on confirming", () =>
  VirtualMesh.test(async (mesh) => {
    const till = await behindSlowLine(mesh, "office");
    const startMs = mesh.clock.nowMs();
    expect(await till.appendAll("visits", largeEvents(600), { copies: 1 })).toBe(600);
    expect(mesh.clock.nowMs() - startMs).toBeGreaterThan(20_000);
  }));

test("a call waits for an earlier backlog, whereas the timeout of one append stays a limit", () =>
  VirtualMesh.test(async (mesh) => {
    const till = await behindSlowLine(mesh, "office");
    await till.appendAll("visits", largeEvents(400));
    const one = failureOf(till.append("visits", "a", { copies: 1 }));
    expect(await till.appendAll("visits", ["b"], { copies: 1 })).toBe(1);
    expect((await one).code).toBe("MESH_E_TIMEOUT");
  }));

test.each([1, 2])("a call times out when one of its %i keepers stops confirming", (copies) =>
  VirtualMesh.test(async (mesh) => {
    const till = await behindSlowLine(mesh, ...["office", "cellar"].slice(0, copies));
    const failure = failureOf(till.appendAll("visits", largeEvents(2_000), { copies }));
    await mesh.sleep(12_000);
    mesh.split("office");
    const cutAtMs = mesh.clock.nowMs();
    const { code, stored } = await failure;
    expect(mesh.clock.nowMs() - cutAtMs).toBeGreaterThan(5_000);
    expect(mesh.clock.nowMs() - cutAtMs).toBeLessThan(11_000);
    expect([code, stored]).toEqual(["MESH_E_TIMEOUT", (await textsOnDisk(till)).length - 1]);
  }),
);

test("a keeper that answers again and again without storing anything does not prolong a call", () =>
  VirtualMesh.test(async (mesh) => {
    const till = await behindSlowLine(mesh, "office");
    mesh.setLatency(till, mesh.machine("office").node!, 10);
    mesh.machine("office").drive.setFull(true);
    const startMs = mesh.clock.nowMs();
    expect(await failureOf(till.appendAll("visits", ["a"], { copies: 1 }))).toMatchObject({ stored: 1 });
    expect(mesh.clock.nowMs() - startMs).toBeLessThan(11_000);
  }));

test.each([
  ["a full member", {}, 4],
  ["a leaf", { leaf: {} }, 2],
])("%s takes one window of events before the call returns", (_, options, mebibytes) =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till", options);
    const list = largeEvents(500);
    const call = till.appendAll("visits", list);
    list.length = 0;
    expect(((await call) * 10_000) / 2 ** 20).toBeCloseTo(mebibytes, 0);
  }),
);

test("each event is stored with the same bytes as by append", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["*"] });
    vi.spyOn(office.host.tracing, "headers").mockReturnValue({ traceparent: "00-1-2-01" });
    const values = ["tea", "é\ud800", { item: "tea" }, 7, null, Buffer.from("e3915c0f7ad826b4ff", "hex")];
    const labelled = [{ key: "a/b" }, { key: "köln" }, { headers: {} }, { headers: { mqtt: "1", traceparent: "own" } }];
    const all = [undefined, {}, ...labelled].flatMap((labels) => values.map((value) => ({ value, labels })));
    all.push({ value: "x".repeat(140_000), labels: { key: "large" } });
    const storedIn = async (topic: string) => {
      const events: string[] = [];
      for await (const { event } of office.events.topic(topic).ownEvents(all.length))
        events.push(Buffer.from(event).toString("latin1"));
      return events;
    };
    // In a topic with the name of a dead-letter topic, each event with labels gets a flag.
    for (const suffix of ["", ".checks.failed"]) {
      let at = 0;
      const labels = () => all[at++]!.labels!;
      await office.appendAll(
        `many${suffix}`,
        all.map(({ value }) => value),
        { labels },
      );
      await Promise.all(all.map(({ value, labels }) => office.append(`single${suffix}`, value, labels)));
      expect(await storedIn(`many${suffix}`)).toEqual(await storedIn(`single${suffix}`));
      expect(await storedIn(`many${suffix}`)).toHaveLength(all.length);
    }
  }));

test("events with many keys reach the keeper unchanged, although the call fills its window several times", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const till = mesh.start("till", { leaf: {}, compression: "off" });
    const padding = "x".repeat(2_000);
    const sales = Array.from({ length: 3_000 }, (_, n) => ({ n, padding }));
    const labels = (sale: unknown) => ({ key: `till/${(sale as { n: number }).n % 100}` });
    expect(await till.appendAll("visits", sales, { copies: 1, labels })).toBe(sales.length);
    const numbers: number[] = [];
    for await (const { json } of office.read<{ n: number }>("visits", { live: false, key: "till/7" }))
      numbers.push(json().n);
    expect(numbers).toEqual(Array.from({ length: 30 }, (_, at) => 7 + 100 * at));
  }));
