/** Tests linking two closed meshes with the commands of docs/how-to/connect-meshes.md. */
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { MeshNode } from "meshwork";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../kit/wait.mjs";
import { call, codeOf, Site } from "./sites.js";

const [berlin, lima] = [new Site("berlin"), new Site("lima")];
let node: MeshNode;
let broker: MeshNode;
beforeAll(async () => {
  await Promise.all([berlin.start(), lima.start()]);
  [node, broker] = await Promise.all([berlin.node("desk"), lima.node("broker")]);
  broker.handle("produce", ({ from, text }) => `${text()} for ${from.name}, type ${from.type}`);
});
afterAll(() => Promise.all([berlin.close(), lima.close()]));

test("operators link two meshes, change what one offers, and end the link", async () => {
  const target = { mesh: "lima", type: "broker" };
  expect(await codeOf(node.request(target, "produce", "tea", call))).toBe("MESH_E_UNKNOWN_MESH");
  const line = await berlin.run("link");
  const answer = await lima.run("link", line, "--offer", "broker");
  await berlin.run("link", answer);
  expect(statSync(join(lima.home, "lima.links")).mode & 0o777).toBe(0o600);
  const reply = await eventually("the call gets through", async () =>
    (await node.request(target, "produce", "tea", call)).text(),
  );
  expect(reply).toBe(`tea for ${node.name}, type undefined`);
  const files: string[] = [];
  broker.handleStream("file", async (stream, { json }) => void files.push(`${json().name}: ${await text(stream)}`));
  writeFileSync(join(berlin.home, "notes.txt"), "sugar");
  await berlin.run("cp", "notes.txt", `${broker.name}:`);
  expect(files).toEqual(["notes.txt: sugar"]);

  expect(await codeOf(node.request({ mesh: "lima", type: "gateway" }, "produce", "", call))).toBe(
    "MESH_E_NOT_ADMITTED",
  );
  expect(await codeOf(broker.request({ mesh: "berlin", type: "desk" }, "produce", "", call))).toBe(
    "MESH_E_NOT_ADMITTED",
  );
  await lima.run("link", "berlin", "--offer", "broker,gateway");
  await eventually("the gateway is offered", async () => {
    const code = await codeOf(node.request({ mesh: "lima", type: "gateway" }, "produce", "", call));
    return code === "MESH_E_NO_SUCH_OPERATION";
  });

  // Other commands that use the authority must not change the links file.
  const links = readFileSync(join(lima.home, "lima.links"), "utf8");
  await lima.run("revoke", "ab".repeat(32), "--yes");
  await lima.run("authority", "close", "lima");
  expect(readFileSync(join(lima.home, "lima.links"), "utf8")).toBe(links);
  expect(JSON.parse(await lima.run("link", "--json"))).toMatchObject({ serial: 2, links: [{ name: "berlin" }] });

  // A revoked node must lose access to the linked mesh as well as to its own, because `mesh revoke` notifies the linked
  // mesh.
  const other = await berlin.node("desk");
  const ask = () => codeOf(other.request(target, "produce", "tea", call));
  await eventually("the other node gets through", async () => (await ask()) === "ok");
  expect(JSON.parse(await berlin.run("revoke", other.id, "--yes", "--json"))).toMatchObject({ untoldMeshes: [] });
  await eventually("the removed node is refused", async () => (await ask()) === "MESH_E_NOT_ADMITTED");

  await berlin.run("unlink", "lima");
  const ended = async () => (await codeOf(node.request(target, "produce", "tea", call))) === "MESH_E_UNKNOWN_MESH";
  await eventually("the link has ended", ended);
});
