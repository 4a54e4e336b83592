/** Tests that a writer finds the keepers of a linked mesh, although its own directory does not list that mesh. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { parseSeed } from "@meshwork/protocol";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { Authority } from "../admission/authority.js";
import { LinksFile } from "../admission/links-file.js";
import { listEachOther } from "../admission/testing/closed-mesh.js";
import type { MeshNode, NodeOptions } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

const nodes = new MemoryNodes();
const dataDir = join(nodes.directory, "acme");
let started = 0;
let shop: Mesh;
let acme: Mesh;

beforeAll(async () => {
  shop = await start("shop");
  acme = await start("acme", { dataDir, keep: ["copies"] });
  await link(shop, acme);
  await link(acme, shop);
});
afterAll(() => nodes.close());

/** Starts a closed mesh with one node. */
async function start(mesh: string, options: NodeOptions = {}) {
  const authority = Authority.create(join(nodes.directory, `${++started}.authority`), mesh, "closed");
  return { authority, node: await nodes.start("office", { mesh, authority: authority.path, seeds: [], ...options }) };
}
type Mesh = Awaited<ReturnType<typeof start>>;

async function link({ authority, node }: Mesh, { authority: { root }, node: { mesh, seed } }: Mesh): Promise<void> {
  const link = { mesh, name: mesh, root, seeds: [parseSeed(seed)], offers: ["office"] };
  const document = new LinksFile(Authority.open(authority.path)).change([link]);
  node.admission.publish(document.bytes);
  await vi.waitFor(() => expect(node.admission.linksOf()?.serial).toBe(document.serial));
}

test("a keeper that comes back without its disk gets everything again from writers in linked meshes", async () => {
  const keeperDir = join(nodes.directory, "keeper");
  const startKeeper = async (): Promise<MeshNode> => {
    const ticket = shop.node.admission.invite({ type: "office" });
    const keeper = await nodes.start("office", {
      mesh: "shop",
      ticket,
      seeds: [],
      dataDir: keeperDir,
      keep: { "@acme/*": {} },
    });
    await listEachOther([shop.node, keeper]);
    return keeper;
  };
  const first = await startKeeper();
  await acme.node.append("orders", "tea", { mesh: "shop", copies: 1, timeoutMs: 60_000 });
  await first.close();
  for (const folder of ["topics", "ends"]) rmSync(join(keeperDir, folder), { recursive: true });
  const again = await startKeeper();
  expect(again.id).toBe(first.id);
  for await (const event of again.read("@acme/orders")) {
    expect(event.text()).toBe("tea");
    break;
  }
});

test("a topic can be derived from a topic that a linked mesh keeps", async () => {
  await acme.node.derive({ from: "orders", mesh: "shop", to: "copies" }, ({ text }) => `${text()}!`);
  for await (const event of acme.node.read("copies")) {
    expect(event.text()).toBe("tea!");
    break;
  }
});

test("another mesh that later gets the name of the link does not get the old events", async () => {
  await link(acme, await start("shop"));
  const refused = expect.objectContaining({ code: "MESH_E_DATA_DIR", detail: expect.stringContaining("move it away") });
  await expect(acme.node.append("orders", "milk", { mesh: "shop" })).rejects.toEqual(refused);
  await acme.node.close();
  const again = await nodes.start("office", { mesh: "acme", authority: acme.authority.path, seeds: [], dataDir });
  await expect(again.append("orders", "milk", { mesh: "shop" })).rejects.toEqual(refused);
});
