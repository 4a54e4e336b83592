/** Tests the routes for pages on the virtual mesh: receipts, the stream of `POST /watch`, and repeated changes. */
import { MeshError } from "@meshwork/base";
import {
  backUp,
  bytesOf,
  damageText,
  type MachineOptions,
  recordTraffic,
  restore,
  VirtualMesh,
} from "@meshwork/events/testing";
import { describe, expect, test } from "vitest";
import { Page } from "./http-page.js";
import { HttpPort, type HttpRequest } from "./http-port.js";

const KEEPER = { keep: ["sales", "prices", "mesh.sites"] };

class Chain {
  readonly mesh: VirtualMesh;
  readonly ports: Record<string, HttpPort> = {};

  constructor(mesh: VirtualMesh) {
    this.mesh = mesh;
  }

  node(name: string) {
    return this.mesh.machine(name).node!;
  }

  async start(name: string, options?: MachineOptions): Promise<void> {
    const world = { log: () => {}, find: () => {}, call: (_: unknown, __: string, work: unknown) => work };
    this.ports[name] = new HttpPort(world as never, this.mesh.random, this.mesh.start(name, options));
    await this.mesh.sleep(15_000);
  }

  async ask(name: string, method: HttpRequest["method"], url: string, json?: unknown, key = "") {
    const connection = this.ports[name]!.send({
      method,
      url,
      body: JSON.stringify(json),
      headers: { "idempotency-key": key },
    });
    const body = JSON.parse((await connection.body()) || "null");
    return { body, status: connection.status, warnings: connection.warnings };
  }

  async sell(name: string, item: string): Promise<string> {
    return (await this.ask(name, "POST", "/topics/sales", item, item)).body.id;
  }

  async receipts(name: string, ids: string[], gone?: string[]): Promise<string[]> {
    return (await this.ask(name, "POST", "/topics/sales/receipts", { ids, gone })).body.receipts;
  }

  /** Cuts these machines off, and waits until every node has noticed that. */
  async split(...names: string[]): Promise<void> {
    this.mesh.split(...names);
    await this.mesh.sleep(700_000);
  }

  async watch(name: string, page: Page): Promise<void> {
    void page.watch((request) => this.ports[name]!.send(request));
    await this.mesh.sleep(4_000);
  }
}

const withChain = (
  machines: Record<string, MachineOptions>,
  body: (chain: Chain, mesh: VirtualMesh) => Promise<void>,
) =>
  VirtualMesh.test(async (mesh) => {
    const chain = new Chain(mesh);
    for (const [name, options] of Object.entries(machines)) await chain.start(name, options);
    await body(chain, mesh);
  });

describe.each<[string, MachineOptions]>([
  ["member", {}],
  ["leaf", { leaf: {} }],
  ["second keeper", { keep: ["sales", "prices"] }],
])("at a %s", (_, shop) => {
  test("a restored node calls a lost sale absent only once every keeper has answered", () =>
    withChain({ office: KEEPER, spare: KEEPER, shop }, async (chain, mesh) => {
      const backup = await backUp(mesh, "shop", "sales");
      const ids = [await chain.sell("shop", "tea")];
      await mesh.sleep(100_000);
      expect(await chain.receipts("shop", ids)).toEqual(["kept"]);
      await chain.split("shop");
      ids.push(await chain.sell("shop", "cake"));
      expect(await chain.receipts("shop", ids.slice(1))).toEqual(["here"]);
      chain.node("shop").crash();
      await restore(mesh, "shop", "sales", backup);
      await chain.start("shop");
      expect(await chain.receipts("shop", ids)).toEqual(["unknown", "unknown"]);
      await chain.split("spare");
      const { body } = await chain.ask("shop", "POST", "/topics/sales/receipts", { ids });
      expect(body).toEqual({ receipts: ["kept", "unknown"], waitsFor: [chain.node("spare").id] });
      await chain.split();
      expect(await chain.receipts("shop", ids)).toEqual(["kept", "absent"]);
    }));

  test("the sale of another box is absent only if that box is said to be gone, or is retired", () =>
    withChain({ office: KEEPER, old: {}, shop }, async (chain) => {
      await chain.split("old");
      const [ids, old] = [[await chain.sell("old", "tea")], chain.node("old").id];
      expect(await chain.receipts("shop", ids)).toEqual(["unknown"]);
      expect(await chain.receipts("shop", ids, [old])).toEqual(["absent"]);
      await chain.node("office").events.sites.retire(old);
      await chain.split("old");
      expect(await chain.receipts("shop", ids)).toEqual(["absent"]);
    }));

  test.each(["online", "offline"])("a node that is restored %s gets its idempotency keys back", (state) =>
    withChain({ office: KEEPER, shop }, async (chain, mesh) => {
      const sell = () => chain.ask("shop", "POST", "/topics/sales?copies=1", "tea", "sale-1");
      const first = await sell();
      chain.node("shop").crash();
      await restore(mesh, "shop", "sales", new Map());
      if (state === "offline") mesh.split("shop");
      await chain.start("shop");
      if (state === "offline") await chain.sell("shop", "cake").then(() => chain.split());
      expect(first.warnings).toEqual([]);
      expect(await sell()).toEqual(first);
      expect((await chain.ask("shop", "POST", "/topics/sales", "soup", "sale-2")).warnings).toEqual([]);
    }),
  );

  test.each(["restored", "replaced"])("a display goes on without a keeper after its node is %s", (fate) =>
    withChain({ office: KEEPER, shop }, async (chain, mesh) => {
      const page = new Page({ topic: "sales", since: "1h" });
      await chain.watch("shop", page);
      const ids = [await chain.sell("shop", "tea")];
      const backup = await backUp(mesh, "shop", "sales");
      ids.push(await chain.sell("shop", "cake"));
      await mesh.sleep(10_000);
      await chain.split("office");
      ids.push(await chain.sell("shop", "lost"));
      await mesh.sleep(1_000);
      chain.node("shop").crash();
      await restore(mesh, "shop", "sales", backup);
      const box = fate === "restored" ? "shop" : "new";
      await chain.start(box, shop);
      await chain.watch(box, page);
      for (const item of ["soup", "pie"]) {
        ids.push(await chain.sell(box, item));
        await mesh.sleep(1_000);
        expect(page.events.map(({ id }) => id)).toEqual(ids);
        await chain.split();
      }
    }),
  );

  test("the last sale before a restart becomes kept without a further sale", () =>
    withChain({ office: KEEPER, shop }, async (chain, mesh) => {
      const id = await chain.sell("shop", "tea");
      await chain.node("shop").close();
      await chain.start("shop");
      await mesh.until(async () => (await chain.receipts("shop", [id]))[0] === "kept", 100_000);
    }));

  test("a repeated PUT or DELETE does not undo a newer change, also after a crash", () =>
    withChain({ office: KEEPER, shop }, async (chain) => {
      const url = "/tables/prices/tea";
      const change = async () => [
        (await chain.ask("shop", "PUT", `${url}?copies=1`, 350, "set")).status,
        (await chain.ask("shop", "DELETE", url, undefined, "delete")).status,
      ];
      await change();
      await chain.ask("shop", "PUT", url, 390);
      expect(await change()).toEqual([204, 204]);
      chain.node("shop").crash();
      await chain.start("shop");
      expect(await change()).toEqual([204, 204]);
      expect((await chain.ask("shop", "PUT", url, 1, "set")).status).toBe(422);
      expect((await chain.ask("shop", "GET", url)).body).toBe(390);
    }));

  test("a page gets only the changes of a table, also after a crash, and sees an outage", () =>
    withChain({ office: KEEPER, shop }, async (chain, mesh) => {
      const prices = await chain.node("office").events.table("prices");
      for (const key of ["tea", "cake", "soup"]) await prices.set(key, 1);
      const page = new Page({ table: "prices" });
      await chain.watch("shop", page);
      expect(page.lines).toMatchObject([{ reachesKeeper: true }, { reset: true, current: true }]);
      await mesh.sleep(10_000);
      page.connection!.leave();
      await prices.delete("cake");
      await mesh.sleep(10_000);
      chain.node("shop").crash();
      await prices.set("tea", 2);
      await chain.start("shop");
      await chain.watch("shop", page);
      expect(page.lines[1]).toMatchObject({ set: [["tea", 2]], delete: ["cake"] });
      await chain.split("shop");
      expect(page.lines.at(-1)).toMatchObject({ reachesKeeper: false });
      await chain.ask("shop", "PUT", "/tables/prices/soup", 3);
      await mesh.sleep(100);
      expect(Object.fromEntries(page.values)).toEqual({ tea: 2, soup: 3 });
    }));
});

test("a restored node that may not read its topic warns that it lacks idempotency keys", () =>
  withChain({}, async (chain, mesh) => {
    Object.assign(mesh, { isClosed: true, provesTypes: true });
    await chain.start("office", KEEPER);
    mesh.signRules([{ topic: "sales", keepers: ["office"], writers: ["shop"], readers: ["office"] }], "office");
    for (const warnings of [[], ["keys-lost"]]) {
      await chain.start("shop");
      expect(await chain.ask("shop", "POST", "/topics/sales?copies=1", "tea", "sale-1")).toMatchObject({ warnings });
      chain.node("shop").crash();
      await restore(mesh, "shop", "sales", new Map());
    }
  }));

test("a shop that may not read its topic still shows its own sales", () =>
  withChain({}, async (chain, mesh) => {
    Object.assign(mesh, { isClosed: true, provesTypes: true });
    await chain.start("office", KEEPER);
    mesh.signRules([{ topic: "sales", keepers: ["office"], writers: ["shop"], readers: ["office"] }], "office");
    await chain.start("shop");
    await chain.node("office").append("sales", "elsewhere");
    const ids = [await chain.sell("shop", "tea")];
    expect((await chain.ask("shop", "GET", "/topics/sales?live=0&from=disk")).body.id).toBe(ids[0]);
    const page = new Page({ topic: "sales", since: "1h", from: "disk" }, { topic: "sales" });
    for (const item of ["cake", "soup"]) {
      await chain.watch("shop", page);
      ids.push(await chain.sell("shop", item));
      await mesh.sleep(1_000);
    }
    expect(page.events.map(({ id }) => id)).toEqual(ids);
    expect(page.lines.filter(({ status }) => status)).toMatchObject([{ watch: 1, status: 403 }]);
    chain.ports.shop!.client = { ...chain.ports.shop!.client!, read: [] };
    expect((await chain.ask("shop", "GET", "/topics/sales?from=disk")).status).toBe(403);
  }));

test("a box that keeps its topic does not take itself for the only keeper after a day offline", () =>
  withChain({ office: KEEPER, shop: { keep: ["sales"] } }, async (chain, mesh) => {
    chain.node("office").crash();
    const id = await chain.sell("shop", "tea");
    await mesh.sleep(26 * 3_600_000);
    expect(await chain.receipts("shop", [id, `${id}0`])).toEqual(["here", "unknown"]);
  }));

test("a sale that the box's own retention deletes during an outage is sent again", () =>
  withChain({ office: KEEPER, shop: { keep: { sales: { bytes: 8_192 } }, fileBytes: 1_024 } }, async (chain, mesh) => {
    await chain.split("shop");
    const id = await chain.sell("shop", "tea");
    for (let n = 0; n < 30; n++) await chain.node("shop").append("sales", "x".repeat(1_000));
    await mesh.until(async () => (await chain.node("shop").events.topic("sales").deleted()).count > 0);
    expect(await chain.receipts("shop", [id])).toEqual(["unknown"]);
    await chain.split();
    expect(await chain.receipts("shop", [id])).toEqual(["absent"]);
    expect(await chain.sell("shop", "tea")).not.toBe(id);
  }));

test("the only keeper's disk is enough, and a topic that nobody keeps stays here", () =>
  withChain({ shop: {} }, async (chain) => {
    const id = await chain.sell("shop", "tea");
    expect(await chain.receipts("shop", [id, `${id}0`])).toEqual(["here", "unknown"]);
    await chain.node("shop").close();
    await chain.start("shop", KEEPER);
    expect(await chain.receipts("shop", [id, `${id}0`])).toEqual(["kept", "absent"]);
  }));

test("a box that still runs is asked, even if the request says that it is gone", () =>
  withChain({ office: KEEPER, old: { leaf: { sendEveryMs: 3_600_000 } }, shop: {} }, async (chain, mesh) => {
    await chain.sell("old", "first");
    await mesh.sleep(10_000);
    const id = await chain.sell("old", "tea");
    expect(await chain.receipts("shop", [id, `${id}0`], [chain.node("old").id])).toEqual(["unknown", "absent"]);
  }));

test("a sale that retention has deleted is kept", () =>
  withChain(
    { office: { keep: { sales: { bytes: 8_192 } }, fileBytes: 1_024 }, old: {}, shop: {} },
    async (chain, mesh) => {
      const id = await chain.sell("old", "tea");
      for (let n = 0; n < 30; n++) await chain.node("old").append("sales", "x".repeat(1_000), { copies: 1 });
      await mesh.until(async () => (await chain.node("office").events.topic("sales").deleted()).count > 0);
      expect(await chain.receipts("shop", [id])).toEqual(["kept"]);
    },
  ));

test("a sale that the disk has damaged is absent once the repair has failed, and its repeat is stored", () =>
  withChain({ shop: KEEPER }, async (chain, mesh) => {
    const id = await chain.sell("shop", "damaged");
    await damageText(mesh, "shop", "sales", "damaged");
    await chain.sell("shop", "intact");
    chain.ports.shop!.send({ method: "GET", url: "/topics/sales?live=0" });
    await mesh.until(async () => (await chain.node("shop").events.topic("sales").missing()).count > 0);
    expect(await chain.receipts("shop", [id])).toEqual(["unknown"]);
    await mesh.sleep(10_000);
    expect(await chain.receipts("shop", [id])).toEqual(["absent"]);
    expect(await chain.receipts("shop", [await chain.sell("shop", "damaged")])).toEqual(["kept"]);
  }));

test("a keeper of an earlier version confirms a sale, but never proves its absence", () =>
  withChain({ office: KEEPER, shop: {} }, async (chain, mesh) => {
    chain.node("shop").network.request = () => Promise.reject(new MeshError("MESH_E_NO_SUCH_OPERATION", ""));
    const id = await chain.sell("shop", "tea");
    await mesh.sleep(1_000);
    expect(await chain.receipts("shop", [id, `${id}0`])).toEqual(["kept", "unknown"]);
  }));

test("a leaf sends nothing for its own sales, and little for a question that stays open for an hour", () =>
  withChain({ office: KEEPER, old: {}, shop: { leaf: {} } }, async (chain, mesh) => {
    const own = await chain.sell("shop", "tea");
    await chain.split("old");
    const open = await chain.sell("old", "cake");
    const traffic = recordTraffic(chain.node("shop"));
    expect([await chain.receipts("shop", [own]), traffic]).toEqual([["kept"], []]);
    for (let n = 0; n < 360; n++) await Promise.all([chain.receipts("shop", [own, open]), mesh.sleep(10_000)]);
    expect(bytesOf(traffic, "call")).toBeLessThan(6_000);
  }));

test("an entry that is forbidden or wrong stops no other entry, and goes on when its right is back", () =>
  withChain({ shop: KEEPER }, async (chain, mesh) => {
    const port = chain.ports.shop!;
    const client = port.client!;
    const page = new Page({ topic: "sales", last: 0 }, { table: "prices" }, { topic: "sales", after: "wrong" });
    await chain.sell("shop", "early");
    await chain.watch("shop", page);
    const ids = [await chain.sell("shop", "tea")];
    port.client = { ...client, read: ["prices"] };
    await mesh.sleep(5_000);
    ids.push(await chain.sell("shop", "cake"));
    await chain.ask("shop", "PUT", "/tables/prices/tea", 1);
    await mesh.sleep(60_000);
    expect(page.lines.filter(({ status }) => status)).toMatchObject([
      { watch: 2, status: 400 },
      { watch: 0, status: 403 },
    ]);
    expect([page.events.length, page.values.size]).toEqual([1, 1]);
    port.client = client;
    await mesh.sleep(31_000);
    expect(page.events.map(({ id }) => id)).toEqual(ids);
    port.client = undefined;
    await mesh.sleep(5_000);
    expect([page.connection, chain.node("shop").events.shares.pool("httpStreams").taken]).toEqual([undefined, 0]);
  }));

test("a slow page gets only the newest value, and a page that reads nothing loses its stream", () =>
  withChain({ shop: KEEPER }, async (chain, mesh) => {
    const page = new Page({ table: "prices", key: "berlin/#" });
    await chain.ask("shop", "PUT", "/tables/prices/lima/tea", 1);
    await chain.watch("shop", page);
    const paused = mesh.sleep(60_000);
    page.pause = () => paused;
    for (let cents = 1; cents <= 300; cents++) await chain.ask("shop", "PUT", "/tables/prices/berlin/tea", cents);
    await mesh.sleep(61_000);
    expect([...page.values]).toEqual([["berlin/tea", 300]]);
    expect(page.lines.filter(({ set }) => set).length).toBeLessThan(10);
    page.pause = () => new Promise(() => {});
    await mesh.until(() => chain.node("shop").events.shares.pool("httpStreams").taken === 0, 200_000);
  }));

test("a client's requests for receipts take turns", () =>
  withChain({ office: KEEPER }, async (chain, mesh) => {
    const id = await chain.sell("office", "tea");
    const { receipts } = chain.node("office").events;
    const find = receipts.of.bind(receipts);
    let [running, most] = [0, 0];
    receipts.of = async (...question) => {
      most = Math.max(most, ++running);
      await mesh.sleep(1_000);
      return find(...question).finally(() => running--);
    };
    const answers = await Promise.all(Array.from({ length: 10 }, () => chain.receipts("office", [id])));
    expect([most, answers.flat()]).toEqual([4, Array(10).fill("kept")]);
  }));
