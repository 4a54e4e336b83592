/** Tests that a linked mesh can verify archived events when the writers' passes exist only in the bucket. */
import { join } from "node:path";
import { Authority, LinksFile, type MeshNode, type NodeOptions, startNode } from "@meshwork/node";
import { parseSeedList } from "@meshwork/protocol";
import { afterAll, expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually } from "../kit/wait.mjs";

const COUNT = 4_000;
const nodes: MeshNode[] = [];
afterAll(() => Promise.all(nodes.map((node) => node.close())));

async function start(options: NodeOptions): Promise<MeshNode> {
  const node = await startNode({ dataDir: temporaryDirectory(), sharedProcess: true, ...options });
  nodes.push(node);
  return node;
}

async function found(mesh: string) {
  const path = join(temporaryDirectory(), `${mesh}.authority`);
  Authority.create(path, mesh, "closed");
  const node = await start({ mesh, type: "issuer", authority: path });
  const authority = Authority.open(path);
  return { node, authority, link: { mesh, root: authority.root, name: mesh, seeds: parseSeedList(node.seed) } };
}

test("a guest reads the history from a keeper that has never met its writer", async () => {
  const [shop, lima] = await Promise.all([found("shop"), found("lima")]);
  const member = (type: string, options: NodeOptions = {}) =>
    start({ type, ticket: shop.node.admission.invite({ type }), ...options });
  const keeping = { archive: temporaryDirectory(), keep: { sales: { archive: true, bytes: 8 * 2 ** 20 } } };
  const [office, till] = await Promise.all([member("office", keeping), member("till")]);
  const numbers = Array.from({ length: COUNT }, (_, number) => number);
  await till.appendAll(
    "sales",
    numbers.map((number) => `${number}`.padEnd(1_000)),
    { copies: 1 },
  );
  await till.close();
  await office.close();

  const successor = await member("office", keeping);
  shop.node.admission.publish(new LinksFile(shop.authority).change([{ ...lima.link, offers: ["topic:sales"] }]).bytes);
  await eventually("the keeper has the link", () => successor.admission.linksOf());
  lima.node.admission.publish(new LinksFile(lima.authority).change([{ ...shop.link, offers: [] }]).bytes);
  const read: number[] = [];
  for await (const event of lima.node.read("sales", { mesh: "shop", live: false })) read.push(Number(event.text()));
  expect(read).toEqual(numbers);
});
