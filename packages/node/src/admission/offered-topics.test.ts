/** Tests that a link can let another mesh store its topics without letting it call any handler. */
import { join } from "node:path";
import { parseSeed } from "@meshwork/protocol";
import { afterAll, expect, test, vi } from "vitest";
import type { MeshNode, NodeOptions } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";
import { textsOf } from "../testing/topic-texts.js";
import { Authority } from "./authority.js";
import { LinksFile } from "./links-file.js";
import { listEachOther } from "./testing/closed-mesh.js";

const nodes = new MemoryNodes();
afterAll(() => nodes.close());

function start(mesh: string, options: NodeOptions = {}): Promise<MeshNode> {
  const authority = Authority.create(join(nodes.directory, `${mesh}.authority`), mesh, "closed").path;
  return nodes.start("archive", { mesh, authority, seeds: [], ...options });
}

async function link(node: MeshNode, { mesh, seed }: MeshNode, offers: readonly string[]): Promise<void> {
  const fileOf = (of: string) => Authority.open(join(nodes.directory, `${of}.authority`));
  const links = [{ mesh, name: mesh, root: fileOf(mesh).root, seeds: [parseSeed(seed)], offers }];
  const document = new LinksFile(fileOf(node.mesh)).change(links);
  node.admission.publish(document.bytes);
  await vi.waitFor(() => expect(node.admission.linksOf()?.serial).toBe(document.serial));
}

test("a mesh that may only use its topics appends and reads, and calls no handler", async () => {
  const [keeper, acme] = [await start("shop", { keep: { "@acme/*": {} } }), await start("acme")];
  keeper.handle("count", () => "called");
  // A node that has just started refuses guests until another member confirms that the node's links are up to date, or
  // until 10 s have passed. Start a second member to avoid that wait.
  const ticket = keeper.admission.invite({ type: "office" });
  await listEachOther([keeper, await nodes.start("office", { mesh: "shop", ticket, seeds: [] })]);
  await link(keeper, acme, ["archive:mesh.topic"]);
  await link(acme, keeper, []);
  expect(await acme.append("orders", "tea", { mesh: "shop", copies: 1 })).toBe(1);
  expect(await textsOf(acme, "orders", { mesh: "shop" })).toEqual(["tea"]);
  const call = acme.request({ mesh: "shop", type: "archive" }, "count");
  await expect(call).rejects.toMatchObject({
    message: expect.stringContaining("--offer archive:mesh.topic,archive:count"),
  });
});
