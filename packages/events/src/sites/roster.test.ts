import { env } from "node:process";
import { SITE_LIMITS, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { describe, expect, test, vi } from "vitest";
import { listEachOther, textsOf } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";

const [MINUTE, HOUR] = [60_000, 3_600_000];
const KEEPER = { keep: ["*"] };

async function started(mesh: VirtualMesh, ...others: string[]) {
  const nodes = [mesh.start("office", KEEPER), ...others.map((name) => mesh.start(name))];
  await listEachOther(mesh, ...nodes);
  await mesh.sleep(2_000);
  return nodes as [VirtualNode, VirtualNode, VirtualNode];
}

const siteOf = async (node: VirtualNode, type: string) =>
  (await node.events.sites.list()).sites.find((site) => site.type === type)!;
const nowOf = (node: VirtualNode) => node.host.clock.wallMs();
const recordsOf = async (node: VirtualNode) => (await node.events.topic("mesh.sites").position()).count;

/** Puts members into one node's directory, without running them. */
function addMembers(node: VirtualNode, count: number, tags?: Record<string, string>) {
  return Array.from({ length: count }, (_, at) => {
    const id = `f${at.toString(16).padStart(15, "0")}`.padEnd(64, "0");
    const entry = {
      ...node.entry,
      id,
      name: `van${at}`,
      type: "van",
      record: { ...node.entry.record, id, keeps: [], tags },
    };
    node.members.learn(entry, 0);
    return entry;
  });
}

describe("the roster", () => {
  test("lists a site that is off with its last contact, after all other nodes have restarted", () =>
    VirtualMesh.test(async (mesh) => {
      const [office, till, van] = await started(mesh, "till", "van");
      await mesh.sleep(5 * MINUTE);
      const offAtMs = nowOf(office);
      till.crash();
      await van.close();
      await mesh.sleep(MINUTE);
      await office.close();
      await mesh.sleep(HOUR);
      const again = mesh.start("office");
      await mesh.sleep(35_000);
      const [crashed, stopped] = [await siteOf(again, "till"), await siteOf(again, "van")];
      expect([crashed.state, stopped.state, crashed.version]).toEqual(["away", "stopped", "1.0.0"]);
      expect(Math.abs(crashed.lastContactMs - offAtMs)).toBeLessThan(15_000);
    }));

  test("adds a site, and changes a site by its id, without looking at the other sites", () =>
    VirtualMesh.test(async (mesh) => {
      const [office] = await started(mesh);
      const [van] = addMembers(office, 3);
      const [{ sites }, id] = [office.events, "e".repeat(64)];
      const lookUp = vi.spyOn(office.host.members, "byId");
      await sites.add(id, "till");
      await sites.expectType("till", { writes: ["sales"] });
      expect(await sites.label(id, "Rome")).toMatchObject({ id, label: "Rome", writes: ["sales"] });
      expect(lookUp).not.toHaveBeenCalledWith(van!.id);
    }));

  test("keeps a site's last outages, and those of its keeper, through restarts of the keeper", () =>
    VirtualMesh.test(async (mesh) => {
      const [office, till] = await started(mesh, "till");
      const [van] = addMembers(office, 1);
      const outagesOf = async (keeper: VirtualNode, id: string) => {
        const body = Buffer.from(JSON.stringify({ ask: "outages", id }));
        const reply = await till.host.network.request(keeper.id, TOPIC_OPERATIONS.sites, body);
        return JSON.parse(Buffer.from(reply).toString()).result;
      };
      const beganMs: number[] = [];
      for (let count = 0; count < 22; count++) {
        beganMs.push(Math.floor(nowOf(office) / 1_000) * 1_000);
        office.members.remove(van!.id, count % 2 === 0 ? "dead" : "left", 0);
        await mesh.sleep(1_000);
        office.members.learn(van!, 0);
      }
      await office.close();
      const second = mesh.start("office");
      await mesh.sleep(2 * MINUTE);
      second.crash();
      const third = mesh.start("office");
      await listEachOther(mesh, third, till);
      const { site, keeper } = await outagesOf(third, van!.id);
      const outages = beganMs.map((fromMs, at) => ({ fromMs, toMs: fromMs + 1_000, isClean: at % 2 === 1 })).slice(-20);
      expect(site).toEqual({ sinceMs: outages[0]!.fromMs, outages });
      expect(keeper.outages.at(-1)).toMatchObject({ isClean: false });
      expect((await outagesOf(third, till.id)).site.outages).toEqual([]);
    }));

  test("is at most an hour off after its keeper has crashed, and never claims a contact that was not", () =>
    VirtualMesh.test(async (mesh) => {
      const [office, till] = await started(mesh, "till");
      await mesh.sleep(5.5 * HOUR);
      const offAtMs = nowOf(office);
      for (const node of [office, till]) node.crash({ losesPower: true });
      await mesh.sleep(HOUR);
      for (let run = 0; run < 2; run++) {
        const again = mesh.start("office");
        await mesh.sleep(3 * HOUR);
        const { lastContactMs } = await siteOf(again, "till");
        expect(offAtMs - lastContactMs).toBeGreaterThanOrEqual(0);
        expect(offAtMs - lastContactMs).toBeLessThan(HOUR + MINUTE);
        again.crash();
      }
    }));

  test("does not let a heartbeat pass a departure that is not stored yet", () =>
    VirtualMesh.test(async (mesh) => {
      const [office, till] = await started(mesh, "till");
      const offAtMs = nowOf(office);
      till.crash();
      await mesh.sleep(5 * MINUTE);
      office.crash();
      const again = mesh.start("office");
      await mesh.sleep(5_000);
      expect((await siteOf(again, "till")).lastContactMs - offAtMs).toBeLessThan(15_000);
    }));

  test("does not count the time in which its keeper was suspended as contact", () =>
    VirtualMesh.test(async (mesh) => {
      const [office] = await started(mesh);
      const [van] = addMembers(office, 1);
      const asleepMs = nowOf(office);
      mesh.machine("office").clockErrorMs = 10 * HOUR;
      await mesh.sleep(10_000);
      office.members.remove(van!.id, "dead", 0);
      expect((await siteOf(office, "van")).lastContactMs).toBe(asleepMs);
    }));

  test("corrects the contacts from a time in which its keeper's clock was ahead", () =>
    VirtualMesh.test(async (mesh) => {
      mesh.machine("office").clockErrorMs = 100 * HOUR;
      const [office, till] = await started(mesh, "till");
      await till.close();
      await office.close();
      mesh.machine("office").clockErrorMs = 0;
      const again = mesh.start("office");
      await mesh.sleep(2 * MINUTE);
      expect((await siteOf(again, "till")).lastContactMs).toBeLessThan(nowOf(again));
    }));

  test("keeps its contacts when its keeper starts with the clock at 1970", () =>
    VirtualMesh.test(async (mesh) => {
      const [office, till] = await started(mesh, "till");
      const { firstContactMs } = await siteOf(office, "till");
      await office.close();
      mesh.machine("office").clockErrorMs = -nowOf(till);
      const again = mesh.start("office");
      await mesh.sleep(2 * MINUTE);
      await till.close();
      await mesh.sleep(MINUTE);
      mesh.machine("office").clockErrorMs = 0;
      const site = await siteOf(again, "till");
      expect(site.firstContactMs).toBe(firstContactMs);
      expect(site.lastContactMs).toBeGreaterThan(firstContactMs + MINUTE);
    }));

  test("stores only a heartbeat an hour for steady members, and four changes for one that comes and goes", () =>
    VirtualMesh.test(async (mesh) => {
      const [office] = await started(mesh);
      const [van] = addMembers(office, 50);
      await mesh.sleep(HOUR);
      const before = await recordsOf(office);
      await mesh.sleep(10 * HOUR);
      const steady = await recordsOf(office);
      expect(steady - before).toBe(10);
      for (let minute = 0; minute < 60; minute++) {
        office.members.remove(van!.id, "dead", 0);
        await mesh.sleep(MINUTE / 2);
        office.members.learn(van!, 0);
        await mesh.sleep(MINUTE / 2);
      }
      expect((await recordsOf(office)) - steady).toBe(1 + 4);
    }));

  test("is the same at a second keeper, and a site that asks stores none of it", () =>
    VirtualMesh.test(async (mesh) => {
      const [office, till] = await started(mesh, "till");
      await till.events.sites.label(till.id.slice(0, 6), "Berlin, till 2");
      const spare = mesh.start("spare", { keep: ["mesh.sites"] });
      await mesh.sleep(10_000);
      await office.close();
      await mesh.sleep(10_000);
      expect(await siteOf(till, "till")).toMatchObject({ label: "Berlin, till 2", state: "present" });
      expect(await siteOf(spare, "office")).toMatchObject({ state: "stopped" });
      expect(mesh.machine("till").drive.foldersAt("topics/shop")).toEqual([]);
    }));

  test("lists more sites than fit on a page", () =>
    VirtualMesh.test(async (mesh) => {
      const [office] = await started(mesh);
      addMembers(office, 1_100);
      expect(new Set((await office.events.sites.list()).sites.map(({ id }) => id)).size).toBe(1_101);
    }));

  if (env.MESH_TEST_FULL === "1")
    test(
      "takes no more sites beyond its limit until some are retired",
      () =>
        VirtualMesh.test(async (mesh) => {
          const [office] = await started(mesh);
          const [van] = addMembers(office, SITE_LIMITS.sites);
          await mesh.sleep(2_000);
          const full = await office.events.sites.list();
          expect([new Set(full.sites.map(({ id }) => id)).size, full.isFull]).toEqual([SITE_LIMITS.sites, true]);
          office.members.remove(van!.id, "left", 0);
          await office.events.sites.retire(van!.id);
          expect((await office.events.sites.list()).sites).toHaveLength(SITE_LIMITS.sites + 1);
        }),
      300_000,
    );

  test("leaves out the nodes of commands, and takes a label from a node's tag", () =>
    VirtualMesh.test(async (mesh) => {
      const [office] = await started(mesh);
      const [temporary] = addMembers(office, 1, { "temporary-command": "true" });
      expect(await siteOf(office, "van")).toBeUndefined();
      office.members.remove(temporary!.id, "left", 0);
      addMembers(office, 1, { label: "Paris" });
      expect(await siteOf(office, "van")).toMatchObject({ label: "Paris", expectMs: 24 * HOUR });
    }));

  test("lists an admitted site before it joins, with the label of its ticket", () =>
    VirtualMesh.test(async (mesh) => {
      const [office] = await started(mesh);
      await office.events.admitted({ id: mesh.machine("till").id, type: "till", label: "Paris" });
      expect(await siteOf(office, "till")).toMatchObject({ label: "Paris", state: "invited" });
      await listEachOther(mesh, office, mesh.start("till"));
      expect(await siteOf(office, "till")).toMatchObject({ label: "Paris", state: "present" });
    }));

  test("stores the changes of a time in which the disk was full", () =>
    VirtualMesh.test(async (mesh) => {
      const [office] = await started(mesh);
      mesh.machine("office").drive.setFull(true);
      const till = mesh.start("till");
      await mesh.sleep(5 * MINUTE);
      till.crash();
      await expect(office.events.sites.expectType("till", { withinMs: HOUR })).rejects.toThrow();
      mesh.machine("office").drive.setFull(false);
      await mesh.sleep(5 * MINUTE);
      office.crash();
      const again = mesh.start("office");
      await mesh.sleep(35_000);
      expect(await siteOf(again, "till")).toMatchObject({ state: "away" });
    }));

  test("is not a topic for programs, and does not appear among the figures", () =>
    VirtualMesh.test(async (mesh) => {
      const [office, till] = await started(mesh, "till");
      for (const node of [office, till])
        await expect(node.append("mesh.sites", "x", { key: "witness/1" })).rejects.toThrow("only mesh sites changes");
      expect(await office.events.figures()).toEqual([]);
      expect(await textsOf(office, "mesh.sites")).toHaveLength(2);
    }));

  test("says why nobody can answer", () =>
    VirtualMesh.test(async (mesh) => {
      const [office, till] = await started(mesh, "till");
      await office.close();
      await mesh.sleep(10_000);
      await expect(till.events.sites.list()).rejects.toMatchObject({
        code: "MESH_E_NO_ROSTER",
        detail: "no running node of shop keeps mesh.sites",
      });
    }));
});

describe("a site is silent", () => {
  test("after its own time, else that of its type, else a day if it has a label", () =>
    VirtualMesh.test(async (mesh) => {
      const [office, till] = await started(mesh, "till");
      const { sites } = office.events;
      const isSilent = async () => (await siteOf(office, "till")).isSilent;
      await till.close();
      await mesh.sleep(25 * HOUR);
      expect(await isSilent()).toBe(false);
      await sites.label(till.id, "Paris");
      expect(await isSilent()).toBe(true);
      await sites.expectType("till", { withinMs: 26 * HOUR, writes: ["sales"] });
      expect(await isSilent()).toBe(false);
      expect(await sites.expect("paris", { withinMs: HOUR })).toMatchObject({ isSilent: true, writes: ["sales"] });
      expect(await sites.expect("Paris", { withinMs: "never" })).toMatchObject({ isSilent: false });
      expect(await sites.expect("Paris", { withinMs: null })).toMatchObject({ expectMs: 26 * HOUR });
      expect(await sites.expectType("till", { writes: [] })).toEqual({ withinMs: 26 * HOUR, writes: [] });
    }));

  test("only when it has had 15 minutes to find a keeper that has returned", () =>
    VirtualMesh.test(async (mesh) => {
      const [office, till] = await started(mesh, "till");
      await office.events.sites.expect(till.id, { withinMs: HOUR });
      await Promise.all([office.close(), till.close()]);
      await mesh.sleep(2 * HOUR);
      const again = mesh.start("office");
      await mesh.sleep(14 * MINUTE);
      expect(await siteOf(again, "till")).toMatchObject({ isOverdue: true, isSilent: false });
      await mesh.sleep(2 * MINUTE);
      expect(await siteOf(again, "till")).toMatchObject({ isSilent: true });
    }));

  test("no longer when it is retired, until it returns", () =>
    VirtualMesh.test(async (mesh) => {
      const [office, till] = await started(mesh, "till");
      await office.events.sites.expect(till.id, { withinMs: MINUTE });
      await expect(office.events.sites.retire(till.id)).rejects.toThrow("stop it before you retire it");
      await till.close();
      await mesh.sleep(HOUR);
      await office.events.sites.retire(till.id);
      expect(await siteOf(office, "till")).toMatchObject({ state: "retired", isSilent: false });
      const back = mesh.start("till");
      await listEachOther(mesh, office, back);
      await back.close();
      await mesh.sleep(HOUR);
      expect(await siteOf(office, "till")).toMatchObject({ state: "stopped", isSilent: true });
    }));
});

describe("a change", () => {
  test("of one field does not undo that of another field at a keeper that was cut off", () =>
    VirtualMesh.test(async (mesh) => {
      const spare = mesh.start("spare", KEEPER);
      const [office, till] = await started(mesh, "till");
      mesh.split("spare");
      await mesh.sleep(MINUTE);
      await office.events.sites.expect(till.id, { writes: ["sales"] });
      await spare.events.sites.expect(till.id, { withinMs: HOUR });
      mesh.heal();
      await mesh.sleep(MINUTE);
      expect(await siteOf(office, "till")).toMatchObject({ expectMs: HOUR, writes: ["sales"] });
    }));

  test("lists a site that no issuer has admitted, and topics then wait for it", () =>
    VirtualMesh.test(async (mesh) => {
      const [office] = await started(mesh);
      const { sites } = office.events;
      const until = nowOf(office) - 1;
      await sites.expectType("till", { writes: ["sales"] });
      expect(await sites.add(mesh.machine("till").id, "till")).toMatchObject({ state: "invited" });
      expect(await sites.completeness("sales", { until })).toMatchObject({ writers: 1, complete: 0 });
    }));

  test("names similar sites if it finds none, and prefers the site that is not retired", () =>
    VirtualMesh.test(async (mesh) => {
      const [office, till, van] = await started(mesh, "till", "van");
      const { sites } = office.events;
      for (const { id } of [till, van]) await sites.label(id, " München 1 ");
      await expect(sites.retire("münchen")).rejects.toThrow(/similar: München 1 \(shop\.till\./);
      await expect(sites.retire("Mu\u0308nchen 1")).rejects.toThrow("2 sites match");
      await till.close();
      await mesh.sleep(10_000);
      await sites.retire(till.id.slice(0, 6));
      expect(await sites.label("München 1", "")).not.toHaveProperty("label");
      expect(await siteOf(office, "till")).toMatchObject({ label: "München 1" });
    }));

  test.each([
    { ask: "label", site: "0101", label: "a\u001b[2Jb" },
    { ask: "label", site: "0101", label: "x".repeat(65) },
    { ask: "expect", site: "0101", withinMs: -1 },
    { ask: "expect", site: "0101", writes: "sales" },
    { ask: "expect", site: {} },
    { ask: "complete", topic: "sales", untilMs: "18:00" },
    { ask: "stopped", nowMs: 1, ends: [["sales"]] },
    { ask: "stopped", nowMs: 1, ends: [["sales", "A".repeat(501)]] },
    { ask: "toString" },
    null,
  ])("is refused by the keeper itself: %j", (request) =>
    VirtualMesh.test(async (mesh) => {
      const [office, till] = await started(mesh, "till");
      const reply = await till.request(office.id, TOPIC_OPERATIONS.sites, Buffer.from(JSON.stringify(request)));
      expect(reply.json()).toMatchObject({ error: { code: "MESH_E_BAD_ARGUMENT" } });
    }),
  );
});

test("a retirement ends if another witness has gone on seeing the site", () =>
  VirtualMesh.test(async (mesh) => {
    const spare = mesh.start("spare", KEEPER);
    const [office, till] = await started(mesh, "till");
    mesh.split("spare");
    await mesh.sleep(MINUTE);
    await spare.events.sites.retire(till.id);
    await mesh.sleep(10 * MINUTE);
    till.crash();
    await mesh.sleep(MINUTE);
    mesh.heal();
    await mesh.sleep(MINUTE);
    expect(await siteOf(office, "till")).toMatchObject({ state: "away" });
  }));

test("a keeper reports that it cannot write the roster", () =>
  VirtualMesh.test(async (mesh) => {
    const [office] = await started(mesh);
    mesh.machine("office").drive.setFull(true);
    mesh.start("till");
    await mesh.sleep(2 * MINUTE);
    expect(office.notices.map(({ kind }) => kind)).toContain("roster-not-written");
  }));

test("each page of the list fits into a reply, however many topics are declared", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = await started(mesh, "till");
    const writes = Array.from({ length: SITE_LIMITS.writes }, (_, at) => `t${at}`.padEnd(64, "x"));
    for (let at = 0; at < 150; at++) await office.events.sites.expectType(`t${at}`, { writes });
    await office.events.sites.expectType("van", { writes });
    addMembers(office, 500);
    const request = till.network.request.bind(till.network);
    till.network.request = async (...call) => {
      const reply = await request(...call);
      expect(reply.length).toBeLessThan(310_000);
      return reply;
    };
    const { sites, types } = await till.events.sites.list();
    expect([sites.length, types.length]).toEqual([502, 151]);
  }));

test("a site's allowance counts as set, although a keeper of an earlier version does not say so", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = await started(mesh, "till", "van");
    const { sites } = office.events;
    for (const type of ["office", "van"]) await sites.label((await siteOf(office, type)).id, type);
    await sites.expectType("till", { withinMs: 14 * HOUR });
    await sites.expectType("van", { withinMs: "never" });
    const request = till.network.request.bind(till.network);
    till.network.request = async (...call) =>
      Buffer.from(`${Buffer.from(await request(...call))}`.replaceAll('"isExpectSet":true,', ""));
    const isSet = async (type: string) => (await siteOf(till, type)).isExpectSet;
    expect([await isSet("office"), await isSet("till"), await isSet("van")]).toEqual([undefined, true, true]);
  }));

test("a change costs its user what it adds, and one user's types do not block those of another", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = await started(mesh, "till");
    office.host.shares.configure("rosterRecords", { perUser: 20_000 });
    const declare = async (from: number, to: number) => {
      for (let at = from; at < to; at++) await till.events.sites.expectType(`t${at}`, { withinMs: HOUR });
    };
    await declare(0, 25);
    await expect(declare(25, 50)).rejects.toThrow("rosterRecords");
    expect(await office.events.sites.expectType("till", { withinMs: HOUR })).toEqual({ withinMs: HOUR });
  }));

test("a request holds its slot until its work ends, although its caller has given up", () =>
  VirtualMesh.test(async (mesh) => {
    const spare = mesh.start("spare", KEEPER);
    const [office] = await started(mesh);
    spare.freeze(5_000);
    const end = new AbortController();
    mesh.clock.after(100, () => end.abort());
    await expect(office.events.sites.list({ signal: end.signal })).rejects.toThrow("aborted");
    const slots = office.host.shares.pool("rosterRequests");
    expect(slots.taken).toBe(1);
    await mesh.sleep(10_000);
    expect(slots.taken).toBe(0);
  }));

test("questions to members end with their request, and the next request goes on with the rest", () =>
  VirtualMesh.test(async (mesh) => {
    const [office] = await started(mesh);
    await office.append("sales", "own");
    addMembers(office, 600);
    let asked = 0;
    office.network.request = async () => {
      asked++;
      await mesh.sleep(3_000);
      return Buffer.from(JSON.stringify({ position: "" }));
    };
    const until = nowOf(office) - 2_000;
    expect(await office.events.sites.completeness("sales", { until })).toMatchObject({ isComplete: false });
    const before = asked;
    await mesh.sleep(10_000);
    expect(asked).toBe(before);
    await office.complete("sales", { until });
    expect(asked).toBe(600);
  }));
