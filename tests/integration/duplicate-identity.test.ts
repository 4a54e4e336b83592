/**
 * Starts two nodes with the same identity, from a copied data directory. The second node must stop, and the first must
 * remain a member.
 */
import { fork } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";

const hosts = new Hosts();
afterAll(() => hosts.stop());

test("if two processes share an identity, the later one stops and the earlier one stays listed", async () => {
  const copies = temporaryDirectory();
  const first = await hosts.node({ mesh: "mesh1" });
  const witness = await hosts.node({ mesh: "mesh1", seeds: [first.seed] });
  const original = await hosts.node({ mesh: "mesh1", seeds: [first.seed] });
  // Copies only the identity, because the lock file beside it belongs to the running process.
  cpSync(join(original.dataDir, "identity.json"), join(copies, "identity.json"));
  const copy = await hosts.node({ mesh: "mesh1", seeds: [first.seed], dataDir: copies });
  expect(copy.id).toBe(original.id);

  await eventually("the copy has stopped", async () => (await copy.closed())?.failure !== undefined);
  expect((await copy.closed())?.failure).toMatchObject({ code: "MESH_E_DUPLICATE_IDENTITY" });
  expect(await original.closed()).toBeUndefined();
  const [, address] = original.seed.split("@");
  for (const node of [first, witness]) {
    await eventually(`${node.name} lists the original`, async () =>
      (await node.directory()).some(({ id, addresses }) => id === original.id && addresses.includes(address!)),
    );
  }
});

test("in a process with several nodes, only the one with the copied identity ends", async () => {
  const first = await hosts.node({ mesh: "mesh2" });
  const original = await hosts.node({ mesh: "mesh2", seeds: [first.seed] });
  const copies = temporaryDirectory();
  cpSync(join(original.dataDir, "identity.json"), join(copies, "identity.json"));
  const program = join(import.meta.dirname, "../../packages/meshwork/dist/inline-process.js");
  const inline = fork(program, { stdio: ["ignore", "ignore", "ignore", "ipc"] });
  killOnExit(inline);
  const reports: { kind: string; slot?: string; code?: string }[] = [];
  inline.on("message", (message) => reports.push(message as (typeof reports)[number]));
  const add = (slot: string, dataDir: string) =>
    inline.send({
      kind: "add",
      slot,
      env: { MESH_ID: "mesh2", MESH_NODE_TYPE: "inline", MESH_DATA_DIR: dataDir, MESH_SEED_NODES: first.seed },
    });
  const told = (kind: string, slot: string) =>
    eventually(`${slot} is ${kind}`, () => reports.find((report) => report.kind === kind && report.slot === slot));
  add("n1-aaaaaaaa", temporaryDirectory());
  add("n2-bbbbbbbb", copies);
  await told("ready", "n1-aaaaaaaa");
  expect(await told("failed", "n2-bbbbbbbb")).toMatchObject({ code: "MESH_E_DUPLICATE_IDENTITY" });
  inline.send({ kind: "remove", slot: "n1-aaaaaaaa", reason: "test" });
  await told("stopped", "n1-aaaaaaaa");
});
