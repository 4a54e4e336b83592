/** Tests the topic statistics that nodes report to the console. */
import type { Log } from "@meshwork/log";
import {
  encodeTopicStatusRequest,
  type GroupFigures,
  isTopicTroubled,
  mayHideTrouble,
  parseKeptName,
  TOPIC_OPERATIONS,
  type TopicFigures,
} from "@meshwork/protocol";
import { expect, onTestFinished, test, vi } from "vitest";
import type { HostClock } from "../../host.js";
import { eventually, listEachOther } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";
import { Replicas } from "../storage/replicas.js";
import { isLate, mostImportant, mostImportantGroups } from "./topic-figures.js";

const keep = ["sales"];

/** Starts a node that asks other nodes for their figures of the topic `sales`. */
function startAsker(mesh: VirtualMesh) {
  const asker = mesh.start("asker");
  const figuresOf = async ({ id }: VirtualNode) => {
    const reply = await asker.request(id, TOPIC_OPERATIONS.figures, new Uint8Array(0));
    return reply.json<TopicFigures[]>().find(({ topic }) => topic === "sales");
  };
  const figuresBecome = (node: VirtualNode, expected: object) =>
    eventually(mesh, async () => expect(await figuresOf(node)).toMatchObject(expected));
  return { figuresOf, figuresBecome };
}

test("a writer says how many events wait for a keeper, and since when", () =>
  VirtualMesh.test(async (mesh) => {
    const { figuresOf, figuresBecome } = startAsker(mesh);
    const till = mesh.start("till");
    await till.append("sales", "tea");
    await till.append("sales", "milk");
    const waiting = await figuresOf(till);
    expect(waiting).toMatchObject({ keeps: false, waiting: 2, events: 2, writers: 1, readers: [], damagedFiles: 0 });
    expect(waiting?.waitingMs).toBeGreaterThanOrEqual(0);
    const office = mesh.start("office", { keep });
    await figuresBecome(till, { waiting: 0 });
    expect(await figuresOf(till)).not.toHaveProperty("waitingMs");
    expect(await figuresOf(office)).toMatchObject({ keeps: true, events: 2, writers: 1, forks: [] });
    // A keeper does not confirm every event unasked. The writer has to query the keeper before the writer's count of
    // unconfirmed events (`waiting`) can drop to 0.
    for (let count = 0; count < 5; count++) {
      await till.append("sales", "more");
      await figuresBecome(till, { waiting: 0 });
    }
  }));

test("if a new keeper cannot take the events that the last keeper had, they count as waiting since that keeper left", () =>
  VirtualMesh.test(async (mesh) => {
    const { figuresOf, figuresBecome } = startAsker(mesh);
    const [till, office] = [mesh.start("till"), mesh.start("office", { keep })];
    await till.append("sales", "tea", { copies: 1 });
    await mesh.sleep(10_000);
    const closedAtMs = mesh.clock.nowMs();
    await office.close();
    const { drive } = mesh.machine("successor");
    drive.space = { ...drive.space, freeBytes: 0 };
    mesh.start("successor", { keep });
    await figuresBecome(till, { waiting: 1 });
    const { waitingMs } = (await figuresOf(till))!;
    expect(waitingMs).toBeLessThanOrEqual(mesh.clock.nowMs() - closedAtMs);
    // "tea" counts as waiting because its keeper has left. "milk" counts as waiting because it has never reached any
    // keeper.
    await till.append("sales", "milk");
    expect(await figuresOf(till)).toMatchObject({ waiting: 2 });
  }));

test("with an archive, only the limit of days makes a reader late", () => {
  const log = { bytesSince: () => 100 } as unknown as Log;
  const clock = { wallMs: () => 2 * 86_400_000 } as HostClock;
  const all = [{ bytes: 100 }, { bytes: 100, archive: true }, { days: 2, archive: true }];
  expect(all.map((limits) => isLate(log, { file: "", timeMs: 1 }, limits, clock))).toEqual([true, false, true]);
});

test("a keeper says how far behind its readers are", () =>
  VirtualMesh.test(async (mesh) => {
    const { figuresBecome } = startAsker(mesh);
    const [archive, page] = [mesh.start("archive", { keep: { sales: { bytes: 2 ** 30 } } }), mesh.start("page")];
    await listEachOther(mesh, archive, page);
    const reading = page.read("sales");
    const first = reading.next();
    await archive.append("sales", "a");
    await first;
    const second = reading.next();
    await figuresBecome(archive, { maxBytes: 2 ** 30, readers: [{ id: page.id, behind: 0, isLate: false }] });
    await reading.return?.();
    await second;
    await archive.append("sales", "b");
    // The keeper still lists the reader, because the reader may come back.
    await figuresBecome(archive, { readers: [{ id: page.id, behind: 1 }] });
  }));

test("topics of linked meshes hide no topic of this node's mesh", () => {
  const figure = (topic: string, bytes: number) => ({ topic, bytes, waiting: 0 }) as TopicFigures;
  const guests = Array.from({ length: 300 }, (_, count) => figure(`@acme/${count}`, 1_000 + count));
  const shown = mostImportant([...guests, figure("sales", 1), figure("orders", 2)]).map(({ topic }) => topic);
  expect([shown.length, ...shown.slice(0, 3)]).toEqual([200, "orders", "sales", "@acme/299"]);
});

test("a failed job is reported, however many topics and groups are well", () => {
  const group = (failed: number) => ({ kind: "group", waiting: 0, failed }) as GroupFigures;
  const topic = (bytes: number, groups: GroupFigures[]): TopicFigures => {
    const counts = { bytes, events: 1, writers: 1, waiting: 0, damagedFiles: 0 };
    const figures = { ...counts, topic: "t", keeps: true, forks: [], readers: [], groups: mostImportantGroups(groups) };
    return { ...figures, isTroubled: isTopicTroubled(figures) };
  };
  const shown = mostImportant([...Array(300).fill(topic(9, [])), topic(1, [...Array(60).fill(group(0)), group(1)])]);
  expect(shown[0]?.groups?.[0]?.failed).toBe(1);
  expect(mayHideTrouble(shown)).toBe(false);
  expect(mayHideTrouble([topic(1, Array(60).fill(group(1)))])).toBe(true);
});

test("a log that cannot be opened counts as damaged, also that of the roster", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales", "mesh.sites"] });
    await office.append("sales", "tea");
    await mesh.sleep(120_000);
    const damage = async () => (await office.events.figures()).map((each) => [each.topic, each.damagedFiles]).sort();
    expect(await damage()).toEqual([["sales", 0]]);
    const open = vi.spyOn(Replicas.prototype, "open").mockRejectedValue(new Error("EACCES"));
    onTestFinished(() => open.mockRestore());
    expect(await damage()).toEqual([
      ["mesh.sites", 1],
      ["sales", 1],
    ]);
    open.mockRestore();
    // The name must be parseable, because the console drops a topic's statistics if it cannot parse the topic's name.
    expect(parseKeptName("mesh.sites")).toBeDefined();
  }));

test("a member that may not read a topic sees its numbers, but no key and no address", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = mesh.provesTypes = true;
    const office = mesh.start("office", { keep: { sales: { archive: true } } });
    const [till, desk] = [mesh.start("till"), mesh.start("desk")];
    await listEachOther(mesh, office, till, desk);
    mesh.signRules([{ topic: "sales", readers: ["desk"], keepers: ["office"] }], "office");
    await till.append("sales", "tea", { copies: 1 });
    const numbers = { kind: "reader", done: 0, running: 0, waiting: 1, failed: 1, members: 1, idleMs: 0 } as const;
    const sink = { target: "secret.example", node: desk.name, isFailing: true };
    office.events.addStatus(() => ({
      groups: [{ name: "a", ...numbers, filter: "secret/key", sink }],
      kafka: [{ id: "k", address: "secret:9092", produced: 1, idleMs: 0 }],
    }));
    for (const [operation, body] of [
      [TOPIC_OPERATIONS.figures, new Uint8Array(0)],
      [TOPIC_OPERATIONS.status, encodeTopicStatusRequest({ topic: "sales" })],
      [TOPIC_OPERATIONS.history, Buffer.from("sales 30")],
    ] as const) {
      const answerTo = async (node: VirtualNode) => (await node.request(office.id, operation, body)).text();
      const [ofReader, ofWriter] = [await answerTo(desk), await answerTo(till)];
      expect(ofReader).toContain(office.host.bucket!.url);
      expect(ofWriter).not.toContain(office.host.bucket!.url);
      expect(ofWriter).not.toContain("secret");
      if (operation === TOPIC_OPERATIONS.history) continue;
      expect(ofReader).toContain("secret/key");
      expect(ofWriter).toContain('"failed":1');
    }
  }));

test("a keeper reports its limits, and that it has none", () =>
  VirtualMesh.test(async (mesh) => {
    const { figuresOf, figuresBecome } = startAsker(mesh);
    const office = mesh.start("office", { keep: { sales: { days: 37, whenFull: "delete" } } });
    const backup = mesh.start("backup", { keep });
    await office.append("sales", "tea");
    await figuresBecome(office, { terms: { days: 37, deletesWhenFull: true } });
    await figuresBecome(backup, { events: 1 });
    expect((await figuresOf(backup))?.terms).toEqual({});
  }));
