/** Tests groups with more delayed jobs than a leader holds in memory. */
import { groupsTopicOf } from "@meshwork/protocol";
import { expect, onTestFinished, test } from "vitest";
import { limitDelays, limitGroupMemory, VirtualMesh, type VirtualNode } from "../testing/index.js";

const COUNT = 25_000;
const KEEP = { keep: ["mails"] };
const NUMBERS = Array.from({ length: COUNT }, (_, n) => `${n}`);
const nowOf = (node: VirtualNode) => node.host.clock.wallMs();

async function largestRecordOf(node: VirtualNode): Promise<number> {
  let bytes = 0;
  for await (const { body } of node.read(groupsTopicOf("mails"), { live: false })) bytes = Math.max(bytes, body.length);
  return bytes;
}

test.each<[string, (n: number) => number]>([
  ["random", (n) => (n * 7_919) % 1_000],
  ["descending", (n) => Math.floor((COUNT - n) / 25)],
  ["equal", () => 0],
])("jobs with %s due times run once, in order and in time, although their leader changes twice", (_, offsetMsOf) =>
  VirtualMesh.test(async (mesh) => {
    const [office, worker] = [mesh.start("office", KEEP), mesh.start("worker")];
    const dues: number[] = [];
    const ids = new Set<string>();
    await worker.work("mails", { group: "send", parallel: 1_000 }, ({ id, notBefore }) => {
      ids.add(id);
      dues.push(nowOf(worker) < notBefore! ? Number.NaN : notBefore!);
    });
    const spare = mesh.start("spare", KEEP);
    const firstMs = nowOf(worker) + 300_000;
    const labels = (n: unknown) => ({ notBefore: firstMs + offsetMsOf(Number(n)) });
    await worker.appendAll("mails", NUMBERS, { copies: 2, labels });
    await mesh.sleep(10_000);
    expect(await largestRecordOf(office)).toBeLessThan(2_000);
    expect(office.host.shares.pool("groupJobs").taken).toBeLessThan(1e6);
    office.crash();
    mesh.start("office");
    await mesh.sleep(firstMs - nowOf(worker));
    await mesh.until(() => dues.length > 0, 1_000);
    await mesh.until(() => dues.length > COUNT / 2);
    expect(dues).toEqual(dues.toSorted((one, other) => one - other));
    await spare.close();
    await mesh.until(() => ids.size === COUNT);
    await mesh.sleep(10_000);
    expect(dues.filter(Number.isFinite)).toHaveLength(COUNT);
    expect(dues).toHaveLength(COUNT);
  }),
);

test("a flood of overdue jobs of one key does not hold up the jobs without a delay", () =>
  VirtualMesh.test(async (mesh) => {
    for (const restore of [limitDelays(), limitGroupMemory(20)]) onTestFinished(restore);
    const [, site] = [mesh.start("office", KEEP), mesh.start("site")];
    let open = () => {};
    const gate = new Promise<void>((resolve) => {
      open = resolve;
    });
    const texts: string[] = [];
    await site.work("mails", { group: "send" }, async ({ key, text }) => {
      if (key === "berlin") await gate;
      texts.push(text());
    });
    await site.append("mails", "next year", { delayMs: 3e10 });
    await site.append("mails", "soon", { delayMs: 1_000 });
    await mesh.until(() => texts.length === 1);
    const late = NUMBERS.slice(0, 100);
    await site.appendAll("mails", late, { notBefore: nowOf(site) - 60_000, labels: () => ({ key: "berlin" }) });
    await site.append("mails", "now");
    await mesh.until(() => texts.length === 2);
    open();
    await mesh.until(() => texts.length === late.length + 2);
    expect(texts).toEqual(["soon", "now", ...late]);
  }));

test("a new keeper finds the delayed jobs in the archive", () =>
  VirtualMesh.test(async (mesh) => {
    const options = { keep: { mails: { archive: true, bytes: 8_000 } }, fileBytes: 2_000, archiveEveryMs: 1_000 };
    const [office, worker] = [mesh.start("office", options), mesh.start("worker")];
    const texts: string[] = [];
    await worker.work("mails", { group: "send" }, ({ text }) => void texts.push(text().trim()));
    for (let n = 0; n < 40; n++) await office.append("mails", `${n}`.padEnd(500), { delayMs: 600_000 - 5_000 * n });
    await mesh.until(() => texts.length === 10, 600_000);
    await office.close();
    mesh.start("spare", options);
    await mesh.sleep(300_000);
    expect(texts).toEqual(NUMBERS.slice(0, 40).reverse());
  }));
