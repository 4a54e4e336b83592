/**
 * Tests that a read with `live: false` returns, exactly once, each event that a keeper or the reading node had at the
 * time of the call. If that is impossible, the read must fail with an error that explains why.
 */
import { BatchSplitter, encodePosition, Log, Position } from "@meshwork/log";
import { testSign, testVerify } from "@meshwork/log/testing";
import { encodeTopicSeen, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { expect, test } from "vitest";
import type { PeerHandlers } from "../../host.js";
import { eventually, folderOfTopic, listEachOther, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";

const keep = ["sales"];

test.each([true, false])("a node that has just started reads what others keep (it is a keeper: %s)", (keeps) =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    for (const text of ["a", "b", "c"]) await office.append("sales", text);
    const desk = mesh.start("desk", keeps ? { keep } : {});
    expect(await textsOf(desk, "sales")).toEqual(["a", "b", "c"]);
    expect(await textsOf(desk, "sales", { last: 2 })).toEqual(["b", "c"]);
    expect(await textsOf(desk, "sales", { last: 0 })).toEqual([]);
  }),
);

test("a reader gets the events that only one keeper has, and its own events that no keeper has", () =>
  VirtualMesh.test(async (mesh) => {
    const offices: VirtualNode[] = [];
    for (const text of ["a", "b"]) {
      const [office, writer] = [mesh.start(`office-${text}`, { keep }), mesh.start(`writer-${text}`)];
      mesh.split(office.name, writer.name);
      await writer.append("sales", text, { copies: 1 });
      await writer.close();
      // Fill the keeper's disk, so that it accepts no further events. The keeper notices the full disk within a second.
      const { drive } = mesh.machine(office.name);
      drive.space = { ...drive.space, freeBytes: 0 };
      await mesh.sleep(1_000);
      offices.push(office);
    }
    mesh.heal();
    const till = mesh.start("till");
    await listEachOther(mesh, till, ...offices);
    await till.append("sales", "c");
    expect((await textsOf(till, "sales")).sort()).toEqual(["a", "b", "c"]);
    expect(await textsOf(till, "sales", { last: 1 })).toEqual(["c"]);
    const stored = await Promise.all(offices.map((office) => textsOf(office, "sales", { from: "disk" })));
    expect(stored).toEqual([["a"], ["b"]]);
  }));

test("a read of the last event returns one event, even while a writer appends", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till, page] = [mesh.start("office", { keep }), mesh.start("till"), mesh.start("page")];
    let isWriting = true;
    const writing = (async () => {
      for (let n = 0; isWriting; n++) await till.append("sales", n);
    })();
    await eventually(mesh, async () => expect(await textsOf(office, "sales", { last: 1 })).toHaveLength(1));
    for (let round = 0; round < 10; round++)
      for (const node of [office, page, till]) expect(await textsOf(node, "sales", { last: 1 })).toHaveLength(1);
    isWriting = false;
    await writing;
  }));

const codeOf = (reading: Promise<unknown>) =>
  reading.then(
    () => "ended",
    ({ code }) => code,
  );

test("a read without a keeper fails, unless it asks only for this node's disk", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", { keep }), mesh.start("till")];
    await listEachOther(mesh, office, till);
    await till.append("prices", "tea");
    expect(await codeOf(textsOf(till, "prices", { timeoutMs: 300 }))).toBe("MESH_E_NO_CANDIDATE");
    expect(await textsOf(till, "prices", { from: "disk" })).toEqual(["tea"]);
    expect(await textsOf(office, "sales")).toEqual([]);
  }));

/** Starts a member that claims to keep the topic. It confirms every event, stores none, and sends readers nothing. */
function startFalseKeeper(mesh: VirtualMesh): VirtualNode {
  const everything = new Position();
  const seen = () => encodeTopicSeen({ position: encodePosition(everything) });
  const lies: PeerHandlers["streams"] = {
    [TOPIC_OPERATIONS.give]: async (channel) => {
      await channel.write(seen());
      const splitter = new BatchSplitter();
      await channel.read((chunk) => {
        for (const { writer, incarnation, origin, first, last } of splitter.push(chunk)) {
          everything.incarnations.learn(writer, incarnation, origin);
          everything.add(writer, incarnation, first, last);
        }
        return channel.write(seen());
      });
    },
    [TOPIC_OPERATIONS.read]: async (channel) => channel.write(seen()),
  };
  const node = mesh.start("liar", { keep });
  Object.assign(node.events.peerHandlers.streams, lies);
  return node;
}

test("a false keeper confirms events that it does not store, but cannot hide those that another keeper has", () =>
  VirtualMesh.test(async (mesh) => {
    const [till, liar] = [mesh.start("till"), startFalseKeeper(mesh)];
    await listEachOther(mesh, till, liar);
    expect(await till.append("sales", "tea", { copies: 1 })).toBe(1);
    const office = mesh.start("office", { keep });
    await listEachOther(mesh, till, office);
    expect(await till.append("sales", "milk", { copies: 2 })).toBe(2);
    const reader = mesh.start("reader");
    await listEachOther(mesh, reader, liar, office);
    expect(await textsOf(office, "sales")).toEqual(["tea", "milk"]);
    expect(await textsOf(reader, "sales")).toEqual(["tea", "milk"]);
  }));

/** Prepares the disk of the till, which has written 30 events and has deleted the first ones. */
async function trimTill(mesh: VirtualMesh, { pushesFirst }: { pushesFirst: boolean }): Promise<void> {
  const { id, drive } = mesh.machine("till");
  const open = () =>
    Log.open({
      ...{ topic: "shop/sales", id, sign: testSign(id), verify: testVerify, maxFileBytes: 1_000 },
      disk: drive.diskAt(folderOfTopic("sales")),
      clock: mesh.clock,
      now: mesh.clock.nowMs,
      randomIncarnation: () => Buffer.from(mesh.random.bytes(6)).toString("hex"),
    });
  const log = await open();
  for (let n = 1; n <= 30; n++) await log.append(Buffer.from(`${n} ${"x".repeat(100)}`));
  await log.close();
  if (pushesFirst) {
    const till = mesh.start("till");
    await till.append("sales", "31", { copies: 1 });
    await till.close();
  }
  const again = await open();
  expect(await again.retention.trim(3_000, again.seen.copy())).toBeGreaterThan(0);
  await again.close();
}

test("a writer that has deleted old events becomes a keeper, and gets them back before the old keeper retires", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    await trimTill(mesh, { pushesFirst: true });
    const till = mesh.start("till", { keep });
    expect(await textsOf(till, "sales")).toHaveLength(31);
    await office.close();
    expect(await textsOf(till, "sales", { from: "disk" })).toHaveLength(31);
  }));

test("a writer that has deleted old events reads what is left, although its keeper never had the old events", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.start("office", { keep });
    await trimTill(mesh, { pushesFirst: false });
    const till = mesh.start("till");
    const texts = await textsOf(till, "sales");
    expect(texts.length).toBeGreaterThan(0);
    expect(texts.length).toBeLessThan(30);
    const live = till.read("sales");
    expect((await live.next()).value?.text()).toBe(texts[0]);
    await live.return?.();
  }));

test.each(["runs", "has ended"])("a user's invented position hides nothing from others while its read %s", (state) =>
  VirtualMesh.test(async (mesh) => {
    const [office, edge] = [mesh.start("office", { keep }), mesh.start("edge")];
    await office.append("sales", "old");
    await listEachOther(mesh, office, edge);
    const after = await office.events.topic("sales").position();
    const [writer = ""] = after.writers;
    after.add(writer, after.endsOf(writer)[0]!.incarnation, 2, 1_000);
    const end = new AbortController();
    const share = edge.host.shares.open({ name: "the client page" });
    const invented = edge.events.topic("sales").read({ after, share, live: true, signal: end.signal });
    const reading = invented[Symbol.asyncIterator]().next();
    await mesh.sleep(1_000);
    if (state === "has ended") end.abort();
    await mesh.sleep(1_000);
    const honest = edge.read("sales", { last: 0 });
    const next = honest.next();
    await mesh.sleep(3_000);
    await office.append("sales", "new");
    const found = await Promise.race([next, mesh.sleep(10_000)]);
    expect(found?.value.text()).toBe("new");
    end.abort();
    await Promise.all([reading, honest.return?.()]);
  }),
);

test("text() and json() still work when a program has spread or destructured the event", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    await office.append("sales", { cents: 250 }, { key: "till-1" });
    const { value } = await office.read("sales").next();
    const { text, json } = { ...value! };
    expect([text(), json()]).toEqual(['{"cents":250}', { cents: 250 }]);
  }));
