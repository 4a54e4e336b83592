/** Tests that two closed meshes can join a backbone with the commands of docs/how-to/connect-meshes.md. */
import type { MeshNode } from "meshwork";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../kit/wait.mjs";
import { call, codeOf, Site } from "./sites.js";

const backbone = new Site("backbone");
const [berlin, lima] = [new Site("berlin"), new Site("lima")];
/** The link codes that `mesh link` prints, by mesh. */
const lines = new Map<Site, string>();
let broker: MeshNode;
beforeAll(async () => {
  await Promise.all([backbone, berlin, lima].map((site) => site.start()));
  broker = await lima.node("broker");
  broker.handle("produce", ({ from, text }) => `${text()} for ${from.guest?.mesh} via ${from.guest?.via}`);
  for (const [site, name] of [
    [berlin, "berlin"],
    [lima, "lima"],
  ] as const) {
    const line = await site.run("link");
    lines.set(site, line);
    await site.run("link", await backbone.run("admit", line), "--offer", "broker");
    await site.gateway({ MESH_BACKBONE: await backbone.run("invite", "--type", name, "--uses", "2") });
  }
});
afterAll(() => Promise.all([backbone, berlin, lima].map((site) => site.close())));

test("operators admit meshes to a backbone, remove a node of one, and remove a mesh", async () => {
  const target = { mesh: "lima", type: "broker" };
  const [desk, other] = [await berlin.node("desk"), await berlin.node("desk")];
  const ask = (node: MeshNode) => codeOf(node.request(target, "produce", "tea", call));
  for (const node of [desk, other]) await eventually("the call gets through", async () => (await ask(node)) === "ok");
  expect((await desk.request(target, "produce", "tea", call)).text()).toBe("tea for berlin via backbone");

  const revoked = JSON.parse(await berlin.run("revoke", other.id, "--yes", "--json"));
  expect(revoked).toMatchObject({ untoldMeshes: [] });
  await eventually("the removed node is refused", async () => (await ask(other)) === "MESH_E_NOT_ADMITTED");
  expect(await ask(desk)).toBe("ok");

  const removed = JSON.parse(await backbone.run("revoke", lines.get(berlin)!, "--yes", "--json"));
  expect(removed.speakers).toEqual([expect.stringContaining("backbone.berlin.")]);
  await eventually("the removed mesh is refused", async () => (await ask(desk)) === "MESH_E_NOT_ADMITTED");
});
