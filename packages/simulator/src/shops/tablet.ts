/** A tablet sells through its shop's HTTP port. A topic that is reported as complete must never get an earlier sale. */
import { backUp, restore, type VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import type { HttpPort } from "../hubs/http-port.js";
import { portOf } from "./kitchen.js";

interface Sale {
  readonly name: string;
  /** The time of the sale by the tablet's clock. */
  readonly clockMs: number;
  readonly stamp: string;
}

/** An office, a shop's node and that node's one declared device. */
export class TabletShop {
  readonly findings: string[] = [];
  readonly office: VirtualNode;
  node!: VirtualNode;
  port!: HttpPort;
  waiting: Sale[] = [];
  clockErrorMs = 0;
  readonly #mesh: VirtualMesh;
  #stamp = "none";

  constructor(mesh: VirtualMesh, isLeaf = false) {
    this.#mesh = mesh;
    this.office = mesh.start("office", { keep: ["*"] });
    // The virtual port calls its only client "shop".
    mesh.machine("box", isLeaf ? { leaf: {} } : {}).devices = new Map([["shop", ["sales"]]]);
    this.start();
  }

  get nowMs(): number {
    return this.office.host.clock.wallMs();
  }

  start(): void {
    this.node = this.#mesh.start("box");
    this.port = portOf(this.#mesh, this.node, this.findings);
  }

  sell(name: string): Sale {
    const sale = { name, clockMs: this.nowMs + this.clockErrorMs, stamp: this.#stamp };
    this.waiting.push(sale);
    return sale;
  }

  async send(): Promise<void> {
    for (const { name, clockMs, stamp } of this.waiting.splice(0))
      await this.#post(
        `/topics/sales?age=${Math.max(0, this.nowMs + this.clockErrorMs - clockMs)}ms&stamp=${stamp}`,
        name,
      );
  }

  /** Looks into the outbox, and resolves with a function that sends the report. */
  async look({ closed = false, refused = 0 } = {}): Promise<() => Promise<unknown>> {
    this.#stamp = JSON.parse(await this.#post("/outbox", "{}")).stamp;
    const body = JSON.stringify({
      stamp: this.#stamp,
      closed,
      held: { sales: { waiting: this.waiting.length, refused } },
    });
    return () => this.#post("/outbox", body);
  }

  async report(options?: { closed?: boolean; refused?: number }): Promise<void> {
    await (await this.look(options))();
  }

  async #post(url: string, body: string): Promise<string> {
    return (await this.port.send({ method: "POST", url, body }).body())!;
  }

  /** Resolves with the sales that the office has, and that were made up to the time. */
  async exported(until: number): Promise<string[]> {
    const names: string[] = [];
    for await (const event of this.office.read("sales", { until, by: "at" })) names.push(event.text());
    return names;
  }
}

/** Runs random steps, and resolves with the broken promises. */
export async function runTablet(mesh: VirtualMesh, isLeaf: boolean): Promise<string[]> {
  const { random } = mesh;
  const shop = new TabletShop(mesh, isLeaf);
  const { office, findings } = shop;
  const made = new Map<Sale, number>();
  const delayed: (() => Promise<unknown>)[] = [];
  const finished = new Map<number, string>();
  await office.append("sales", "opening");
  await mesh.sleep(60_000);
  await office.events.sites.expectType("box", { writes: ["sales"] });
  const backup = await backUp(mesh, "box", "sales");
  const check = async (until: number): Promise<boolean> => {
    if (!(await office.events.sites.completeness("sales", { until })).isComplete) return false;
    const kept = await shop.exported(shop.nowMs);
    for (const [{ name }, atMs] of made)
      if (atMs <= until && !kept.includes(name)) findings.push(`complete without ${name}`);
    finished.set(until, `${await shop.exported(until)}`);
    return true;
  };
  const usual: (() => unknown)[] = [
    () => made.set(shop.sell(`sale-${made.size}`), shop.nowMs),
    () => shop.send(),
    () => shop.report(),
    () => check(shop.nowMs - random.pick([1, 10_000, 60_000])),
  ];
  const mishaps: (() => unknown)[] = [
    async () => delayed.push(await shop.look()),
    () => delayed.length > 0 && random.pick(delayed)(),
    () => (shop.clockErrorMs += random.pick([-1e12, -3_600_000, 3_600_000, 1e12])),
    () => (random.chance(0.4) ? mesh.split("box") : mesh.heal()),
    () => shop.node.close().then(() => shop.start()),
    async () => {
      shop.node.crash();
      await mesh.sleep(5_000);
      await restore(mesh, "box", "sales", backup);
      const kept = await shop.exported(shop.nowMs);
      shop.waiting = [...made.keys()].filter(({ name }) => !kept.includes(name));
      shop.start();
    },
  ];
  for (let step = 0; step < 60; step++) {
    await random.pick(random.chance(0.75) ? usual : mishaps)();
    await mesh.sleep(random.pick([10, 2_000, 10_000]));
  }
  const endMs = shop.nowMs;
  mesh.heal();
  await shop.send();
  await mesh.sleep(1_000);
  await shop.report();
  while (!(await check(endMs)))
    if (shop.nowMs > endMs + 1_200_000) return [...findings, "the topic never becomes complete"];
    else await mesh.sleep(20_000);
  for (const [until, sales] of finished)
    if (`${await shop.exported(until)}` !== sales) findings.push(`the export up to ${until} has changed`);
  return findings;
}
