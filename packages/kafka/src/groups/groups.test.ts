import { rewindConsumer } from "@meshwork/events";
import { backUp, restore, VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import { describe, expect, it } from "vitest";
import type { TestClient } from "../testing/client.js";
import { VirtualPort } from "../testing/virtual-port.js";
import { ErrorCode } from "../wire/error-codes.js";

const DAY_MS = 86_400_000;
const NOT_A_MEMBER = { memberId: "", generationId: -1 };

const start = (mesh: VirtualMesh, name = "office", partitions = 1) =>
  VirtualPort.start(mesh.start(name, { keep: ["sales", "wages"] }), { partitions: new Map([["sales", partitions]]) });

const append = (node: VirtualNode, count: number) =>
  Promise.all(Array.from({ length: count }, (_, n) => node.append("sales", "tea", { key: `till-${n}` })));

async function offsetAt(client: TestClient, timestamp: -1 | -2, partitionIndex = 0, name = "sales") {
  const request = { replicaId: -1, topics: [{ name, partitions: [{ partitionIndex, timestamp }] }] };
  return (await client.call("ListOffsets", request)).topics[0]!.partitions[0]!.offset;
}
const startOf = (client: TestClient, partition = 0) => offsetAt(client, -2, partition);
const endOf = (client: TestClient, partition = 0) => offsetAt(client, -1, partition);

function subscription(topic: string): Buffer {
  return Buffer.concat([Buffer.from([0, 0, 0, 0, 0, 1, 0, topic.length]), Buffer.from(topic), Buffer.alloc(4, 0xff)]);
}

async function join(client: TestClient, { groupId = "billing", topic = "sales", protocolType = "consumer" } = {}) {
  const protocols = [{ name: "range", metadata: subscription(topic) }];
  const request = { groupId, protocolType, protocols, sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 10_000 };
  const { errorCode, memberId, generationId } = await client.call("JoinGroup", request, 3);
  const assignments = [{ memberId, assignment: Buffer.from("all") }];
  if (errorCode === 0) await client.call("SyncGroup", { groupId, memberId, generationId, assignments });
  return { errorCode, groupId, memberId, generationId };
}

async function commit(client: TestClient, committedOffset: number, more: Partial<Commit> = {}): Promise<number> {
  const { groupId = "billing", name = "sales", memberId, generationId, ...partition } = { ...NOT_A_MEMBER, ...more };
  const topics = [{ name, partitions: [{ committedOffset, ...partition }] }];
  const answer = await client.call("OffsetCommit", {
    groupId,
    memberId,
    generationIdOrMemberEpoch: generationId,
    topics,
  });
  return answer.topics[0]!.partitions[0]!.errorCode;
}
type Commit = Record<"groupId" | "name" | "memberId" | "committedMetadata", string> &
  Record<"generationId" | "partitionIndex" | "committedLeaderEpoch", number>;

async function fetched(client: TestClient, groupId = "billing") {
  const answer = await client.call("OffsetFetch", { groupId, topics: [{ name: "sales", partitionIndexes: [0] }] }, 7);
  return { ...answer.topics[0]?.partitions[0], groupError: answer.errorCode };
}
const committed = async (client: TestClient, groupId?: string) => (await fetched(client, groupId)).committedOffset;

const listed = async (client: TestClient) => (await client.call("ListGroups", {})).groups.map(({ groupId }) => groupId);
const readersAt = async ({ events }: VirtualNode) =>
  (await events.figures()).find(({ topic }) => topic === "sales")!.readers;
const diskOf = (mesh: VirtualMesh) => mesh.machine("office").drive.diskAt("kafka");
const storedBytes = (mesh: VirtualMesh) =>
  diskOf(mesh).names.reduce((sum, name) => sum + diskOf(mesh).bytesOf(name).length, 0);

/** Starts a port with ten events, of which the group `billing` has committed four. */
async function withCommit(mesh: VirtualMesh) {
  const port = await start(mesh);
  const client = port.connect();
  await append(port.node, 10);
  const base = await startOf(client);
  expect(await commit(client, base + 4)).toBe(0);
  await mesh.sleep(6_000);
  return { port, client, base };
}

describe("groups at a port", () => {
  it("serve every version of their requests", () =>
    VirtualMesh.test(async (mesh) => {
      const port = await start(mesh);
      const client = port.connect("till");
      const base = await startOf(client);
      for (let step = 0; step <= 9; step++) {
        const [groupId, upTo] = [`Größe/${step} \u001b`, (max: number, min = 0) => Math.max(min, Math.min(step, max))];
        const found = await client.call("FindCoordinator", { key: groupId, coordinatorKeys: [groupId] }, upTo(4));
        expect(found.coordinators[0] ?? found).toMatchObject({ errorCode: 0, port: 9092 });
        const protocols = [{ name: "range", metadata: subscription("sales") }];
        const request = { groupId, protocolType: "consumer", protocols, sessionTimeoutMs: 10_000 };
        let joined = await client.call("JoinGroup", request, upTo(9));
        expect(joined.errorCode).toBe(step < 4 ? 0 : ErrorCode.MEMBER_ID_REQUIRED);
        if (step >= 4) joined = await client.call("JoinGroup", { ...request, memberId: joined.memberId }, upTo(9));
        const { memberId, generationId } = joined;
        const [member, assignment] = [{ groupId, memberId, generationId }, Buffer.from("all")];
        const synced = await client.call("SyncGroup", { ...member, assignments: [{ memberId, assignment }] }, upTo(5));
        expect([synced.assignment, (await client.call("Heartbeat", member, upTo(4))).errorCode]).toEqual([
          assignment,
          0,
        ]);
        const topics = [
          { name: "sales", partitionIndexes: [0], partitions: [{ committedOffset: base, committedMetadata: "ü" }] },
        ];
        await client.call("OffsetCommit", { ...member, generationIdOrMemberEpoch: generationId, topics }, upTo(8, 2));
        const asked = { groupId, topics: step < 2 ? topics : null };
        const answer = await client.call("OffsetFetch", { ...asked, groups: [asked] }, upTo(8, 1));
        expect((answer.groups[0] ?? answer).topics).toMatchObject([
          { partitions: [{ committedOffset: base, metadata: "ü" }] },
        ]);
        expect((await client.call("DescribeGroups", { groups: [groupId, "none"] }, upTo(5))).groups).toMatchObject([
          {
            groupState: "Stable",
            protocolData: "range",
            members: [{ clientId: "till", memberAssignment: assignment }],
          },
          { groupState: "Dead" },
        ]);
        const remove = async () =>
          (await client.call("DeleteGroups", { groupsNames: [groupId] }, upTo(2))).results[0]!.errorCode;
        expect(await remove()).toBe(ErrorCode.NON_EMPTY_GROUP);
        await client.call("LeaveGroup", { ...member, members: [member] }, upTo(4));
        expect((await client.call("ListGroups", { statesFilter: ["EMPTY"] }, upTo(4))).groups).toMatchObject([
          { groupId, protocolType: "consumer" },
        ]);
        expect([await remove(), await remove(), await committed(client, groupId)]).toEqual([0, 69, -1]);
      }
      const refused = await client.call("FindCoordinator", { key: "payments", keyType: 1 }, 3);
      expect(refused).toMatchObject({ errorCode: 53, errorMessage: expect.stringContaining("transactional.id") });
      expect(port.lines.at(-1)).toContain("no transactions");
      const { shares } = port.node.events;
      expect([shares.pool("kafkaMembers").taken, shares.pool("kafkaCommits").taken]).toEqual([0, 0]);
    }));

  it("keep commits through power cuts, share writes, and write nothing for an unchanged commit", () =>
    VirtualMesh.test(async (mesh) => {
      let { port, client, base } = await withCommit(mesh);
      const details = { committedLeaderEpoch: 7, committedMetadata: "line\nbreak" };
      const old = await join(client);
      await commit(client, base + 5, { ...old, ...details });
      const bytes = storedBytes(mesh);
      expect([await commit(client, base + 5, { ...old, ...details }), storedBytes(mesh)]).toEqual([0, bytes]);
      const lines = () => diskOf(mesh).names.flatMap((name) => String(diskOf(mesh).bytesOf(name)).split("\n")).length;
      const before = lines();
      await Promise.all(Array.from({ length: 20 }, (_, n) => commit(port.connect(), base, { groupId: `g${n}` })));
      expect(lines() - before).toBeLessThanOrEqual(3);
      await mesh.sleep(2_000);
      for (let round = 0; round < 4; round++) {
        await commit(client, base + round, { groupId: "cut" });
        void commit(client, base + round + 1, { groupId: "cut" }).catch(() => {});
        await mesh.sleep(round);
        port.node.crash({ losesPower: true });
        port = await start(mesh);
        client = port.connect();
        expect([round, round + 1]).toContain((await committed(client, "cut"))! - base);
      }
      expect(await fetched(client)).toMatchObject({
        committedOffset: base + 5,
        committedLeaderEpoch: 7,
        metadata: "line\nbreak",
      });
      expect((await join(client)).generationId).toBeGreaterThan(old.generationId);
      expect(await commit(client, base + 9, old)).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
      expect(await port.node.close()).toEqual({ timers: 0, files: 0, streams: 0 });
    }));

  it("keep a reset to the earliest offset apart from a reset to the latest", () =>
    VirtualMesh.test(async (mesh) => {
      const { port, client } = await withCommit(mesh);
      const first = await startOf(client);
      expect([await commit(client, first - 10), await committed(client)]).toEqual([0, first]);
      expect([await commit(client, -1_001), await committed(client)]).toEqual([0, -1]);
      expect([await commit(client, -2), await committed(client)]).toEqual([0, -2]);
      await port.node.close();
      expect(await committed((await start(mesh)).connect())).toBe(-2);
    }));

  it("let clients retry while the disk is full, and keep their files small", () =>
    VirtualMesh.test(async (mesh) => {
      const { port, client, base } = await withCommit(mesh);
      const { drive } = mesh.machine("office");
      drive.setFull(true);
      expect([await commit(client, base + 5), await commit(client, base + 5)]).toEqual([14, 14]);
      expect(port.lines.join()).toContain("cannot be stored");
      drive.setFull(false);
      for (let n = 0; n < 140; n++) await commit(client, base + 5, { committedMetadata: `${n}`.padEnd(4_096) });
      expect(storedBytes(mesh)).toBeLessThan(540_000);
      port.node.crash({ losesPower: true });
      expect((await fetched((await start(mesh)).connect())).metadata!.trim()).toBe("139");
    }));

  it.each([
    ["a damaged last line", 4, /is damaged/],
    ["a missing file", 4, /commits.1 is missing/],
    ["two missing files", 0, /"billing" reads sales from its start, because this disk has lost/],
  ])("go back, and say so, after %s", (fault, expected, warning) =>
    VirtualMesh.test(async (mesh) => {
      const { port, client, base } = await withCommit(mesh);
      await commit(client, base + 6);
      await port.node.close();
      const disk = diskOf(mesh);
      if (fault.includes("damaged")) disk.damage("commits.1", disk.bytesOf("commits.1").length - 20);
      else await disk.remove("commits.1");
      if (fault.includes("two")) await disk.remove("commits.0");
      const next = await start(mesh);
      expect(await committed(next.connect())).toBe(base + expected);
      expect(next.lines.join()).toMatch(warning);
    }),
  );

  it("stay deleted if a later write is torn", () =>
    VirtualMesh.test(async (mesh) => {
      const { port, base } = await withCommit(mesh);
      await port.node.close();
      // The first write after a start is a snapshot.
      const next = await start(mesh);
      await next.connect().call("DeleteGroups", { groupsNames: ["billing"] });
      await commit(next.connect(), base, { groupId: "torn" });
      next.node.crash();
      diskOf(mesh).damage("commits.0", diskOf(mesh).bytesOf("commits.0").length - 20);
      expect(await listed((await start(mesh)).connect())).toEqual([]);
    }));

  it("stay deleted if a full disk has refused the first attempt", () =>
    VirtualMesh.test(async (mesh) => {
      const { port, client } = await withCommit(mesh);
      for (const isFull of [true, false]) {
        mesh.machine("office").drive.setFull(isFull);
        await client.call("DeleteGroups", { groupsNames: ["billing"] });
      }
      port.node.crash();
      expect(await committed((await start(mesh)).connect())).toBe(-1);
    }));

  it("publish no commit that is not on the disk", () =>
    VirtualMesh.test(async (mesh) => {
      const port = await start(mesh);
      await append(port.node, 10);
      diskOf(mesh).capacityBytes = 0;
      expect(await commit(port.connect(), await endOf(port.connect()))).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
      await mesh.sleep(6_000);
      port.node.crash();
      expect(await committed((await start(mesh)).connect())).toBe(-1);
    }));

  it("begin at the start of every partition if all their commits are lost", () =>
    VirtualMesh.test(async (mesh) => {
      const port = await start(mesh, "office", 2);
      await append(port.node, 10);
      await commit(port.connect(), await endOf(port.connect(), 1), { partitionIndex: 1 });
      await mesh.sleep(6_000);
      // The node is killed before the mesh learns of this commit.
      await commit(port.connect(), (await startOf(port.connect())) + 1);
      port.node.crash();
      for (const name of ["commits.0", "commits.1"]) await diskOf(mesh).remove(name);
      const client = (await start(mesh, "office", 2)).connect();
      expect(await committed(client)).toBe(await startOf(client));
    }));

  it("go back to the end of a restored log, although new records have passed their commit", () =>
    VirtualMesh.test(async (mesh) => {
      const { port, base } = await withCommit(mesh);
      await port.node.close();
      const backup = await backUp(mesh, "office", "sales");
      const texts = [...mesh.machine("office").drive.textsAt("topics/shop/sales")];
      const later = await start(mesh);
      await append(later.node, 5);
      expect(await commit(later.connect(), await endOf(later.connect()))).toBe(0);
      await later.node.close();
      await restore(mesh, "office", "sales", backup);
      for (const [name, text] of texts) mesh.machine("office").drive.textsAt("topics/shop/sales").set(name, text);
      await mesh.sleep(5_000);
      const restored = await start(mesh);
      await append(restored.node, 20);
      expect(await committed(restored.connect())).toBe(base + 10);
      expect(restored.lines.join()).toContain("from an earlier offset");
    }));

  it("begin at the start of a topic that was deleted and has returned, even if a member has skipped to its end", () =>
    VirtualMesh.test(async (mesh) => {
      const { port, client, base } = await withCommit(mesh);
      const member = await join(client);
      for (const rules of [[{ topic: "sales", isDeleted: true }], []]) {
        mesh.signRules(rules, "office");
        await mesh.sleep(6_000);
      }
      await append(port.node, 3);
      expect(await commit(client, await endOf(client), member)).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
      expect(await committed(client)).toBe((await endOf(client)) - 3);
      expect(port.lines.join()).toContain("new range of offsets");
      expect(await commit(client, base + 5)).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
    }));

  it("take no more memory when their topic returns with more partitions", () =>
    VirtualMesh.test(async (mesh) => {
      const port = await VirtualPort.start(mesh.start("office"));
      const client = port.connect();
      const create = (numPartitions: number) =>
        client.call("CreateTopics", { topics: [{ name: "sales", numPartitions, replicationFactor: 1 }] });
      const taken = () => port.node.events.shares.pool("kafkaCommits").taken;
      await create(1);
      await commit(client, 0);
      const before = taken();
      await client.call("DeleteTopics", { topicNames: ["sales"] });
      await create(256);
      expect(await committed(client)).toBe(await startOf(client));
      await mesh.sleep(6_000);
      expect(taken()).toBeLessThanOrEqual(before);
      await commit(client, 0, { partitionIndex: 1 });
      expect(await committed(client)).toBe(await startOf(client));
    }));

  it("show their new lag after a restore with new offsets, although no consumer runs", () =>
    VirtualMesh.test(async (mesh) => {
      const { port } = await withCommit(mesh);
      await port.node.close();
      const texts = mesh.machine("office").drive.textsAt("topics/shop/sales");
      for (const file of ["offsets", "offsets.copy"]) texts.delete(file);
      const restored = await start(mesh);
      await mesh.sleep(20_000);
      expect(await readersAt(restored.node)).toMatchObject([{ behind: 10 }]);
    }));

  it("show their lag at every keeper, also without members, and never apply at another port", () =>
    VirtualMesh.test(async (mesh) => {
      const [office, shop] = [await start(mesh, "office", 3), await start(mesh, "shop", 3)];
      const client = office.connect();
      await append(office.node, 30);
      const member = await join(client);
      const unread = (await endOf(client)) - (await startOf(client)) - 1;
      await commit(client, (await startOf(client)) + 1, member);
      for (const partitionIndex of [1, 2])
        await commit(client, await endOf(client, partitionIndex), { ...member, partitionIndex });
      await mesh.sleep(130_000);
      const reader = { client: "Kafka/billing", name: office.node.name, isConstant: true };
      expect(await readersAt(shop.node)).toMatchObject([{ ...reader, behind: unread, awayMs: undefined }]);
      expect(await committed(shop.connect())).toBe(-1);
      office.node.crash();
      const restarted = await start(mesh, "office", 3);
      await append(shop.node, 2);
      await mesh.sleep(300_000);
      const [away] = await readersAt(restarted.node);
      expect(away).toMatchObject({ ...reader, behind: unread + 2, awayMs: expect.any(Number) });
      expect(away!.behindMs).toBeGreaterThan(400_000);
      const tool = restarted.connect();
      for (const partitionIndex of [0, 1, 2]) await commit(tool, 0, { partitionIndex });
      await mesh.sleep(20_000);
      expect(await readersAt(shop.node)).toMatchObject([{ behind: 32 }]);
      await tool.call("DeleteGroups", { groupsNames: ["billing"] });
      await mesh.sleep(20_000);
      expect(await readersAt(shop.node)).toEqual([]);
    }));

  it("are reported before retention deletes their records, and only Kafka's tools move them", () =>
    VirtualMesh.test(async (mesh) => {
      const depot = mesh.start("depot", { keep: { sales: { days: 0.001 } } });
      await withCommit(mesh);
      expect(await readersAt(depot)).toMatchObject([{ behind: 6, isLate: false, isConstant: false }]);
      await mesh.sleep(70_000);
      expect(await readersAt(depot)).toMatchObject([{ behind: 6, isLate: true }]);
      const [group] = await depot.events.groups.progress.of("shop/sales");
      const rewinding = rewindConsumer(depot, "reader", { topic: "sales", group: group!.name, copies: 0 }, 0);
      await expect(rewinding).rejects.toMatchObject({ code: "MESH_E_REFUSED" });
    }));

  it("are closed to a client that may not read their topics", () =>
    VirtualMesh.test(async (mesh) => {
      const { port, base } = await withCommit(mesh);
      const [till, clerk] = [
        await port.logIn("till", { read: ["sales"] }),
        await port.logIn("clerk", { read: ["wages"] }),
      ];
      const member = await join(till, { groupId: "new" });
      await join(till, { groupId: "connect", protocolType: "connect" });
      for (const groupId of ["billing", "new", "connect"]) {
        const codes = [
          (await join(clerk, { groupId, topic: "wages" })).errorCode,
          await commit(clerk, 0, { groupId, name: "wages" }),
          (await fetched(clerk, groupId)).groupError,
          (await clerk.call("LeaveGroup", { groupId, members: [member] })).errorCode,
          (await clerk.call("Heartbeat", { ...member, groupId })).errorCode,
          (await clerk.call("SyncGroup", { ...member, groupId })).errorCode,
          (await clerk.call("DescribeGroups", { groups: [groupId] })).groups[0]!.errorCode,
          (await clerk.call("DeleteGroups", { groupsNames: [groupId] })).results[0]!.errorCode,
        ];
        expect(new Set(codes)).toEqual(new Set([ErrorCode.GROUP_AUTHORIZATION_FAILED]));
      }
      expect([
        await commit(clerk, base, { groupId: "own" }),
        (await join(clerk, { groupId: "own" })).errorCode,
      ]).toEqual([29, 30]);
      expect([await listed(clerk), (await listed(till)).sort()]).toEqual([[], ["billing", "connect", "new"]]);
      expect(port.lines.join()).toContain("may not read its topic sales");
    }));

  it("refuse only the client whose share is full, and let its groups go on", () =>
    VirtualMesh.test(async (mesh) => {
      const { port, base } = await withCommit(mesh);
      for (const pool of ["kafkaCommits", "kafkaMembers"] as const)
        port.node.events.shares.configure(pool, { perUser: 5_000 });
      const [greedy, other] = [
        await port.logIn("greedy", { read: ["sales"] }),
        await port.logIn("other", { read: ["sales"] }),
      ];
      const codes = [];
      for (const groupId of ["a", "b", "c", "d"]) codes.push(await commit(greedy, base, { groupId }));
      for (const groupId of ["e", "f"]) codes.push((await join(greedy, { groupId })).errorCode);
      expect(codes).toEqual([0, 0, 0, ErrorCode.INVALID_COMMIT_OFFSET_SIZE, 0, ErrorCode.GROUP_MAX_SIZE_REACHED]);
      expect([await commit(greedy, base + 1, { groupId: "a" }), await commit(other, base, { groupId: "d" })]).toEqual([
        0, 0,
      ]);
      expect(await commit(other, base, { committedMetadata: "x".repeat(4_097) })).toBe(
        ErrorCode.OFFSET_METADATA_TOO_LARGE,
      );
    }));

  it("outlast a shop that was closed for a year", () =>
    VirtualMesh.test(async (mesh) => {
      const { port, base } = await withCommit(mesh);
      await port.node.close();
      mesh.machine("office").clockErrorMs = 365 * DAY_MS;
      const reopened = await start(mesh);
      await mesh.sleep(300_000);
      expect(await committed(reopened.connect())).toBe(base + 4);
    }));

  it("expire after 90 days without use, unless a member subscribes", () =>
    VirtualMesh.test(async (mesh) => {
      const { port, client, base } = await withCommit(mesh);
      await commit(client, base, { groupId: "quiet" });
      await join(client, { groupId: "quiet" });
      const clock = port.node.events.retentionClock;
      const since = clock.since.bind(clock);
      for (const [days, expected] of [
        [89, ["quiet", "billing"]],
        [91, ["quiet"]],
      ] as const) {
        // Ninety days of the node's timers would take minutes.
        Object.assign(clock, { since: (moment: Parameters<typeof since>[0]) => since(moment) + days * DAY_MS });
        await mesh.sleep(70_000);
        expect(await listed(client)).toEqual(expected);
      }
      expect(port.lines.join()).toContain('"billing" has not read sales for 90 days');
      expect(await committed(client)).toBe(-1);
    }));
});
