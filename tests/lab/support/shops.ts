/**
 * Runs examples/shops in the network lab. Each shop is behind its own NAT router. Headquarters, the fraud checks, a
 * partner and the delivery program have public addresses.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Lab, type LabHost, type Nat } from "meshwork/chaos";
import { expect } from "vitest";
import { MESH_BIN } from "../../kit/mesh-command.mjs";
import { eventually } from "../../kit/wait.mjs";
import { Machine } from "./machine.js";

const EXAMPLE = join(import.meta.dirname, "..", "..", "..", "examples", "shops");
const LARGE_CENTS = 50_000;
const CLOSED = { CUSTOMER_MS: "1000000000" };

export interface Shop {
  readonly name: string;
  nat: Nat;
  readonly office: Machine;
  tills: readonly Machine[];
}

interface Sale {
  readonly id: string;
  readonly cents: number;
  readonly product: string;
}

export class Shops {
  readonly lab: Lab;
  readonly #machines: Machine[] = [];
  readonly hq: Machine;
  readonly shops: Shop[] = [];
  readonly fraud: Machine[] = [];
  readonly partner: Machine;
  readonly delivery: Machine;
  #stolen: { readonly till: Machine; readonly before: readonly Sale[] } | undefined;
  readonly #prices: Record<string, { group: string; cents: number }> = {};

  static async up(): Promise<Shops> {
    const shops = new Shops(await Lab.up());
    const { hq, partner, delivery } = shops;
    await hq.mesh("authority", "create", "chain", "--closed");
    hq.start();
    await eventually("headquarters run", () => hq.output.includes("http://"));
    await partner.mesh("authority", "create", "partner", "--closed");
    await hq.mesh("link", await partner.mesh("link", "--mesh", "partner"), "--mesh", "chain", "--offer", "topic:toys");
    await partner.mesh("link", await hq.mesh("link", "--mesh", "chain"), "--mesh", "partner");
    partner.start();
    delivery.start({ MESH_TICKET: await shops.ticket() });
    await eventually("the delivery's node runs", () => delivery.output.includes("seed "));
    const TOKEN = await delivery.mesh("client", "add", "delivery", "--append", "delivered", "--read", "orders");
    shops.#add(delivery.host, [join(EXAMPLE, "delivery.py")], { TOKEN }).start();
    return shops;
  }

  private constructor(lab: Lab) {
    this.lab = lab;
    const host = lab.addHost();
    const { address } = host;
    this.hq = this.#add(host, [join(EXAMPLE, "hq.mjs")], {
      MESH_BIND_ADDR: `${address}:4711`,
      MESH_RELAY_LISTEN: `${address}:3340`,
    });
    this.partner = this.#add(lab.addHost(), [join(EXAMPLE, "partner.mjs")], { MESH_BIND_ADDR: "0.0.0.0:0" });
    const command = [
      "node",
      "--mesh",
      "chain",
      "--type",
      "delivery",
      "--keep",
      "orders,delivered",
      "--http",
      "127.0.0.1:7400",
    ];
    this.delivery = this.#add(lab.addHost(), [MESH_BIN, ...command]);
  }

  #add(host: LabHost, program: readonly string[], env?: NodeJS.ProcessEnv): Machine {
    const machine = new Machine(this.lab, host, program, env);
    this.#machines.push(machine);
    return machine;
  }

  ticket(): Promise<string> {
    return this.hq.mesh("invite", "--mesh", "chain");
  }

  async addFraudWorker(): Promise<void> {
    const worker = this.#add(this.lab.addHost(), [join(EXAMPLE, "fraud.mjs"), `${this.fraud.length}`]);
    worker.start({ MESH_TICKET: await this.ticket() });
    this.fraud.push(worker);
  }

  /** Adds a shop with two tills. With `isSmall`, all its programs run on one machine. */
  async addShop(name: string, isSmall = false): Promise<Shop> {
    const nat = this.lab.addNat("port-restricted");
    const only = isSmall ? this.lab.addHost(nat) : undefined;
    const add = async (...program: string[]) => {
      const machine = this.#add(only ?? this.lab.addHost(nat), program);
      machine.start({ MESH_TICKET: await this.ticket() });
      return machine;
    };
    const office = await add(MESH_BIN, "node", "--mesh", "chain", "--type", "office", "--keep", "sales,prices,orders");
    const till = join(EXAMPLE, "till.mjs");
    const shop = { name, nat, office, tills: [await add(till, name, "a"), await add(till, name, "b")] };
    this.shops.push(shop);
    return shop;
  }

  get tills(): Machine[] {
    return this.shops.flatMap(({ tills }) => tills);
  }

  /** Sets a price through the HTTP API of headquarters. */
  async setPrice(product: string, group: string, cents: number): Promise<void> {
    const request = { method: "PUT", body: JSON.stringify({ group, cents }) };
    const url = `http://127.0.0.1:8080/prices/${product}`;
    const code = `fetch("${url}", ${JSON.stringify(request)}).then(({ ok }) => process.exit(ok ? 0 : 1))`;
    await this.hq.run("-e", code);
    this.#prices[product] = { group, cents };
  }

  /** Cuts a shop off the internet, or connects it again. */
  async cut(shop: Shop, isCut = true): Promise<void> {
    const others = [...this.lab.hosts.filter(({ router }) => router === undefined), ...this.#routers];
    await this.lab.links.uplink(shop.nat.router, others, { cut: isCut });
  }

  get #routers(): LabHost[] {
    return this.lab.nats.map(({ router }) => router);
  }

  /** Gives the shop a new public address. */
  move(shop: Shop): void {
    shop.nat = this.lab.addNat("port-restricted");
    for (const host of new Set([shop.office, ...shop.tills].map((machine) => machine.host)))
      this.lab.moveHost(host, shop.nat);
  }

  /** Pulls the machine's cable while `work` runs. */
  async unplug({ host }: Machine, work: () => Promise<void>): Promise<void> {
    const ip = (...args: string[]) => execFileSync("ip", ["-n", host.namespace, ...args], { encoding: "utf8" });
    const [, gateway = ""] = /via (\S+)/.exec(ip("route", "show", "default")) ?? [];
    ip("link", "set", "eth0", "down");
    await work();
    ip("link", "set", "eth0", "up");
    ip("route", "add", "default", "via", gateway);
  }

  /**
   * Simulates the theft of the shop's last till. The operator revokes the till before the thief starts it elsewhere.
   * Returns a function that lists the thief's sales.
   */
  async steal(shop: Shop): Promise<() => Sale[]> {
    const till = shop.tills.at(-1)!;
    await till.restart("SIGTERM", CLOSED);
    const before = this.sold([till]);
    await this.untilStored(before);
    const [id] = (await till.mesh("seed", "--mesh", "chain")).split("@");
    await till.stop();
    shop.tills = shop.tills.filter((other) => other !== till);
    this.#stolen = { till, before };
    await this.hq.mesh("revoke", id!, "--mesh", "chain", "--yes");
    this.lab.moveHost(till.host);
    till.start();
    return () => this.#soldByThief;
  }

  get #soldByThief(): Sale[] {
    return this.#stolen === undefined ? [] : this.sold([this.#stolen.till]).slice(this.#stolen.before.length);
  }

  /** Returns the sales that the tills have appended successfully, according to their output. */
  sold(tills: readonly Machine[] = this.tills): Sale[] {
    const lines = tills.flatMap(({ output }) => output.split("\n")).filter((line) => line.startsWith("sold "));
    return lines.map((line) => {
      const [, id, cents, product] = line.split(" ");
      return { id: id!, cents: Number(cents), product: product! };
    });
  }

  async query<T>(sql: string): Promise<T[]> {
    const database = `new (require("node:sqlite").DatabaseSync)("hq.sqlite", { readOnly: true })`;
    return JSON.parse(
      await this.hq.run("-e", `console.log(JSON.stringify(${database}.prepare(${JSON.stringify(sql)}).all()))`),
    );
  }

  /** Waits until these sales are in the database. */
  async untilStored(sales: readonly Sale[]): Promise<void> {
    await eventually(`${sales.length} sales are stored`, async () => {
      const stored = new Set((await this.query<Sale>("SELECT id FROM sales")).map(({ id }) => id));
      const missing = sales.filter(({ id }) => !stored.has(id));
      if (missing.length > 0) throw new Error(`${missing.length} are missing, such as ${missing[0]!.id}`);
      return true;
    });
  }

  /** Stops all sales, and verifies the stored results. Returns how many items were checked. */
  async close() {
    await Promise.all(this.tills.map((till) => till.restart("SIGTERM", CLOSED)));
    const sold = [...this.sold(), ...(this.#stolen?.before ?? [])];
    await this.untilStored(sold);
    const stored = await this.query<Sale>("SELECT id, cents, product FROM sales");
    const cents = new Map(stored.map((sale) => [sale.id, sale.cents]));
    expect(sold.filter((sale) => cents.get(sale.id) !== sale.cents)).toEqual([]);
    expect(await this.query("SELECT * FROM sales WHERE copies > 1")).toEqual([]);
    expect(this.#soldByThief.filter(({ id }) => cents.has(id))).toEqual([]);

    const large = stored.filter((sale) => sale.cents >= LARGE_CENTS).map(({ id }) => id);
    await eventually(`${large.length} large sales are checked`, async () => {
      const checks = new Set((await this.query<{ sale: string }>("SELECT sale FROM checks")).map(({ sale }) => sale));
      const missing = large.filter((id) => !checks.has(id));
      if (missing.length > 0) throw new Error(`${missing.length} are missing, such as ${missing[0]}`);
      return checks.size === large.length;
    });

    const toys = stored.filter(({ product }) => this.#prices[product]!.group === "toys").map(({ id }) => id);
    await eventually(`the partner has ${toys.length} toys`, () => this.#toysOfPartner().length >= toys.length);
    expect(this.#toysOfPartner().sort()).toEqual(toys.sort());

    await expect(this.partner.mesh("read", "sales", "--mesh", "chain")).rejects.toThrow("MESH_E_NOT_ADMITTED");

    const orders = await this.#read("orders");
    await eventually(
      `${orders.length} orders are delivered`,
      async () => (await this.#read("delivered")).length >= orders.length,
    );
    expect((await this.#read("delivered")).sort()).toEqual(orders.sort());

    for (const till of this.tills)
      await eventually("the till knows the prices", async () => {
        expect(JSON.parse(await till.mesh("table", "prices", "--mesh", "chain", "--json"))).toEqual(this.#prices);
        return true;
      });
    return { sales: sold.length, large: large.length, toys: toys.length, orders: orders.length };
  }

  #toysOfPartner(): string[] {
    const file = join(this.partner.home, "toys.jsonl");
    const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1) : [];
    return lines.map((line) => JSON.parse(line).id);
  }

  /** Returns the `sale` field of each event of a topic. */
  async #read(topic: string): Promise<string[]> {
    const lines = (await this.hq.mesh("read", topic, "--mesh", "chain", "--json")).split("\n");
    return lines.filter(Boolean).map((line) => JSON.parse(JSON.parse(line).text).sale);
  }

  async down(): Promise<void> {
    await Promise.all(this.#machines.map((machine) => machine.stop()));
    await this.lab.down();
  }
}
