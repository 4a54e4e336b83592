/**
 * Tests a console for a closed mesh. The console shares its working directory with the mesh's gateway node, and that
 * directory contains the authority's file.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Authority, bootNode, type MeshNode } from "@meshwork/node";
import { MemoryNetwork } from "@meshwork/transport";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { resolveOpenOptions } from "../console-server/open-options.js";
import { mesh } from "../testing/command.js";
import { findSeeds } from "./find-seeds.js";
import { chooseNode } from "./node-choice.js";

let cwd: string;
let network: MemoryNetwork;
const running: MeshNode[] = [];
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), "meshwork-rvd-"));
  network = new MemoryNetwork();
});
afterEach(async () => {
  await Promise.all(running.splice(0).map((node) => node.close()));
  rmSync(cwd, { recursive: true, force: true });
});
async function boot(env: Record<string, string>): Promise<MeshNode> {
  const node = await bootNode({}, { env, bindEndpoint: (id) => network.bind({ id, alpns: [] }) });
  running.push(node);
  return node;
}
/**
 * Starts two nodes in the same working directory: the gateway from docs/how-to/close-a-mesh.md, and the node that `mesh
 * console --mesh mesh1` would start.
 */
async function gatewayAndConsole() {
  const file = join(cwd, "mesh1.authority");
  Authority.create(file, "mesh1", "closed");
  const gateway = await boot({
    MESH_ID: "mesh1",
    MESH_NODE_TYPE: "gateway",
    MESH_AUTHORITY: file,
    MESH_DATA_DIR: join(cwd, ".mesh", "mesh1.gateway"),
  });
  const { authorities } = resolveOpenOptions({ mesh: ["mesh1"], port: 0, dataDir: ".mesh" }, { env: {}, cwd });
  const console = await boot({
    MESH_ID: "mesh1",
    MESH_OBSERVE: "",
    MESH_NODE_TYPE: "console",
    MESH_SEED_NODES: gateway.seed,
    MESH_AUTHORITY: authorities,
    MESH_DATA_DIR: join(cwd, ".mesh", "console"),
  });
  await expect.poll(() => console.admission.canInvite()).toBe(true);
  return { gateway, console };
}

test("a new mesh is not joined through another one of the same name", async () => {
  const { gateway } = await gatewayAndConsole();
  const elsewhere = mkdtempSync(join(tmpdir(), "meshwork-rvd-"));
  onTestFinished(() => rmSync(elsewhere, { recursive: true }));
  const env = { MESH_DATA_DIR: join(cwd, ".mesh") };
  const io = { env, cwd: elsewhere, out: () => {}, err: () => {} } as never;
  expect(await findSeeds(io, "mesh1", undefined)).toContain(gateway.seed);
  Authority.create(join(elsewhere, "mesh1.authority"), "mesh1", "closed");
  expect(await findSeeds(io, "mesh1", undefined)).toEqual([]);
});

test("a node with a ticket or a pass takes no seeds from another mesh of the same name", async () => {
  const { gateway } = await gatewayAndConsole();
  const elsewhere = mkdtempSync(join(tmpdir(), "meshwork-rvd-"));
  onTestFinished(() => rmSync(elsewhere, { recursive: true }));
  const file = join(elsewhere, "other.authority");
  Authority.create(file, "mesh1", "closed");
  const settings = { MESH_ID: "mesh1", MESH_NODE_TYPE: "office", MESH_DATA_DIR: join(elsewhere, "office") };
  const office = await boot({ ...settings, MESH_AUTHORITY: file });
  await expect.poll(() => office.admission.canInvite()).toBe(true);
  const [own, foreign] = [gateway, office].map(({ admission }) => admission.invite({ type: "till" }));
  await office.close();
  rmSync(join(cwd, "mesh1.authority"));
  const seedsOf = async (env: object, ...tickets: string[]) =>
    (await chooseNode({ env, cwd, out: () => {}, err: () => {} } as never, { tickets }, () => {})).seeds;
  expect(await seedsOf({}, own!)).toContain(gateway.seed);
  expect(await seedsOf({}, foreign!)).toBeUndefined();
  expect(await seedsOf(settings)).toBeUndefined();
});

test("mesh invite uses the gateway, not the console", async () => {
  const { gateway } = await gatewayAndConsole();
  const { out } = await mesh(["invite", "--mesh", "mesh1", "--json"], { cwd });
  expect(JSON.parse(out).issuer.name).toBe(gateway.name);
});

test("mesh node starts the stopped gateway again", async () => {
  const { gateway, console } = await gatewayAndConsole();
  await Promise.all([gateway.close(), console.close()]);
  const io = { env: {}, cwd, out: () => {}, err: () => {} } as never;
  const choice = await chooseNode(io, {}, () => {});
  expect(choice.dataDir).toBe(join(cwd, ".mesh", "mesh1.gateway"));
});

test("mesh node beside the running gateway does not start the console's identity", async () => {
  const { console } = await gatewayAndConsole();
  await console.close();
  const io = { env: {}, cwd, out: () => {}, err: () => {} } as never;
  const notes: string[] = [];
  await chooseNode(io, {}, (text) => notes.push(text)).catch((error) => notes.push(error.message));
  expect(notes.join()).not.toContain("starting mesh1.console");
});
