import { MeshError } from "@meshwork/base";
import { positionFromText, positionToText } from "@meshwork/log";
import { encodeTopicStatusRequest, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { listEachOther, restore, tellingNoTime, textsOf } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";
import type { RoutineAnswer } from "./verdict.js";

const [MINUTE, HOUR] = [60_000, 3_600_000];
const nowOf = (node: VirtualNode) => node.host.clock.wallMs();

/** Starts a keeper and two tills, each of which delivers one sale. */
async function shop(mesh: VirtualMesh, keep = ["*"]) {
  const [office, paris, rome] = [mesh.start("office", { keep }), mesh.start("paris"), mesh.start("rome")];
  await listEachOther(mesh, office, paris, rome);
  for (const till of [paris, rome]) await till.append("sales", till.name, { copies: 1 });
  await mesh.sleep(MINUTE);
  const ask = (until: number, acceptStopped = false, node = office) =>
    node.events.sites.completeness("sales", { until, acceptStopped });
  /** Returns a time that has just passed. */
  const moment = async () => {
    const ms = nowOf(office);
    await mesh.sleep(5_000);
    return ms;
  };
  return { office, paris, rome, ask, moment };
}

const reasonsIn = ({ missing }: { missing: readonly { name: string; reason: string }[] }) =>
  missing.map(({ name, reason }) => `${name.split(".")[1] ?? name} ${reason}`);

test("idle writers are complete, and a later event is behind the position", () =>
  VirtualMesh.test(async (mesh) => {
    const { paris, ask, moment } = await shop(mesh);
    const answer = await ask(await moment(), false, paris);
    expect(answer).toMatchObject({ isComplete: true, writers: 2, complete: 2, missing: [], keeper: "office" });
    await paris.append("sales", "late", { copies: 1 });
    expect(await textsOf(paris, "sales", { after: answer.position })).toEqual(["late"]);
  }));

test("a program waits for a writer that is cut off, and then has its events", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris, ask, moment } = await shop(mesh);
    mesh.split("paris");
    await paris.append("sales", "offline");
    await mesh.sleep(MINUTE);
    const until = await moment();
    expect(reasonsIn(await ask(until))).toEqual(["paris silent"]);
    const progress: number[] = [];
    mesh.clock.after(HOUR, () => mesh.heal());
    await office.complete("sales", { until, onProgress: ({ complete }) => void progress.push(complete) });
    expect(await textsOf(office, "sales", { from: "disk" })).toContain("offline");
    expect(new Set(progress)).toEqual(new Set([1]));
  }));

test("a writer that has stopped cleanly counts only up to then, unless the caller accepts it", () =>
  VirtualMesh.test(async (mesh) => {
    const { paris, ask, moment } = await shop(mesh);
    await paris.append("sales", "last");
    const before = await moment();
    await paris.close();
    await mesh.sleep(HOUR);
    const after = await moment();
    expect((await ask(before)).isComplete).toBe(true);
    expect(reasonsIn(await ask(after))).toEqual(["paris stopped"]);
    expect((await ask(after, true)).isComplete).toBe(true);
  }));

test("a time that has not come is not complete, although all writers have stopped", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris, rome, ask } = await shop(mesh);
    await Promise.all([paris.close(), rome.close()]);
    await mesh.sleep(MINUTE);
    expect((await ask(nowOf(office) + HOUR, true)).isComplete).toBe(false);
  }));

test("a writer that has stopped while it was cut off is not accepted as stopped", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris, ask, moment } = await shop(mesh);
    await paris.close();
    await mesh.sleep(MINUTE);
    const again = mesh.start("paris");
    await listEachOther(mesh, office, again);
    mesh.split("paris");
    await again.append("sales", "offline");
    await again.close();
    await mesh.sleep(MINUTE);
    expect(reasonsIn(await ask(await moment(), true))).toEqual(["paris silent"]);
  }));

test("a declared writer is missed although it has never written, and an unplugged one counts to the full hour", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, ask } = await shop(mesh);
    const van = mesh.start("van");
    await listEachOther(mesh, office, van);
    await office.events.sites.expectType("van", { writes: ["sales"] });
    await mesh.sleep(2.5 * HOUR);
    const hour = nowOf(office) - (nowOf(office) % HOUR);
    van.crash();
    await mesh.sleep(HOUR);
    expect(await ask(hour)).toMatchObject({ isComplete: true, writers: 3 });
    expect(reasonsIn(await ask(hour + MINUTE))).toEqual(["van silent"]);
    await office.events.sites.retire(van.id);
    expect(await ask(hour + MINUTE)).toMatchObject({ isComplete: true, writers: 2 });
  }));

test("an offline site of a writer's type is named although it has never written and is not declared", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, ask, moment } = await shop(mesh);
    const desk = mesh.start("desk");
    await listEachOther(mesh, office, desk);
    const oslo = await office.events.sites.add(mesh.machine("oslo").id, "paris");
    desk.crash();
    await mesh.sleep(MINUTE);
    const until = await moment();
    expect(await ask(until)).toMatchObject({ isComplete: true, absentSites: [{ id: oslo.id, type: "paris" }] });
    await office.events.sites.retire(oslo.id);
    expect((await ask(until)).absentSites).toEqual([]);
  }));

test("a short visit completes the night, also after the keeper has restarted", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris, ask, moment } = await shop(mesh);
    paris.crash();
    await mesh.sleep(HOUR);
    const until = await moment();
    const visit = mesh.start("paris");
    await mesh.sleep(30_000);
    for (const node of [visit, office]) node.crash();
    const again = mesh.start("office");
    await mesh.sleep(MINUTE);
    expect((await ask(until, false, again)).isComplete).toBe(true);
  }));

test("a member whose first events wait on its disk is missed", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, ask, moment } = await shop(mesh);
    const van = mesh.start("van");
    await listEachOther(mesh, office, van);
    van.network.open = () => Promise.reject(new MeshError("MESH_E_UNREACHABLE", "no streams"));
    await van.append("sales", "first");
    expect((await ask(await moment())).missing).toMatchObject([{ id: van.id, reason: "sending", events: 1 }]);
  }));

test("a fast clock completes nothing early, and a slow one is named", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, ask, moment } = await shop(mesh);
    tellingNoTime(office);
    for (const [name, errorMs] of [
      ["paris", HOUR],
      ["rome", -10 * MINUTE],
    ] as const) {
      await mesh.machine(name).node!.close();
      mesh.machine(name).clockErrorMs = errorMs;
      mesh.start(name);
    }
    await mesh.sleep(MINUTE);
    const { missing } = await ask(await moment());
    expect(missing).toMatchObject([{ reason: "clock-behind" }]);
    expect(Math.round(missing[0]!.behindMs! / MINUTE)).toBe(10);
    expect((await ask(nowOf(office) + MINUTE)).complete).toBe(0);
  }));

test("a keeper of the roster answers for a topic that only another node keeps", () =>
  VirtualMesh.test(async (mesh) => {
    const store = mesh.start("store", { keep: ["sales"] });
    const { ask, moment } = await shop(mesh, ["mesh.sites"]);
    expect(await ask(await moment())).toMatchObject({ isComplete: true, writers: 2 });
    await store.close();
    await mesh.sleep(MINUTE);
    await expect(ask(await moment())).rejects.toThrow("no keeper of sales answers");
  }));

test("a writer that is older than the roster is missed until it is retired", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris, ask } = await shop(mesh, ["sales"]);
    await Promise.all([office.close(), paris.close()]);
    const again = mesh.start("office", { keep: ["*"] });
    await mesh.sleep(MINUTE);
    const { missing } = await ask(nowOf(again) - 1, false, again);
    expect(missing).toEqual([{ id: paris.id.slice(0, 16), name: paris.id.slice(0, 16), reason: "unlisted" }]);
    await again.events.sites.retire(missing[0]!.name);
    expect((await ask(nowOf(again) - 5_000, false, again)).isComplete).toBe(true);
  }));

test("a writer that does not know the question is unknown", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris, ask, moment } = await shop(mesh);
    const request = office.network.request.bind(office.network);
    office.network.request = (to, operation, body) =>
      to === paris.id && operation === TOPIC_OPERATIONS.status
        ? Promise.reject(new MeshError("MESH_E_NO_SUCH_OPERATION", operation))
        : request(to, operation, body);
    expect(reasonsIn(await ask(await moment()))).toEqual(["paris unknown"]);
  }));

test("a topic without writers is not complete, and a wait ends with its signal or its node", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris, moment } = await shop(mesh);
    const until = await moment();
    expect(await office.events.sites.completeness("slaes", { until })).toMatchObject({ isComplete: false, writers: 0 });
    const end = new AbortController();
    mesh.clock.after(MINUTE, () => end.abort());
    const cancelled = paris.complete("slaes", { until, signal: end.signal });
    await expect(cancelled).rejects.toMatchObject({ code: "MESH_E_CANCELLED" });
    const closed = paris.complete("slaes", { until }).catch(({ code }) => code);
    expect(await paris.close()).toEqual({ timers: 0, files: 0, streams: 0 });
    expect(await closed).toBe("MESH_E_CLOSED");
  }));

test("a writer's answer includes the events that it is writing at that moment", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris } = await shop(mesh);
    const appending = paris.append("sales", "being written");
    const body = encodeTopicStatusRequest({ topic: "sales", logEnd: 1 });
    const call = { from: { id: office.id, name: office.name }, body, signal: new AbortController().signal };
    const reply = await paris.events.peerHandlers.requests[TOPIC_OPERATIONS.status]!(call);
    expect(positionFromText(JSON.parse(`${Buffer.from(reply)}`).position).count).toBe(2);
    await appending;
  }));

test("a keeper that does not answer is missed, because it may know of further writers", () =>
  VirtualMesh.test(async (mesh) => {
    const backup = mesh.start("backup", { keep: ["*"] });
    const { ask, moment } = await shop(mesh);
    const until = await moment();
    backup.freeze(7_000);
    expect(await ask(until)).toMatchObject({ isComplete: false, missingKeepers: [{ id: backup.id }] });
    await mesh.sleep(MINUTE);
    backup.crash();
    await mesh.sleep(MINUTE);
    expect(await ask(until)).toMatchObject({ isComplete: true, absentKeepers: [{ id: backup.id }] });
  }));

test("a keeper that has outlived this one is missed until it is back", () =>
  VirtualMesh.test(async (mesh) => {
    const backup = mesh.start("backup", { keep: ["*"] });
    const { office, ask } = await shop(mesh);
    await office.close();
    const van = mesh.start("van");
    await van.append("sales", "only at the backup", { copies: 1 });
    await mesh.sleep(MINUTE);
    const until = nowOf(van) - 30_000;
    await van.close();
    backup.crash();
    const again = mesh.start("office");
    for (const waitMs of [5_000, HOUR]) {
      await mesh.sleep(waitMs);
      expect(await ask(until, false, again)).toMatchObject({ isComplete: false, missingKeepers: [{ id: backup.id }] });
    }
    mesh.start("backup");
    expect(await again.complete("sales", { until })).toMatchObject({ writers: 3 });
    expect(await textsOf(again, "sales", { from: "disk" })).toContain("only at the backup");
  }));

test("a member that is slow to answer is missed, although it has never delivered", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, ask, moment } = await shop(mesh);
    const van = mesh.start("van");
    await listEachOther(mesh, office, van);
    const request = office.network.request.bind(office.network);
    office.network.request = (to, ...rest) =>
      (to === van.id ? mesh.sleep(20_000) : Promise.resolve()).then(() => request(to, ...rest));
    const until = await moment();
    expect(reasonsIn(await ask(until))).toEqual(["van asking"]);
    expect(await office.complete("sales", { until })).toMatchObject({ writers: 2 });
  }));

test("an event that a handler appends while its node stops keeps the writer from counting as stopped", () =>
  VirtualMesh.test(async (mesh) => {
    const { paris, ask, moment } = await shop(mesh);
    const endLiveReads = paris.events.endLiveReads.bind(paris.events);
    paris.events.endLiveReads = () => {
      void paris.append("sales", "from a handler");
      endLiveReads();
    };
    await paris.close();
    await mesh.sleep(MINUTE);
    const answer = await ask(await moment(), true);
    const isDelivered = (await textsOf(mesh.machine("office").node!, "sales")).includes("from a handler");
    expect([answer.isComplete, isDelivered]).toEqual([false, false]);
  }));

test("a declared site that has written nothing counts as stopped", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, ask, moment } = await shop(mesh);
    await office.events.sites.expectType("van", { writes: ["sales"] });
    const van = mesh.start("van");
    await mesh.sleep(3_000);
    await van.close();
    await mesh.sleep(MINUTE);
    expect(reasonsIn(await ask(await moment()))).toEqual(["van stopped"]);
  }));

test("a writer that has lost its log becomes complete again", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris, ask, moment } = await shop(mesh);
    paris.crash();
    await restore(mesh, "paris", "sales", new Map());
    await listEachOther(mesh, office, mesh.start("paris"));
    expect(await ask(await moment())).toMatchObject({ isComplete: true, writers: 2 });
  }));

test("questions that follow each other at once are all answered, also if a clock is a little behind", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, ask } = await shop(mesh);
    mesh.machine("rome").clockErrorMs = -1_500;
    for (let left = 3; left > 0; left--) expect((await ask(nowOf(office) - 1)).isComplete).toBe(true);
  }));

test("a long wait for a slow clock stores one watermark a minute", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, moment } = await shop(mesh);
    mesh.machine("rome").clockErrorMs = -10 * MINUTE;
    const records = async () => (await office.events.topic("mesh.sites").position()).count;
    const before = await records();
    await office.complete("sales", { until: await moment() });
    expect((await records()) - before).toBeLessThan(15);
  }));

test("a retired site that has returned is still expected after its keeper has crashed", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris, ask } = await shop(mesh);
    await paris.close();
    await mesh.sleep(20 * MINUTE);
    await office.events.sites.retire(paris.id);
    await mesh.sleep(1_000);
    const back = mesh.start("paris");
    await mesh.sleep(10_000);
    for (const node of [back, office]) node.crash();
    const again = mesh.start("office");
    await mesh.sleep(MINUTE);
    expect(reasonsIn(await ask(nowOf(again) - 1, false, again))).toEqual(["paris silent"]);
  }));

test("an admission hides no site that has written before, or whose issuer's clock is ahead", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris, ask } = await shop(mesh, ["sales"]);
    await Promise.all([office.close(), paris.close()]);
    const again = mesh.start("office", { keep: ["*"] });
    await mesh.sleep(MINUTE);
    const until = nowOf(again) - 1;
    await again.events.sites.expectType("van", { writes: ["sales"] });
    await again.events.admitted({ id: paris.id, type: "paris" });
    mesh.machine("office").clockErrorMs = 2 * HOUR;
    await again.events.admitted({ id: mesh.machine("van").id, type: "van" });
    mesh.machine("office").clockErrorMs = 0;
    expect(reasonsIn(await ask(until, false, again)).sort()).toEqual(["paris silent", "van silent"]);
  }));

test("a keeper that was cut off from all members misses the other keeper until it is back", () =>
  VirtualMesh.test(async (mesh) => {
    const backup = mesh.start("backup", { keep: ["*"] });
    const { ask, moment } = await shop(mesh);
    mesh.split("office");
    await mesh.sleep(MINUTE);
    const until = await moment();
    backup.crash();
    mesh.heal();
    await mesh.sleep(MINUTE);
    expect(await ask(until)).toMatchObject({ isComplete: false, complete: 2, missingKeepers: [{ id: backup.id }] });
  }));

test("a topic is complete if all its writers are retired", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris, rome, ask, moment } = await shop(mesh);
    await Promise.all([paris.close(), rome.close()]);
    await mesh.sleep(MINUTE);
    for (const { id } of [paris, rome]) await office.events.sites.retire(id);
    expect(await ask(await moment())).toMatchObject({ isComplete: true, writers: 0 });
  }));

test("a site that has reported its first events is still missed after a restart of the keeper", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, ask, moment } = await shop(mesh);
    const van = mesh.start("van");
    await listEachOther(mesh, office, van);
    van.network.open = () => Promise.reject(new MeshError("MESH_E_UNREACHABLE", "no streams"));
    await van.append("sales", "first");
    const until = await moment();
    await ask(until);
    van.crash();
    await office.close();
    const again = mesh.start("office");
    await mesh.sleep(MINUTE);
    expect(reasonsIn(await ask(until, false, again))).toEqual(["van silent"]);
  }));

test("the hourly question is repeated for a site with a slow clock", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris, ask } = await shop(mesh);
    await office.events.sites.expectType("paris", { writes: ["sales"] });
    mesh.machine("paris").clockErrorMs = -3 * MINUTE;
    const hour = nowOf(office) - (nowOf(office) % HOUR) + 2 * HOUR;
    await mesh.sleep(hour + 20 * MINUTE - nowOf(office));
    paris.crash();
    await mesh.sleep(MINUTE);
    expect((await ask(hour)).isComplete).toBe(true);
  }));

test("a keeper answers on a full disk, and after its clock was ahead", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, ask, moment } = await shop(mesh);
    await office.append("sales", "own");
    mesh.machine("office").clockErrorMs = 24 * HOUR;
    await ask(await moment());
    mesh.machine("office").clockErrorMs = 0;
    mesh.machine("office").drive.setFull(true);
    expect(await ask(await moment())).toMatchObject({ isComplete: true, writers: 3 });
  }));

test("a keeper of the roster alone misses an old writer that is admitted, and completes it at a short visit", () =>
  VirtualMesh.test(async (mesh) => {
    const { paris, moment } = await shop(mesh, ["sales"]);
    paris.crash();
    await mesh.sleep(MINUTE);
    const issuer = mesh.start("issuer", { keep: ["mesh.sites"] });
    const until = await moment();
    await issuer.events.admitted({ id: paris.id, type: "paris" });
    const ask = () => issuer.events.sites.completeness("sales", { until });
    expect(reasonsIn(await ask())).toEqual(["paris silent"]);
    const visit = mesh.start("paris");
    await mesh.sleep(30_000);
    visit.crash();
    await mesh.sleep(MINUTE);
    expect(await textsOf(issuer, "mesh.sites", { key: `mark/${paris.id.slice(0, 16)}/sales` })).toHaveLength(1);
    expect((await ask()).isComplete).toBe(true);
  }));

test("a site that was admitted later counts, because it may bring earlier events", () =>
  VirtualMesh.test(async (mesh) => {
    const van = mesh.start("van");
    await van.append("sales", "old");
    await van.close();
    await mesh.sleep(HOUR);
    const { office, ask, moment } = await shop(mesh);
    const until = await moment();
    await office.events.sites.expectType("van", { writes: ["sales"] });
    await office.events.admitted({ id: van.id, type: "van" });
    expect(reasonsIn(await ask(until))).toEqual(["van silent"]);
    mesh.start("van");
    await office.complete("sales", { until });
    expect(await textsOf(office, "sales", { from: "disk" })).toContain("old");
  }));

test("a site that stops leaves watermarks only in topics that it has written, and is charged for them", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.start("archive", { keep: ["sales", "invented"] });
    const { office, paris } = await shop(mesh, ["mesh.sites"]);
    const end = positionToText(await paris.events.topic("sales").position());
    const request = {
      ask: "stopped",
      nowMs: Math.floor(nowOf(paris)),
      ends: ["invented", "sales"].map((topic) => [topic, end]),
    };
    for (let left = 3; left > 0; left--)
      await paris.request(office.id, TOPIC_OPERATIONS.sites, Buffer.from(JSON.stringify(request)));
    const marksIn = (topic: string) => textsOf(office, "mesh.sites", { key: `mark/${paris.id.slice(0, 16)}/${topic}` });
    expect(await marksIn("invented")).toEqual([]);
    expect(await marksIn("sales")).not.toEqual([]);
    expect(office.host.shares.pool("rosterRecords").taken).toBe(505 + end.length);
  }));

test("a program asks about ten topics at once while a writer is slow", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris, rome, moment } = await shop(mesh);
    const topics = Array.from({ length: 10 }, (_, at) => `t${at}`);
    for (const topic of topics) await rome.append(topic, "one", { copies: 1 });
    const request = office.network.request.bind(office.network);
    office.network.request = (to, ...rest) => mesh.sleep(to === rome.id ? 20_000 : 0).then(() => request(to, ...rest));
    const until = await moment();
    const answers = await Promise.all(topics.map((topic) => paris.events.sites.completeness(topic, { until })));
    expect(answers.flatMap(reasonsIn)).toEqual(topics.map(() => "rome asking"));
    await mesh.sleep(MINUTE);
  }));

test.each(["is dead", "answers without delivering", "had stopped before"])(
  "a keeper that %s is missed, because this keeper has not caught up with it since its restart",
  (how) =>
    VirtualMesh.test(async (mesh) => {
      let backup = mesh.start("backup", { keep: ["*"] });
      const { office, ask } = await shop(mesh);
      if (how === "had stopped before") await backup.close().then(() => mesh.sleep(MINUTE));
      await office.close();
      if (how === "had stopped before") backup = mesh.start("backup");
      const van = mesh.start("van");
      await van.append("sales", "only at the backup", { copies: 1 });
      van.crash();
      if (how !== "answers without delivering") backup.crash();
      const again = mesh.start("office");
      for (const { network } of [backup, again])
        network.open = () => Promise.reject(new MeshError("MESH_E_UNREACHABLE", "no streams"));
      // Tell the restarted office about the dead keeper `backup`. In a real mesh, the office would learn of that keeper
      // by gossip, because the keeper is still in the directories of the tills.
      if (how === "is dead") again.members.learn(backup.entry, mesh.clock.nowMs());
      await mesh.sleep(MINUTE);
      backup.crash();
      await mesh.sleep(MINUTE);
      expect(await ask(nowOf(again) - 1, false, again)).toMatchObject({
        isComplete: false,
        missingKeepers: [{ id: backup.id }],
      });
    }),
);

test("an invited site of a keeper's type is missed, because it may have run while this keeper was off", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, ask, moment } = await shop(mesh);
    const { id } = mesh.machine("second");
    await office.events.admitted({ id, type: "office" });
    await office.events.admitted({ id: mesh.machine("van").id, type: "paris" });
    expect(await ask(await moment())).toMatchObject({ isComplete: false, missingKeepers: [{ id }] });
    await office.events.sites.retire(id);
    expect((await ask(await moment())).isComplete).toBe(true);
  }));

test("a keeper that has just restarted waits for the sites that have not found it yet", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, paris } = await shop(mesh);
    await office.append("returns", "own");
    office.crash();
    await paris.append("returns", "first");
    mesh.split("office");
    const again = mesh.start("office");
    const ask = () => again.events.sites.completeness("returns", { until: nowOf(again) - 1 });
    const states = async () => (await again.events.sites.list()).sites.map(({ state }) => state).sort();
    await mesh.sleep(3_000);
    expect(await states()).toEqual(["present", "unknown", "unknown"]);
    expect(reasonsIn(await ask()).sort()).toEqual(["paris asking", "rome asking"]);
    await mesh.sleep(MINUTE);
    expect(await states()).toEqual(["away", "away", "present"]);
    expect((await ask()).isComplete).toBe(true);
  }));

test.each([9_000, 15_000])("a keeper that was frozen for %i ms misses a keeper that has died meanwhile", (ms) =>
  VirtualMesh.test(async (mesh) => {
    const backup = mesh.start("backup", { keep: ["*"] });
    const { office, ask } = await shop(mesh);
    await mesh.sleep(MINUTE);
    office.freeze(ms);
    await mesh.sleep(ms - 1_000);
    backup.crash();
    await mesh.sleep(MINUTE);
    expect(await ask(nowOf(office) - 1)).toMatchObject({ isComplete: false, missingKeepers: [{ id: backup.id }] });
  }),
);

test("a node that keeps a topic against its rule does not hold up the check while it is off", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = mesh.provesTypes = true;
    const { office, ask, moment } = await shop(mesh);
    const kiosk = mesh.start("kiosk", { keep: ["*"] });
    await listEachOther(mesh, office, kiosk);
    await kiosk.close();
    await office.close();
    const again = mesh.start("office", { keep: ["*"] });
    await mesh.sleep(2 * MINUTE);
    const until = await moment();
    expect(await ask(until, false, again)).toMatchObject({ isComplete: false, missingKeepers: [{ id: kiosk.id }] });
    mesh.signRules([{ topic: "*", keepers: ["office"] }], "office");
    expect(await ask(until, false, again)).toMatchObject({ isComplete: true, missingKeepers: [], absentKeepers: [] });
  }));

test("a routine check names the sites that it has not counted, and gives a time although a hub is missing", () =>
  VirtualMesh.test(async (mesh) => {
    const hub = mesh.start("hub", { keep: ["sales"] });
    const { office } = await shop(mesh);
    const routine = async (keeper: VirtualNode) => {
      const request = Buffer.from(JSON.stringify({ ask: "complete", topic: "sales", untilMs: 1, isRoutine: true }));
      return (await keeper.request(keeper.id, TOPIC_OPERATIONS.sites, request)).json<{ result: RoutineAnswer }>()
        .result;
    };
    const oslo = await office.events.sites.add(mesh.machine("oslo").id, "paris");
    expect(await routine(office)).toMatchObject({ absentSites: [{ id: oslo.id }] });
    hub.crash();
    await office.close();
    const again = mesh.start("office", { keep: ["*"] });
    await mesh.sleep(MINUTE);
    const answer = await routine(again);
    expect(answer).toMatchObject({ completeUntilMs: 0, missingKeepers: [{ id: hub.id }] });
    expect(answer.unconfirmedUntilMs).toBe(answer.missingKeepers[0]!.lastContactMs);
  }));
