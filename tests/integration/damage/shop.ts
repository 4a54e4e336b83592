/**
 * A closed mesh whose disks and bucket hold the files of a node and of an archive. `recordShop` runs it once. Each cell
 * of the table then starts its nodes from a copy, on a network inside this process.
 *
 * `office` and `depot` keep all topics, and `truck` is a leaf. `desk` stores no events, and reads as any member does.
 */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { addClient, removeClient, serveClients } from "@meshwork/clients";
import { Authority, bootNode, type MeshNode, type NodeOptions, RulesFile } from "@meshwork/node";
import { MemoryNetwork } from "@meshwork/transport";
import { expect } from "vitest";
import { countWideBatches } from "../../kit/wide-batches.js";

export type Keeper = "office" | "depot";
export type Name = Keeper | "truck" | "desk" | "till";

const MIB = 2 ** 20;
const WAIT = { timeoutMs: 20_000 };
const KEEP = {
  "*": {},
  sales: { bytes: 8 * MIB },
  notes: { bytes: 8 * MIB },
  history: { bytes: 8 * MIB, archive: true },
  prices: { compact: true },
};
/** The number and size of each topic's events. `sales` fills three files, and `notes` and `history` exceed their limit. */
const EVENTS = { sales: [50, 50_000], notes: [100, 100_000], history: [100, 100_000] } as const;
export type Large = keyof typeof EVENTS;
const REVOKED = "ab".repeat(32);

/** The answers of the undamaged mesh are compared with these. A reader that has `told` knows that something is wrong. */
export type Answers = Record<string, { readonly value?: unknown; readonly told?: string }>;

interface Secrets {
  readonly token: string;
  readonly removedToken: string;
  /** This ticket admits two nodes, and the till has used it. */
  readonly ticket: string;
  readonly untilMs: number;
}

export class Shop {
  readonly directory: string;
  readonly nodes = new Map<Name, MeshNode>();
  readonly #network = new MemoryNetwork();
  #httpPort: number | undefined;

  constructor(directory: string) {
    this.directory = directory;
  }

  get secrets(): Secrets {
    return JSON.parse(readFileSync(join(this.directory, "secrets.json"), "utf8"));
  }

  get keeper(): MeshNode {
    return this.nodes.get("office") ?? this.nodes.get("depot")!;
  }

  async start(name: Name, more: NodeOptions = {}): Promise<MeshNode> {
    const { directory } = this;
    const isKeeper = name === "office" || name === "depot";
    const options = {
      ...{ mesh: "shop", type: name, dataDir: join(directory, name), sharedProcess: true, leaf: name === "truck" },
      seeds: [...this.nodes.values()].filter(({ type }) => type !== "truck").map(({ seed }) => seed),
      ...(isKeeper && { keep: KEEP, archive: join(directory, "bucket") }),
      ...more,
    };
    const node = await bootNode(options, { env: {}, bindEndpoint: (id) => this.#network.bind({ id, alpns: [] }) });
    this.nodes.set(name, node);
    return node;
  }

  async stop(...names: Name[]): Promise<void> {
    for (const name of names) {
      await this.nodes.get(name)?.close({ drainMs: 0 });
      this.nodes.delete(name);
    }
  }

  close(): Promise<void> {
    return this.stop("till", "truck", "desk", "depot", "office");
  }

  async http(path: string, token: string, request: RequestInit = {}): Promise<Response> {
    this.#httpPort ??= await serveClients(this.keeper, { http: "127.0.0.1:0" });
    const headers = { authorization: `Bearer ${token}`, connection: "close" };
    return fetch(`http://127.0.0.1:${this.#httpPort}${path}`, { ...request, headers });
  }
}

/**
 * Runs the mesh in `now`, and copies its files to `earlier` when half of the work is done. Only one of the large topics
 * is written, because each cell copies all files.
 */
export async function recordShop(now: string, earlier: string, large: Large): Promise<void> {
  mkdirSync(join(now, "bucket"), { recursive: true });
  const authority = join(now, "shop.authority");
  Authority.create(authority, "shop", "closed");
  let shop = new Shop(now);
  const office = await shop.start("office", { authority });
  const ticketOf = (type: string) => office.admission.invite({ type });
  const ticket = office.admission.invite({ type: "till", uses: 2 });
  const invitations = readdirSync(join(office.dataDir, "invitations"));
  const depotTicket = ticketOf("depot");
  const unusedTickets = { truck: ticketOf("truck"), desk: ticketOf("desk") };
  const token = addClient(office.dataDir, "page", { read: [large] });
  const removedToken = addClient(office.dataDir, "stolen", { read: ["sales"] });
  await shop.start("truck", { ticket: unusedTickets.truck });
  await shop.start("desk", { ticket: unusedTickets.desk });
  await work(shop, 0, large, token);
  await shop.close();
  cpSync(now, earlier, { recursive: true });

  shop = new Shop(now);
  for (const name of ["office", "desk", "truck"] as const) await shop.start(name);
  await shop.start("till", { ticket, seeds: [shop.keeper.seed] });
  removeClient(office.dataDir, "stolen");
  const file = Authority.open(authority);
  file.revoke(REVOKED);
  for (const document of file.removalOf(REVOKED)) shop.keeper.admission.publish(document);
  await work(shop, 1, large, token);
  // The second keeper comes last, so that it forgoes the notes that the office has deleted.
  const depot = await shop.start("depot", { ticket: depotTicket });
  for (const topic of [large, "prices", "readings", "scans"])
    expect((await read(depot, topic)).value).toEqual((await read(shop.keeper, topic)).value);
  const untilMs = Date.now() - 1;
  await shop.keeper.complete(large, { until: untilMs });
  await shop.stop("till", "desk", "depot", "office");
  for (let n = 0; n < 20; n++) await shop.nodes.get("truck")!.append("unsent", `${n}.`.padEnd(500));
  await appendKeys(shop.nodes.get("truck")!, "parcels", 0, 0);
  await shop.close();
  for (const name of ["office", "depot"]) expect(countWideBatches(join(now, name), "shop/scans")).toBe(4);
  expect(countWideBatches(join(now, "truck"), "shop/parcels")).toBe(1);
  for (const name of readdirSync(join(office.dataDir, "invitations")))
    if (!invitations.includes(name)) rmSync(join(office.dataDir, "invitations", name));
  rmSync(join(now, "till"), { recursive: true });
  writeFileSync(join(now, "secrets.json"), JSON.stringify({ token, removedToken, ticket, untilMs }));
}

/** Writes one half of each topic, signs a rule, and moves the named reader. */
async function work(shop: Shop, half: number, large: Large, token: string): Promise<void> {
  const { keeper, nodes } = shop;
  const rules = [{ topic: `rule${half}`, writers: ["office"] }];
  keeper.admission.publish(new RulesFile(Authority.open(join(shop.directory, "shop.authority"))).change(rules).bytes);
  // The till writes in the second half only. It stays off in all cells, so its disk is no second copy.
  const writer = nodes.get("till") ?? keeper;
  const [count, bytes] = EVENTS[large];
  for (let n = (half * count) / 2; n < ((half + 1) * count) / 2; n++)
    await writer.append(large, `${n}.`.padEnd(bytes), { copies: writer === keeper ? 0 : 1, ...WAIT });
  for (const part of [0, 1]) await appendKeys(writer, "scans", 2 * half + part, writer === keeper ? 0 : 1);
  const prices = await keeper.table("prices");
  for (let n = 0; n < 100; n++) await prices.set(`item${half * 50 + n}`, half + n);
  await prices.close();
  for (let n = 0; n < 10; n++) await nodes.get("truck")!.append("readings", `${half}.${n}`, { copies: 1, ...WAIT });
  const body = (await (await shop.http(`/topics/${large}?reader=billing&live=0`, token)).text()).split("\n")[9]!;
  expect((await shop.http(`/topics/${large}/readers/billing`, token, { method: "PUT", body })).ok).toBe(true);
}

/** Appends one wide batch. */
function appendKeys(node: MeshNode, topic: string, part: number, copies: number): Promise<number> {
  const texts = Array.from({ length: 100 }, (_, n) => `${n}.${part}`.padEnd(60));
  return node.appendAll(topic, texts, { labels: (text) => ({ key: `${text}`.split(".")[0]! }), copies, ...WAIT });
}

async function ask(question: () => Promise<unknown>): Promise<Answers[string]> {
  try {
    return { value: await question() };
  } catch (error) {
    return { told: (error as Error).message };
  }
}

async function read(node: MeshNode, topic: string, key?: string): Promise<Answers[string]> {
  const texts: string[] = [];
  let missed = 0;
  const { told } = await ask(async () => {
    for await (const event of node.read(topic, { live: false, key, timeoutMs: 10_000 })) {
      texts.push(event.text().slice(0, 8).trim());
      missed += event.missed;
    }
  });
  return { value: texts.sort().join(" "), told: told ?? (missed > 0 ? `missed ${missed}` : undefined) };
}

/** Asks the keeper and the desk. */
const readers = async (shop: Shop, question: (node: MeshNode) => Promise<Answers[string]>): Promise<Answers> => ({
  keeper: await question(shop.keeper),
  desk: await question(shop.nodes.get("desk")!),
});

const topic = (name: string) => (shop: Shop) => readers(shop, (node) => read(node, name));

/** Reads a topic of the leaf after the leaf has delivered what it has. */
const ofTruck = (name: string) => async (shop: Shop) => {
  const truck = await read(shop.nodes.get("truck")!, name);
  const arrived = async () => String((await read(shop.keeper, name)).value).split(" ");
  const held = String(truck.value).split(" ").filter(Boolean);
  await expect.poll(arrived).toEqual(expect.arrayContaining(held));
  return { truck, ...(await topic(name)(shop)) };
};

/** Each row of the table names the questions that depend on its file. */
export const QUESTIONS = {
  names: async (shop) => ({ names: { value: [shop.keeper.name, shop.nodes.get("truck")?.name] } }),
  sales: async (shop) => {
    const answers = await topic("sales")(shop);
    const { isComplete } = await shop.keeper.sites
      .completeness("sales", { until: shop.secrets.untilMs })
      .catch(() => ({}));
    if (isComplete) expect(answers.keeper, "the topic counts as complete").toMatchObject({ told: undefined });
    return answers;
  },
  scans: topic("scans"),
  scansByKey: (shop) => readers(shop, (node) => read(node, "scans", "99")),
  parcels: ofTruck("parcels"),
  notes: topic("notes"),
  history: topic("history"),
  readings: ofTruck("readings"),
  unsent: ofTruck("unsent"),
  prices: (shop) =>
    readers(shop, async (node) => {
      let hasMissed = false;
      const { value, told } = await ask(async () => {
        const table = await node.table("prices", { timeoutMs: 10_000 });
        hasMissed = table.hasMissedEvents;
        return Object.fromEntries(table);
      });
      return { value, told: hasMissed ? "hasMissedEvents" : told };
    }),
  rules: async (shop) => {
    const { admission } = shop.keeper;
    const current = () => [admission.isRevoked(REVOKED), admission.rulesOf()?.serial];
    // The desk supplies the rules within moments of connecting.
    await expect.poll(current, { timeout: 10_000 }).toEqual([true, 2]);
    return { rules: { value: current() } };
  },
  tokens: async (shop) => {
    const statusOf = async (token: string) => (await shop.http("/topics/sales?live=0&last=0", token)).status;
    const valid = await ask(() => statusOf(shop.secrets.token));
    const removed = await ask(() => statusOf(shop.secrets.removedToken));
    const isRefused = valid.value !== 200;
    return { valid: isRefused ? { told: "refused" } : valid, removed: { value: removed.value === 200 } };
  },
  reader: async (shop) => {
    const lines = await (await shop.http("/topics/sales?reader=billing&live=0", shop.secrets.token)).text();
    return { reader: { value: lines.split("\n").length } };
  },
  tickets: async (shop) => {
    const joins = async (folder: string) => {
      const options = { ticket: shop.secrets.ticket, dataDir: join(shop.directory, folder) };
      const answer = await ask(async () => (await shop.start("till", options)).type);
      await shop.stop("till");
      return answer;
    };
    return { second: await joins("second"), third: { value: (await joins("third")).value } };
  },
} satisfies Record<string, (shop: Shop) => Promise<Answers>>;
