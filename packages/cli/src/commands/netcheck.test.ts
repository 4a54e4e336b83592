/**
 * Tests `mesh netcheck` against real nodes on loopback: a gateway with a relay, and a member that joined with a ticket.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Authority, type MeshNode, startNode } from "@meshwork/node";
import { afterAll, beforeAll, expect, test } from "vitest";
import { mesh } from "../testing/command.js";

const directory = mkdtempSync(join(tmpdir(), "netcheck-"));
const nodes: MeshNode[] = [];
let [gateway, member, relay, ticket] = [] as unknown as [MeshNode, MeshNode, string, string];

beforeAll(async () => {
  const start = async (name: string, options: object) => {
    const node = await startNode({ dataDir: join(directory, ".mesh", name), sharedProcess: true, ...options });
    nodes.push(node);
    return node;
  };
  const authority = Authority.create(join(directory, "mesh1.authority"), "mesh1", "closed").path;
  const bind = "127.0.0.1:0";
  gateway = await start("gateway", { mesh: "mesh1", type: "gateway", authority, bind, relay: "127.0.0.1:0" });
  relay = gateway.seed.split("+")[1] as string;
  ticket = gateway.admission.invite({ type: "compute" });
  member = await start("member", { ticket, bind });
});
afterAll(async () => {
  await Promise.all(nodes.map((node) => node.close()));
  rmSync(directory, { recursive: true });
});

test("tells which members and relays answer, and that members on this machine say little about the network", async () => {
  const { out, exitCode } = await mesh(["netcheck", "--seed", gateway.seed, "--seed", member.seed]);
  const lines = out.split("\n");
  expect(lines[0]).toMatch(new RegExp(`^member +${gateway.id.slice(0, 6)} at 127\\S+ answers by UDP in `));
  expect(lines[1]).toMatch(new RegExp(`^member +${member.id.slice(0, 6)} at 127\\S+ answers by UDP in `));
  expect(lines[2]).toMatch(/^public address +not known$/);
  expect(lines[4]).toMatch(new RegExp(`^relay +${relay} answers in `));
  expect(lines.at(-2)).toContain("These members run on this machine.");
  expect(exitCode).toBe(0);
});

test("--ticket asks the members that it names, and leaves it unused", async () => {
  const unused = gateway.admission.invite({ type: "compute" });
  const report = JSON.parse((await mesh(["netcheck", "--ticket", unused, "--json"])).out);
  expect(report).toMatchObject({
    members: [{ id: gateway.id, roundTripMs: expect.any(Number) }],
    relays: [{ url: relay, latencyMs: expect.any(Number) }],
    publicAddresses: [],
    translation: "unknown",
  });
  const dataDir = join(directory, "late");
  const late = await startNode({ ticket: unused, dataDir, bind: "127.0.0.1:0", sharedProcess: true });
  await late.close();
});

test("without options it asks the members that the nodes in ./.mesh know", async () => {
  const { out } = await mesh(["netcheck"], { cwd: directory });
  expect(out).toContain(`${gateway.id.slice(0, 6)} at `);
});

test("a member of an open mesh counts as reached, although it tells no address", async () => {
  const dataDir = join(directory, "open");
  const open = await startNode({ mesh: "open", type: "node", dataDir, bind: "127.0.0.1:0", sharedProcess: true });
  const { out } = await mesh(["netcheck", "--seed", open.seed]);
  await open.close();
  expect(out).toContain("answers by UDP in ");
});

test("--relay alone checks only the relay", async () => {
  const { out } = await mesh(["netcheck", "--relay", relay]);
  expect(out).toMatch(/^relay +http:\S+ answers in /m);
  expect(out).toContain("The relay answers.");
});

test("trusts the authority in MESH_RELAY_CA_FILE", async () => {
  const pem = (name: string) => join(import.meta.dirname, "../../../../tests/native", name);
  const own = readFileSync(pem("relay.pem"));
  const server = createServer({ key: own, cert: own }, (_, response) => response.end());
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `https://localhost:${(server.address() as AddressInfo).port}/`;
  const check = async (env: NodeJS.ProcessEnv) => (await mesh(["netcheck", "--relay", url], { env })).out;
  expect(await check({ MESH_RELAY_CA_FILE: pem("authority.pem") })).toContain("The relay answers.");
  expect(await check({})).toContain("does not answer: unable to verify the first certificate");
  server.close();
});

test.each([
  [["--ticket", "nonsense"], "MESH_E_TICKET", 1],
  [["--seed", "nonsense"], "MESH_E_BAD_SEED", 1],
  [["--relay", "ftp://relay.test"], "it is not a URL such as", 2],
  [[], "knows another member", 2],
])("netcheck %j", async (flags, message, code) => {
  const { exitCode, out, err } = await mesh(["netcheck", ...flags]);
  expect([exitCode, out, err]).toEqual([code, "", expect.stringContaining(message)]);
});
