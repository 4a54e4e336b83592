import { expect, test } from "vitest";
import { forgetConsumer } from "../programs/operator.js";
import { VirtualMesh, type VirtualNode } from "../testing/index.js";

const keep = ["sales"];

async function append(node: VirtualNode, count: number, key?: string): Promise<void> {
  for (let number = 0; number < count; number++) await node.append("sales", { number }, { key });
}

test("each event runs at one worker of a group, and another group also gets all events", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const workers = [mesh.start("one"), mesh.start("other"), office];
    const ran: string[][] = [[], [], []];
    for (const [index, worker] of workers.entries())
      await worker.work("sales", { group: "fraud", parallel: 2 }, async ({ id }) => {
        ran[index]!.push(id);
        await mesh.sleep(1);
      });
    await append(workers[0]!, 60);
    await mesh.until(() => ran.flat().length === 60);
    expect(new Set(ran.flat()).size).toBe(60);
    expect(ran.every((own) => own.length > 0)).toBe(true);
    let others = 0;
    await workers[1]!.work("sales", { group: "mail" }, () => void others++);
    await mesh.until(() => others === 60);
  }));

test("events with the same key run in order despite failures, and a dead letter holds the last error", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const worker = mesh.start("worker");
    const ran: string[] = [];
    const handler = ({ json, key, attempt }: { json: () => unknown; key: string | undefined; attempt: number }) => {
      const { number } = json() as { number: number };
      ran.push(`${key} ${number} ${attempt}`);
      if (number === 1 && key === "a" && attempt < 3) throw new Error("no tea");
      if (number === 0 && key === "b") throw new Error("never");
    };
    await append(office, 3, "a");
    await append(office, 2, "b");
    await worker.work("sales", { group: "fraud", retries: 2 }, handler);
    await mesh.until(() => ran.includes("a 2 1") && ran.includes("b 1 1"));
    expect(ran.filter((line) => line.startsWith("a"))).toEqual(["a 0 1", "a 1 1", "a 1 2", "a 1 3", "a 2 1"]);
    expect(ran.filter((line) => line.startsWith("b"))).toEqual(["b 0 1", "b 0 2", "b 0 3", "b 1 1"]);
    for await (const { key, json, headers } of worker.read("sales.fraud.failed")) {
      expect([key, json(), headers["failed-error"], headers["failed-attempts"]]).toEqual([
        "b",
        { number: 0 },
        "never",
        "3",
      ]);
      break;
    }
  }));

test("a group resumes where it was, at another keeper and after a restart of its first keeper", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const second = mesh.start("archive", { keep });
    const worker = mesh.start("worker", { seeds: [office.seed, second.seed] });
    const ran: string[] = [];
    await worker.work("sales", { group: "fraud" }, ({ id }) => void ran.push(id));
    await append(worker, 20);
    await mesh.until(() => ran.length === 20);
    await office.close();
    await append(worker, 20);
    await mesh.until(() => ran.length === 40);
    mesh.start("office");
    // A virtual node starts at once, but it needs a moment to join the mesh.
    await mesh.until(() => second.members.byId(office.id)?.record.generation === 2);
    await second.close();
    await append(worker, 20);
    await mesh.until(() => ran.length >= 60);
    expect([ran.length, new Set(ran).size]).toEqual([60, 60]);
  }));

test("a failing key does not stop other keys, an expired job never runs, and a deleted group starts again", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    await office.appendAll(
      "sales",
      Array.from({ length: 11_000 }, (_, number) => number),
      { labels: () => ({ key: "berlin" }) },
    );
    await office.append("sales", "late", { key: "berlin", expiresMs: 1_500 });
    const expiredAtMs = mesh.clock.nowMs() + 1_500;
    for (let number = 0; number < 5; number++) await office.append("sales", `lima ${number}`, { key: "lima" });
    const ran: string[] = [];
    let isRepaired = false;
    const handler = ({ key, text }: { key: string | undefined; text: () => string }) => {
      ran.push(text());
      if (key === "berlin" && !isRepaired) throw new Error("no tea");
    };
    const work = await office.work("sales", { group: "fraud" }, handler);
    await mesh.until(() => ran.includes("lima 4"));
    await mesh.until(() => mesh.clock.nowMs() > expiredAtMs);
    isRepaired = true;
    await mesh.until(() => ran.includes("10999"));
    expect(ran).not.toContain("late");
    expect(ran.filter((text) => text === "10998")).toHaveLength(1);
    await work.close();
    await forgetConsumer(office, "group", { topic: "sales", group: "fraud", copies: 0 });
    ran.length = 0;
    await office.work("sales", { group: "fraud" }, handler);
    await mesh.until(() => ran.includes("lima 0"));
  }));
