/** Tests that a node of a closed mesh can restart from its data directory alone, without a ticket or seeds. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { parseSeed } from "@meshwork/protocol";
import { afterEach, beforeEach, expect, test } from "vitest";
import { resolveOptions } from "../config/options.js";
import { readMembership, writeMembership } from "../identity/stored-membership.js";
import { untilDirectory } from "../testing/memory-nodes.js";
import { Authority } from "./authority.js";
import { ClosedMesh, listEachOther, lists } from "./testing/closed-mesh.js";

let mesh: ClosedMesh;
beforeEach(() => {
  mesh = new ClosedMesh();
});
afterEach(() => mesh.close());

test("all addresses of the members", async () => {
  const dataDir = join(mesh.nodes.directory, "member");
  const issuer = await mesh.issuer({ advertise: ["192.0.2.1:4711", "bound"] });
  const member = await mesh.join(issuer.admission.invite(), { dataDir });
  await listEachOther([issuer, member]);
  await member.close();
  const stored = readMembership(dataDir)
    ?.meshes.get("m")
    ?.seeds.map((seed) => parseSeed(seed));
  const bound = parseSeed(issuer.seed).address;
  const addresses = stored?.filter(({ id }) => id === issuer.id).map(({ address }) => address);
  expect(new Set(addresses)).toEqual(new Set(["192.0.2.1:4711", bound, ...issuer.addresses]));
});

test("the founder's first member, even if the founder is killed at once", async () => {
  const dataDir = join(mesh.nodes.directory, "founder");
  const founder = await mesh.issuer({ dataDir });
  const member = await mesh.join(founder.admission.invite());
  await listEachOther([founder, member]);
  await expect.poll(() => readMembership(dataDir)?.meshes.get("m")?.seeds.join()).toContain(member.id);
});

test("the issuer, even if only other members were running when the node stopped", async () => {
  const dataDir = join(mesh.nodes.directory, "member");
  const storedIds = () =>
    readMembership(dataDir)
      ?.meshes.get("m")
      ?.seeds.map((seed) => parseSeed(seed).id);
  const issuer = await mesh.issuer();
  const visitor = await mesh.join(issuer.admission.invite());
  const gone = await mesh.join(issuer.admission.invite());
  const member = await mesh.join(issuer.admission.invite(), { dataDir });
  await listEachOther([issuer, visitor, gone, member]);
  await gone.close();
  await issuer.close();
  await untilDirectory(member, () => !lists(member, issuer.id) && !lists(member, gone.id));
  await member.close();
  expect(new Set(storedIds())).toEqual(new Set([issuer.id, visitor.id]));

  const restarted = await mesh.nodes.start("broker", { dataDir, seeds: [] });
  await listEachOther([visitor, restarted]);
  await restarted.close();
  expect(new Set(storedIds())).toEqual(new Set([issuer.id, visitor.id]));
});

test("the meshes that it observes", async () => {
  const path = join(mesh.nodes.directory, "n.authority");
  Authority.create(path, "n", "closed");
  const issuer = await mesh.issuer();
  const other = await mesh.nodes.start("issuer", { mesh: "n", authority: path, seeds: [] });
  const dataDir = join(mesh.nodes.directory, "gateway");
  const ticket = [issuer.admission.invite(), other.admission.invite({ observer: true })];
  const first = await mesh.nodes.start("gateway", { ticket, dataDir, seeds: [] });
  await first.joined({ mesh: "n" });
  await first.close();
  const second = await mesh.nodes.start("gateway", { dataDir, seeds: [] });
  expect(second.observes).toEqual(["n"]);
  await second.joined({ mesh: "n" });
  await second.close();
  const third = await mesh.nodes.start("gateway", { dataDir, seeds: [], observe: [] });
  expect(third.observes).toEqual([]);
});

test("an empty MESH_OBSERVE observes nothing", () => {
  const dataDir = join(mesh.nodes.directory, "console");
  mkdirSync(dataDir);
  const stored = { root: mesh.authority.root, seeds: [] };
  writeMembership(dataDir, {
    mesh: "m",
    type: "console",
    addresses: [],
    meshes: new Map([
      ["m", stored],
      ["n", stored],
    ]),
  });
  const env = { MESH_ID: "m", MESH_NODE_TYPE: "console", MESH_DATA_DIR: dataDir, MESH_OBSERVE: "" };
  expect(resolveOptions({}, env).observe).toEqual([]);
});
