/**
 * Tests the operator's commands for closing a mesh, from creating the authority to excluding all nodes without a pass.
 */
import { spawn } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { firstLine } from "../kit/joined-node.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN, mesh } from "../kit/mesh-command.mjs";
import { linesOf } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";

/** Starts `mesh node` in a directory and waits until it is ready. */
async function node(cwd: string, ...args: string[]) {
  const child = spawn(process.execPath, [MESH_BIN, "node", "--json", "--no-demo", ...args], {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, NO_COLOR: "1" },
    cwd,
  });
  killOnExit(child);
  const warnings = linesOf(child.stderr);
  const ready = await firstLine(child).catch((error: Error) => {
    throw new Error(`${error.message}: ${warnings.join("\n")}`);
  });
  const stop = async () => {
    const ended = new Promise((resolve) => child.once("exit", resolve));
    child.kill("SIGTERM");
    await ended;
  };
  return { ...(ready as { name: string; id: string; seed: string; pid: number }), warnings, stop };
}

test("an operator creates, fills, cleans and closes a mesh", async () => {
  const [home, guest, elsewhere] = [temporaryDirectory(), temporaryDirectory(), temporaryDirectory()];
  const run = async (...args: string[]) => {
    const { code, stdout, stderr } = await mesh(args, {}, home);
    expect([code, stderr]).toEqual([0, expect.any(String)]);
    return stdout;
  };
  const status = async () => JSON.parse(await run("authority", "status", "--json"));
  const passes = async () => {
    const { nodes } = await status();
    return Object.fromEntries(nodes.map((entry: any) => [entry.name, entry.pass?.issuer ?? null]));
  };

  await run("authority", "create", "mesh1");
  const gateway = await node(home, "--mesh", "mesh1", "--type", "gateway");
  const ticket = (await run("invite", "--type", "broker")).trim();
  const first = await node(guest, "--ticket", ticket);
  // The node must hide the ticket from its command line, which other users of the machine can read.
  if (process.platform === "linux") {
    const shown = readFileSync(`/proc/${first.pid}/cmdline`, "utf8");
    expect([shown.includes(ticket), shown]).toEqual([false, expect.stringContaining("mesh.js node --json --no-demo")]);
    // Hiding the ticket from the command line must not change the process's name, so that tools can still find the
    // process by name.
    const [name, usual] = [first, gateway].map(({ pid }) => readFileSync(`/proc/${pid}/comm`, "utf8"));
    expect(name).toBe(usual);
  }
  // In the admission mode `ask`, a node without a pass stays in the mesh, and is listed as having no pass.
  const old = await node(elsewhere, "--mesh", "mesh1", "--type", "old", "--seed", gateway.seed);
  await eventually("all three nodes are listed", async () => Object.keys(await passes()).length === 3);
  expect(await passes()).toEqual({ [gateway.name]: "authority", [first.name]: gateway.id, [old.name]: null });

  // The ticket is used up now. The node that redeemed it must still restart, both with and without `--ticket`.
  await first.stop();
  const repeated = await node(guest, "--ticket", ticket);
  expect(repeated.id).toBe(first.id);
  await repeated.stop();
  const again = await node(guest);
  expect(again.id).toBe(first.id);
  expect(readdirSync(join(guest, ".mesh"))).toEqual(["mesh1.broker"]);
  const thief = await mesh(["node", "--ticket", ticket], {}, temporaryDirectory());
  expect([thief.code, thief.stderr]).toEqual([1, expect.stringContaining(`it was already used, by ${first.name}`)]);

  await eventually("the node is back", async () => again.name in (await passes()));
  const hasty = await mesh(["authority", "close", "mesh1"], {}, home);
  expect([hasty.code, hasty.stderr]).toEqual([2, expect.stringContaining(old.name)]);
  await run("authority", "close", "mesh1", "--force");
  await eventually("the node without a pass is gone", async () => !(old.name in (await passes())));
  expect(await status()).toMatchObject({ mode: "closed", issuers: [{ name: gateway.name }] });

  const stranger = await node(temporaryDirectory(), "--mesh", "mesh1", "--type", "spy", "--seed", gateway.seed);
  await eventually("the stranger is refused", () =>
    stranger.warnings.some((line) => line.includes("MESH_E_NOT_ADMITTED")),
  );

  const revoked = JSON.parse(await run("revoke", again.name.toUpperCase(), "--yes", "--json"));
  expect(revoked).toMatchObject({ id: again.id, delivered: true, members: 1, keptBy: [] });
  expect(Object.keys(await passes())).toEqual([gateway.name]);
  await eventually("the removed node learns why", () =>
    again.warnings.some((line) => line.includes("MESH_E_PASS_REVOKED")),
  );

  // `mesh revoke` must list the other nodes that joined with the same ticket, because they may have the same owner.
  const shared = (await run("invite", "--type", "twin", "--uses", "2")).trim();
  const ticketFile = join(home, "twins.ticket");
  writeFileSync(ticketFile, shared);
  const twins = [
    await node(temporaryDirectory(), "--ticket-file", ticketFile),
    await node(temporaryDirectory(), "--ticket", shared),
  ];
  const [{ id }, { id: otherId, name: otherName }] = twins as [(typeof twins)[0], (typeof twins)[0]];
  const { sameTicket } = JSON.parse(await run("revoke", id, "--yes", "--json"));
  expect(sameTicket).toEqual([{ id: otherId, name: otherName }]);
});
