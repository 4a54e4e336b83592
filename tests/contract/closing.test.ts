/** Tests that `close()` finishes the calls before it, and how it stops the less common kinds of loops. */
import { type MachineOptions, textsOf, VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import { describe, expect, test } from "vitest";
import { range } from "./shop.js";

const KEEPER = { keep: ["sales"] };
/** A round trip takes longer than a closing member waits for the hand-over of its events. */
const FAR_MS = 600;

async function open(mesh: VirtualMesh, options: MachineOptions = {}) {
  const [office, till] = [mesh.start("office", KEEPER), mesh.start("till", options)];
  await mesh.sleep(1_000);
  mesh.setLatency(office, till, FAR_MS);
  return { office, till };
}

/** Each of these prepares a call that stores the event "1", and returns the call. */
const CALLS: Record<string, (till: VirtualNode, copies: number) => Promise<() => Promise<unknown>>> = {
  append: async (till, copies) => () => till.append("sales", 1, { copies }),
  appendAll: async (till, copies) => () => till.appendAll("sales", [1], { copies }),
  "table.set": async (till, copies) => {
    const table = await till.table("sales");
    return () => table.set("tea", 1, { copies });
  },
};

describe.each([
  ["member", {}],
  ["leaf", { leaf: { sendEveryMs: 600_000 } }],
])("close() on a %s", (_, options) => {
  for (const [name, prepare] of Object.entries(CALLS))
    test.each([0, 1])(`finishes a first ${name} with %i copies`, (copies) =>
      VirtualMesh.test(async (mesh) => {
        const { office, till } = await open(mesh, options);
        const call = await prepare(till, copies);
        await Promise.all([call(), till.close()]);
        if (copies === 0) mesh.start("till");
        await mesh.until(async () => (await textsOf(office, "sales")).length > 0, 700_000);
        expect(await textsOf(office, "sales")).toEqual(["1"]);
      }),
    );

  test("finishes the confirmations that nobody awaits", () =>
    VirtualMesh.test(async (mesh) => {
      const { office, till } = await open(mesh, options);
      await office.appendAll("sales", range(3));
      const confirmations: Promise<void>[] = [];
      for await (const event of till.read("sales", { reader: "billing", live: false })) {
        confirmations.push(event.done());
        await mesh.sleep(10);
      }
      await Promise.all([...confirmations, till.close()]);
      expect(await textsOf(office, "sales", { reader: "billing" })).toEqual([]);
    }));
});

test("close() finishes a list that is longer than the window of appendAll", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEPER);
    const list = Array(50).fill(new Uint8Array(100_000));
    expect((await Promise.all([office.appendAll("sales", list), office.close()]))[0]).toBe(50);
  }));

test("close() waits neither for a keeper that is gone, nor for a program that goes on appending", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await open(mesh);
    await office.close();
    await mesh.sleep(2_000);
    const copied = expect(till.append("sales", "tea", { copies: 1 })).rejects.toThrow("is on this disk");
    const flood = async () => {
      for (;;) await till.append("logs", "line");
    };
    const flooded = expect(flood()).rejects.toMatchObject({ code: "MESH_E_CLOSED" });
    const stopMs = mesh.clock.nowMs();
    await Promise.all([till.close(), copied, flooded]);
    expect(mesh.clock.nowMs() - stopMs).toBeLessThan(2_000);
  }));

type Loop = (
  events: ReturnType<VirtualNode["read"]>,
  bill: (event: { text(): string }) => Promise<void>,
) => Promise<void>;

const LOOPS: Record<string, Loop> = {
  "confirms each event": async (events, bill) => {
    for await (const event of events) await bill(event).then(event.done);
  },
  "confirms only when `more` is false": async (events, bill) => {
    for await (const event of events) {
      const isLast = !event.more;
      await bill(event);
      if (isLast) await event.done();
    }
  },
  "confirms whole batches": async (events, bill) => {
    for await (const batch of events.batches()) await Promise.all(batch.map(bill)).then(batch.at(-1)!.done);
  },
};

for (const [name, loop] of Object.entries(LOOPS))
  test.each([true, false])(`a stop repeats nothing for a reader that ${name}, with live: %s`, (live) =>
    VirtualMesh.test(async (mesh) => {
      const { office, till } = await open(mesh);
      await office.appendAll("sales", range(20));
      const billed: string[] = [];
      const bill = async ({ text }: { text(): string }) => {
        billed.push(text());
        await mesh.sleep(1_500);
      };
      const ended = loop(till.read("sales", { reader: "billing", live }), bill).catch(({ code }) => code);
      await mesh.until(() => billed.length >= 2);
      await till.close();
      // A read that is not live must not look complete.
      if (billed.length < 20) expect(await ended).toBe(live ? undefined : "MESH_E_CLOSED");
      expect([...billed, ...(await textsOf(office, "sales", { reader: "billing" }))]).toEqual(range(20));
    }),
  );

test("a named reader gets no further event after its signal has aborted", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEPER);
    await office.appendAll("sales", range(3));
    const stop = new AbortController();
    for await (const event of office.read("sales", { reader: "billing", signal: stop.signal })) {
      stop.abort();
      await event.done();
    }
    expect(await textsOf(office, "sales", { reader: "billing" })).toEqual(["1", "2"]);
  }));

test("closing a derived topic finishes the running call of its function", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales", "invoices"] });
    await office.appendAll("sales", range(3));
    let calls = 0;
    const derived = await office.derive({ from: "sales", to: "invoices" }, ({ text }) => {
      calls++;
      return mesh.sleep(3_000).then(text);
    });
    await mesh.until(() => calls === 1);
    await derived.close();
    expect([calls, await textsOf(office, "invoices")]).toEqual([1, ["0"]]);
  }));
