import { expect, onTestFinished, test } from "vitest";
import type { AppendOptions, WorkEvent, WorkOptions } from "../api/types.js";
import { replace, VirtualMesh, type VirtualNode } from "../testing/index.js";
import { GroupLeader } from "./group-leader.js";

const MIB = 2 ** 20;

interface Start {
  readonly number: number;
  readonly attempt: number;
  readonly at: string;
  readonly atMs: number;
}

/** A keeper with a topic of numbers, and workers that record each start of a job. */
class Shop {
  readonly mesh: VirtualMesh;
  readonly office: VirtualNode;
  readonly starts: Start[] = [];
  readonly done = new Set<number>();
  /** The most handlers that one worker has run at once. */
  mostRunning = 0;
  #count = 0;

  constructor(mesh: VirtualMesh) {
    this.mesh = mesh;
    this.office = mesh.start("office", { keep: ["sales"] });
  }

  async append(count: number, labels: (number: number) => AppendOptions = () => ({}), bytes = 0): Promise<void> {
    const texts = Array.from({ length: count }, () => String(this.#count++).padEnd(bytes));
    await this.office.appendAll("sales", texts, { labels: (text) => labels(Number(text)) });
  }

  node(name: string, roundTripMs = 60): VirtualNode {
    const node = this.mesh.start(name);
    this.mesh.setLatency(this.office, node, roundTripMs / 2);
    return node;
  }

  /** Starts a worker. `msOf` returns how long a job takes. */
  work(node: VirtualNode, options: Partial<WorkOptions> = {}, msOf = (_: number) => 1) {
    let running = 0;
    return node.work("sales", { group: "fraud", ...options }, async ({ text, attempt }: WorkEvent) => {
      if (!node.life.isAlive) return;
      const number = Number(text());
      this.starts.push({ number, attempt, at: node.name, atMs: this.mesh.clock.nowMs() });
      this.mostRunning = Math.max(this.mostRunning, ++running);
      await node.life.sleep(msOf(number));
      running--;
      this.done.add(number);
    });
  }

  /** Starts a distant worker whose jobs take `slowMs` from the number 200 on. Resolves when jobs wait there. */
  async clog(options: Partial<WorkOptions> = {}, slowMs = 60_000) {
    const far = this.node("far");
    await this.append(500);
    const work = await this.work(far, options, (number) => (number < 200 ? 1 : slowMs));
    await this.mesh.until(() => this.done.size === 200);
    await this.mesh.sleep(100);
    expect(waitingAt(far)).toBeGreaterThan(20);
    return { far, work };
  }

  untilDone(count = this.#count, timeoutMs?: number): Promise<void> {
    return this.mesh.until(() => this.done.size >= count, timeoutMs);
  }

  get numbers(): number[] {
    return this.starts.map(({ number }) => number);
  }

  /** The rate at which the second half of the jobs has started. */
  get perSecond(): number {
    const half = this.starts.slice(this.starts.length / 2);
    return (1_000 * half.length) / (half.at(-1)!.atMs - half[0]!.atMs);
  }

  async figures() {
    return (await this.office.events.groups.progress.of("shop/sales"))[0];
  }
}

const inShop = (body: (shop: Shop, mesh: VirtualMesh) => Promise<void>) => () =>
  VirtualMesh.test((mesh) => body(new Shop(mesh), mesh));
const waitingAt = (node: VirtualNode) => node.events.sizes().prefetchedJobs;
const bytesAt = (node: VirtualNode) => node.host.shares.pool("prefetchedJobs").taken;
const upTo = (count: number) => Array.from({ length: count }, (_, number) => number);

test(
  "a distant worker is limited by its handlers and not by the round trip, and runs each key in order",
  inShop(async (shop) => {
    await shop.append(2_000, (number) => ({ key: `k${number % 500}` }));
    await shop.work(shop.node("far"), {}, () => 5);
    await shop.untilDone();
    expect(shop.perSecond).toBeGreaterThan(3_000);
    expect(shop.mostRunning).toBe(16);
    expect(shop.numbers.toSorted((one, other) => (one % 500) - (other % 500))).toEqual(
      upTo(500).flatMap((key) => [key, key + 500, key + 1_000, key + 1_500]),
    );
  }),
);

test(
  "with parallel: 1, jobs run one by one in the topic's order, even if some are given back",
  inShop(async (shop) => {
    await shop.append(300);
    await shop.work(shop.node("far"), { parallel: 1 }, (number) => (number % 100 === 50 ? 930 + number / 4 : 1));
    await shop.untilDone(300, 10_000);
    expect([shop.mostRunning, shop.numbers]).toEqual([1, upTo(300)]);
  }),
);

test.for<[string, number, Partial<WorkOptions>, number]>([
  ["is near", 2, {}, 5],
  ["has slow handlers", 60, {}, 300],
  ["has a grace period", 60, { graceMs: 60_000 }, 50],
  ["is so far away that jobs would arrive overdue", 1_200, {}, 1],
])("a worker that %s prefetches nothing", ([, roundTripMs, options, jobMs]) =>
  inShop(async (shop, mesh) => {
    const node = shop.node("worker", roundTripMs);
    await shop.append(100);
    await shop.work(node, options, () => jobMs);
    for (; shop.done.size < 100; await mesh.sleep(jobMs < 50 ? roundTripMs / 2 : 20)) expect(waitingAt(node)).toBe(0);
    expect(shop.numbers).toEqual(upTo(100));
  })(),
);

test.for(["leader", "worker"])("nothing is prefetched if the %s does not know prefetching", (older) =>
  inShop(async (shop) => {
    const { office } = shop;
    const far = shop.node("far");
    await shop.append(200);
    const onJob = (_: unknown, answer: (result: object) => void) => {
      shop.starts.push({ number: 0, attempt: 1, at: "far", atMs: office.host.clock.nowMs() });
      answer({});
    };
    if (older === "worker")
      far.events.groups.join(far.events.topic("sales"), { group: "fraud", parallel: 16, retries: 0, onJob });
    else {
      onTestFinished(
        replace(
          GroupLeader,
          "accept",
          (accept) =>
            (channel, join, ...rest) =>
              accept(channel, { ...join, prefetchBytes: undefined }, ...rest),
        ),
      );
      await shop.work(far);
    }
    await shop.mesh.until(() => shop.starts.length === 200);
    expect(shop.perSecond).toBeLessThan(300);
  })(),
);

test(
  "a worker that hangs gives its waiting jobs to a colleague, and they count as waiting and lose no attempt",
  inShop(async (shop, mesh) => {
    const { far } = await shop.clog({ retries: 0 });
    await mesh.sleep(550);
    expect(waitingAt(far)).toBeGreaterThan(20);
    expect(await shop.figures()).toMatchObject({ done: 200, running: 16, waiting: 284 });
    await shop.work(shop.node("near", 2));
    await shop.untilDone(484, 600);
    expect([waitingAt(far), bytesAt(far), shop.starts.length]).toEqual([0, 0, 500]);
    expect(shop.starts.filter(({ attempt }) => attempt > 1)).toEqual([]);
  }),
);

test(
  "the time limit of a job begins when the job starts",
  inShop(async (shop, mesh) => {
    await shop.clog({ timeoutMs: 250, retries: 0 }, 200);
    await shop.untilDone();
    await mesh.sleep(1_000);
    expect(await shop.figures()).toMatchObject({ done: 500, failed: 0 });
  }),
);

test(
  "a graceful stop gives the waiting jobs back at once, and repeats nothing",
  inShop(async (shop) => {
    const { work } = await shop.clog({}, 5_000);
    const closed = work.close();
    await shop.work(shop.node("near", 2));
    await shop.untilDone(484, 600);
    await closed;
    expect(shop.numbers.toSorted((one, other) => one - other)).toEqual(upTo(500));
    expect(shop.starts.filter(({ attempt }) => attempt > 1)).toEqual([]);
  }),
);

test.for(["crashes", "is cut off", "is frozen"])(
  "if a worker %s, only its running jobs lose an attempt, and it starts no waiting job afterwards",
  (mishap) =>
    inShop(async (shop, mesh) => {
      const { far } = await shop.clog({ retries: 0 }, 10_000);
      if (mishap === "crashes") far.crash();
      else if (mishap === "is frozen") far.freeze(20_000);
      else mesh.split("far");
      await shop.work(shop.node("near", 2), { retries: 0 });
      await mesh.sleep(30_000);
      mesh.heal();
      await mesh.sleep(10_000);
      expect(shop.starts.filter(({ at }) => at === "far")).toHaveLength(216);
      expect(shop.starts.filter(({ attempt }) => attempt > 1).map(({ number }) => number)).toEqual(
        upTo(216).slice(200),
      );
      expect(await shop.figures()).toMatchObject({ done: 500, failed: 0 });
    })(),
);

test(
  "a worker starts no prefetched job that has reached it while it was frozen",
  inShop(async (shop, mesh) => {
    const far = shop.node("far");
    await shop.append(500);
    await shop.work(far);
    await shop.untilDone(150);
    await mesh.until(() => waitingAt(far) === 0);
    const { length } = shop.starts;
    far.freeze(3_000);
    await mesh.sleep(3_050);
    expect(shop.starts).toHaveLength(length);
    await shop.untilDone();
    expect(shop.numbers).toEqual(upTo(500));
  }),
);

test(
  "a worker whose machine may have been suspended gives its waiting jobs back",
  inShop(async (shop, mesh) => {
    const { far } = await shop.clog({}, 300);
    mesh.machine("far").clockErrorMs = 60_000;
    await mesh.sleep(220);
    expect([waitingAt(far), shop.starts.length]).toEqual([0, 216]);
  }),
);

test(
  "the leader waits for the deadline of prefetched jobs, even if it learns at once that their worker is dead",
  inShop(async (shop, mesh) => {
    const { far } = await shop.clog({}, 400);
    await shop.work(shop.node("near", 2));
    mesh.split("far");
    shop.office.members.remove(far.id, "dead", mesh.clock.nowMs());
    shop.office.network.peerLost(far.id);
    await mesh.sleep(500);
    expect(shop.starts).toHaveLength(new Set(shop.numbers).size);
  }),
);

test(
  "a prefetched job that crashes its workers becomes a dead letter, and a long job beside it does not",
  inShop(async (shop, mesh) => {
    await shop.append(300);
    const [long, poison] = [100, 200];
    for (let life = 0; life < 8 && shop.done.size < 299; life++) {
      const far = shop.node("far");
      void shop.work(far, { retries: 0 }, (number) => {
        if (number === poison) far.crash();
        return number === long ? 20_000 : 0;
      });
      await mesh.sleep(30_000);
      if (far.life.isAlive) await far.close();
    }
    await shop.work(shop.node("last"), { retries: 0 }, (number) => (number === poison ? expect.fail() : 1));
    await mesh.sleep(5_000);
    expect(upTo(300).filter((number) => !shop.done.has(number))).toEqual([poison]);
    expect(await shop.figures()).toMatchObject({ waiting: 0, running: 0, failed: 1 });
  }),
);

test(
  "a few long jobs spread over all workers, although one of them has just been fast",
  inShop(async (shop, mesh) => {
    const msOf = (number: number) => (number < 100 ? 1 : 10_000);
    await shop.append(100);
    await shop.work(shop.node("fast"), { parallel: 2 }, msOf);
    await shop.untilDone();
    await Promise.all(["b", "c"].map((name) => shop.work(shop.node(name), { parallel: 2 }, msOf)));
    await shop.append(6);
    await mesh.sleep(200);
    expect(
      shop.starts
        .slice(100)
        .map(({ at }) => at)
        .sort(),
    ).toEqual(["b", "b", "c", "c", "fast", "fast"]);
  }),
);

test(
  "a job that expires while it waits at a worker never runs",
  inShop(async (shop, mesh) => {
    await shop.work(shop.node("far"), {}, (number) => (number < 200 ? 1 : 200));
    await shop.append(400, () => ({ expiresMs: 800 }));
    const expiredAtMs = mesh.clock.nowMs() + 800;
    await mesh.sleep(3_000);
    expect(shop.starts.length).toBeGreaterThan(216);
    expect(shop.starts.at(-1)!.atMs).toBeLessThan(expiredAtMs + 30);
  }),
);

test(
  "a worker prefetches only its part of the node's memory",
  inShop(async (shop, mesh) => {
    const far = shop.node("far");
    far.host.shares.configure("prefetchedJobs", { total: MIB });
    await shop.append(200, undefined, 10_000);
    await shop.work(far, {}, () => 50);
    let most = 0;
    for (; shop.done.size < 200; await mesh.sleep(10)) most = Math.max(most, bytesAt(far));
    expect(most).toBeGreaterThan(0);
    expect(most).toBeLessThan(MIB / 8 + 12_000);
  }),
);

test(
  "the workers of a node share a limited memory for waiting jobs",
  inShop(async (shop, mesh) => {
    const far = shop.node("far");
    await shop.append(400);
    await shop.work(far, {}, (number) => (number < 200 ? 1 : 100));
    far.host.shares.configure("prefetchedJobs", { total: 40_000 });
    for (; shop.done.size < 400; await mesh.sleep(10)) expect(bytesAt(far)).toBeLessThan(21_000);
    expect(shop.starts).toHaveLength(400);
  }),
);

test(
  "with parallel: 1, jobs keep the topic's order if they are given back a second time",
  inShop(async (shop) => {
    await shop.append(500);
    await shop.work(shop.node("far"), { parallel: 1 }, (number) => (number === 300 || number === 310 ? 1_500 : 1));
    await shop.untilDone();
    expect(shop.numbers).toEqual(upTo(500));
  }),
);

test.for([0, 25])("a worker that stops %i ms after its leader reports its results to the next leader", (ms) =>
  inShop(async (shop, mesh) => {
    await mesh.sleep(100);
    const [standby, far] = [mesh.start("standby", { keep: ["sales"] }), shop.node("far")];
    mesh.setLatency(standby, far, 30);
    await shop.append(1_000);
    await mesh.sleep(2_000);
    await shop.work(far);
    await shop.untilDone(400);
    await Promise.all([shop.office.close(), mesh.sleep(ms).then(() => far.close())]);
    await shop.work(standby);
    await shop.untilDone();
    expect(shop.starts.length).toBe(1_000);
  })(),
);
