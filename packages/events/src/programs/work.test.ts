import { encodeEvent } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/index.js";
import { appendTo } from "../topics/topic.js";
import { settleFailed } from "./operator.js";

const KEEP = { keep: ["sales"] };
const FRAUD = { group: "fraud" };

test("a handler that hangs fails at its time limit, its signal aborts, and each failure is reported", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEP);
    const signals: AbortSignal[] = [];
    await office.work("sales", { ...FRAUD, parallel: 1, retries: 1, timeoutMs: 2_000 }, ({ text, signal }) => {
      signals.push(signal);
      return text() === "hangs" ? new Promise(() => {}) : undefined;
    });
    await office.appendAll("sales", ["hangs", "tea"]);
    const { value: failed } = await office.read("sales.fraud.failed").next();
    expect(failed.headers["failed-error"]).toContain("over 2000 ms");
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, false, true]);
    expect(office.notices.filter(({ kind }) => kind === "job-failed")).toMatchObject([{ attempt: 1 }, { attempt: 2 }]);
  }));

test("a handler's signal aborts when its node stops waiting for it", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEP);
    let given: AbortSignal | undefined;
    await office.work("sales", FRAUD, ({ signal }) => {
      given = signal;
      return new Promise(() => {});
    });
    await office.append("sales", "tea");
    await mesh.until(() => given);
    await office.close(100);
    expect(given?.aborted).toBe(true);
  }));

test("a worker that leaves waits until its delayed result has reached the leader", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.start("office", KEEP);
    const worker = mesh.start("worker");
    let runs = 0;
    const handler = () => void (++runs === 1 && mesh.split("worker"));
    const work = await worker.work("sales", FRAUD, handler);
    await worker.append("sales", "tea");
    await mesh.until(() => runs === 1);
    mesh.clock.after(3_500, () => mesh.heal());
    await work.close();
    await worker.work("sales", FRAUD, handler);
    await mesh.sleep(90_000);
    expect(runs).toBe(1);
  }));

test.each([
  [undefined, 2],
  [60_000, 1],
])("with graceMs %s, a job that blocks its process for 20 s runs %i times", (graceMs, times) =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEP);
    let runs = 0;
    for (const worker of [mesh.start("one"), mesh.start("other")])
      await worker.work("sales", { ...FRAUD, graceMs }, () => void (++runs === 1 && worker.freeze(20_000)));
    await office.append("sales", "video");
    await mesh.sleep(90_000);
    expect(runs).toBe(times);
  }),
);

test("a group from now gets what is appended while no keeper runs, and not what was appended before", () =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till");
    const got: string[] = [];
    await till.append("sales", "before");
    await mesh.sleep(10);
    const office = mesh.start("office", KEEP);
    await till.append("sales", "kept", { copies: 1 });
    await office.close();
    await mesh.sleep(10);
    await till.work("sales", { ...FRAUD, from: "now" }, ({ text }) => void got.push(text()));
    await till.append("sales", "after");
    mesh.start("office");
    await mesh.sleep(10_000);
    expect(got).toEqual(["after"]);
  }));

test("a keeper that begins a group from now a second time takes no waiting event away from it", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, spare, till] = [mesh.start("office", KEEP), mesh.start("spare", KEEP), mesh.start("till")];
    const got: string[] = [];
    const work = () => till.work("sales", { ...FRAUD, from: "now" }, ({ text }) => void got.push(text()));
    await mesh.sleep(2_000);
    await spare.close();
    await (await work()).close();
    await office.close();
    mesh.start("spare");
    await till.append("sales", "waits", { copies: 1 });
    await mesh.sleep(2_000);
    await work();
    mesh.start("office");
    await mesh.until(() => got.includes("waits"));
  }));

test("an event that ends the only keeper, which also works, is dead-lettered, and its key goes on", () =>
  VirtualMesh.test(async (mesh) => {
    await mesh.start("office", KEEP).appendAll("sales", ["poison", "tea"], { labels: () => ({ key: "ann" }) });
    let [crashes, isDone] = [0, false];
    for (let office = mesh.machine("office").node!; !isDone && crashes < 20; office = mesh.start("office")) {
      void office.work("sales", { ...FRAUD, retries: 0 }, ({ text }) => {
        isDone = text() === "tea";
        if (!isDone) crashes++;
        office.crash();
      });
      await office.ended;
    }
    expect({ crashes, isDone }).toEqual({ crashes: 5, isDone: true });
  }));

test("a group on another node works on the failed events of a group", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, worker] = [mesh.start("office", KEEP), mesh.start("worker")];
    const tickets: string[] = [];
    await worker.work("sales", { ...FRAUD, retries: 0 }, () => Promise.reject(new Error("unknown card")));
    await worker.work("sales.fraud.failed", { group: "tickets" }, ({ text }) => void tickets.push(text()));
    await office.append("sales", "tea");
    await mesh.until(() => tickets.includes("tea"));
  }));

test("a group from now whose only record is unreadable loses no waiting event", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEP);
    await office.append("sales", "tea");
    // Append an invalid event with the key under which the group's progress is stored. A program of an earlier version
    // could do that. Compaction then removes the event that holds the real progress.
    const unreadable = encodeEvent({ body: Buffer.from('{"done":7}'), key: "group/fraud" });
    await appendTo(office.events.topic("mesh.groups.sales"), unreadable);
    await mesh.sleep(5_000);
    const texts: string[] = [];
    await office.work("sales", { ...FRAUD, from: "now" }, ({ text }) => void texts.push(text()));
    await mesh.sleep(5_000);
    expect(texts).toEqual(["tea"]);
  }));

test("after an orderly stop, a group does not wait for the grace of a member that ran nothing", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, worker] = [mesh.start("office", KEEP), mesh.start("worker")];
    await worker.work("sales", { ...FRAUD, graceMs: 3_600_000 }, () => {});
    await office.close();
    await worker.close();
    await mesh.sleep(5_000);
    let hasRun = false;
    await mesh.start("office").append("sales", "tea");
    await mesh.start("spare").work("sales", FRAUD, () => {
      hasRun = true;
    });
    await mesh.sleep(30_000);
    expect(hasRun).toBe(true);
  }));

test("a group tells the deletions of a table from empty events, also after a retry", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, worker] = [mesh.start("office", KEEP), mesh.start("worker")];
    const seen: boolean[] = [];
    await worker.work("sales", { ...FRAUD, retries: 0 }, ({ isDeletion }) => {
      if (seen.push(isDeletion) === 2) throw new Error("the cache is busy");
    });
    await office.append("sales", "", { key: "tea" });
    await (await office.table("sales")).delete("tea");
    await mesh.sleep(2_000);
    await settleFailed(office, "retry", { topic: "sales", group: "fraud", copies: 0 });
    await mesh.sleep(2_000);
    expect(seen).toEqual([false, true, true]);
  }));

test("a member that was idle when its keeper restarted has its grace again afterwards", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEP);
    let runs = 0;
    for (const worker of [mesh.start("one"), mesh.start("other")])
      await worker.work("sales", { ...FRAUD, graceMs: 60_000 }, () => void (++runs === 1 && worker.freeze(20_000)));
    await office.close();
    await mesh.sleep(1_000);
    await mesh.start("office").append("sales", "video");
    await mesh.sleep(90_000);
    expect(runs).toBe(1);
  }));

test("a group from now gets what is appended after work has resolved, while its leader waits for a silent keeper", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEP);
    await mesh.sleep(100);
    const silent = mesh.start("cloud", KEEP);
    await office.append("sales", "before", { copies: 1 });
    await mesh.sleep(5_000);
    const texts: string[] = [];
    silent.freeze(7_000);
    await office.work("sales", { ...FRAUD, from: "now" }, ({ text }) => void texts.push(text()));
    await office.append("sales", "afterwards");
    await mesh.sleep(30_000);
    expect(texts).toEqual(["afterwards"]);
  }));
