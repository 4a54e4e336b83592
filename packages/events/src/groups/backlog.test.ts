/** Tests a group in which one key has more waiting events than the leader can hold in memory. */
import { expect, test } from "vitest";
import { VirtualMesh, type VirtualNode } from "../testing/index.js";

const COUNT = 12_000;
const OTHERS = COUNT / 10;
const KEEP = { keep: ["sales"] };

/** Nine of ten events have the key `slow`. */
const flood = (node: VirtualNode) =>
  node.appendAll(
    "sales",
    Array.from({ length: COUNT }, (_, n) => `${n}`),
    { copies: 1, labels: (n) => (Number(n) % 10 !== 9 ? { key: "slow" } : {}) },
  );

test.each([
  ["stops in order", (leader: VirtualNode) => leader.close()],
  ["crashes", (leader: VirtualNode) => leader.crash()],
])("other keys pass a slow key, which then gets each event once and in order, although the leader %s", (_, end) =>
  VirtualMesh.test(async (mesh) => {
    const [office, worker] = [mesh.start("office", KEEP), mesh.start("worker")];
    await flood(worker);
    let release = () => {};
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    const [slow, others] = [[] as number[], [] as number[]];
    await worker.work("sales", { group: "ship", parallel: 1_000 }, async ({ key, text }) => {
      (key === "slow" ? slow : others).push(Number(text()));
      if (key === "slow") await released;
    });
    await mesh.until(() => others.length === OTHERS);
    await mesh.sleep(1_000);
    const [figures] = (await office.events.figures()).find(({ topic }) => topic === "sales")!.groups!;
    expect(figures).toMatchObject({ done: OTHERS, running: 1, waiting: COUNT - OTHERS - 1 });
    await end(office);
    mesh.start("office");
    release();
    await mesh.until(() => slow.length >= 50);
    await worker.append("sales", "-2");
    await mesh.until(() => others.length > OTHERS, 5_000);
    expect(slow).toEqual(slow.map((_, at) => at + Math.floor(at / 9)));
    expect(new Set(others).size).toBe(others.length);
  }),
);

test("a parked key that has caught up is an ordinary key again", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEP);
    const large = Array.from({ length: 40 }, (_, n) => `${n}`.padEnd(900_000));
    await office.appendAll("sales", large, { labels: () => ({ key: "slow" }) });
    await office.append("sales", "40");
    const runs: number[] = [];
    await office.work("sales", { group: "ship" }, async ({ text }) => {
      runs.push(Number(text()));
      await mesh.sleep(100);
    });
    await mesh.until(() => runs.length === 41);
    await mesh.sleep(1_000);
    expect(runs.indexOf(40)).toBeLessThan(3);
    expect(runs.filter((n) => n < 40)).toEqual(large.map(Number));
    const record = (await office.table("mesh.groups.sales")).get("group/ship");
    expect(Object.keys(record as object)).toEqual(["begun", "done", "members", "letters"]);
  }));

test("twenty busy keys with large events leave room for another key", { timeout: 360_000 }, () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEP);
    const keys = new Set<string | undefined>();
    await office.work("sales", { group: "ship", parallel: 100 }, ({ key }) => keys.add(key) && office.closing);
    const video = new Uint8Array(200_000);
    for (let n = 0; n < 240; n++) await office.append("sales", video, { key: `camera${Math.floor(n / 12)}` });
    await office.append("sales", "tea", { key: "till" });
    await mesh.until(() => keys.has("till"));
    expect(keys.size).toBe(21);
  }),
);

test("an unordered group hands out the events of one key side by side, in their order", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, { events }] = [mesh.start("office", KEEP), mesh.start("hub")];
    const texts: string[] = [];
    const onJob = ({ body }: { body: Uint8Array }) => void texts.push(Buffer.from(body).toString());
    events.groups.join(events.topic("sales"), { group: "collect", parallel: 10, retries: 0, isUnordered: true, onJob });
    await office.appendAll("sales", ["1", "2", "3"], { labels: () => ({ key: "press" }) });
    await mesh.sleep(10_000);
    expect(texts).toEqual(["1", "2", "3"]);
  }));
