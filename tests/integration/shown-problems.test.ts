/** Tests that all places which show open problems show the same list, for a member and for a leaf. */
import type { ProblemKind } from "@meshwork/base";
import { runtimeOf } from "@meshwork/node/parts";
import { type MeshNode, startNode } from "meshwork";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { emptyMachine, startShop } from "../kit/shop.mjs";

const KIND: ProblemKind = {
  ...{ name: "drawer-jams", policy: "condition", severity: "error", code: "MESH_E_DATA_DIR", channel: "log" },
  ...{ meaning: "The drawer jams.", advice: "Pull harder.", ends: "it opens" },
};
const MESSAGE = "the drawer with the key 4711 jams";

let shop: Awaited<ReturnType<typeof startShop>>;
beforeAll(async () => {
  shop = await startShop();
});
afterAll(() => shop?.stop());

type Place = readonly [name: string, read: () => unknown, shown: string];

function placesOf(node: MeshNode, machine: ReturnType<typeof emptyMachine>): Place[] {
  const { office, api, url, token } = shop;
  const output = async (at: typeof machine, ...args: string[]) => {
    const { stdout, stderr } = await at.attempt(...args);
    return stdout + stderr;
  };
  const own = ["--node", node.dataDir];
  const metrics = async () => (await fetch(`${url}/metrics`, { headers: { authorization: `Bearer ${token}` } })).text();
  const alerts = async () => (await api("/api/alerts")).alerts.filter(({ state }) => state === "open");
  return [
    ["stats()", () => node.stats().problems, MESSAGE],
    ["the console's list", () => api("/api/problems"), MESSAGE],
    ["the console's health", async () => (await api("/api/cluster")).health, "The drawer jams"],
    ["the console's alerts", alerts, KIND.name],
    ["the metric", metrics, `type="kiosk",kind="${KIND.name}",severity="error"} 1`],
    ["mesh status with a console", () => output(office, "status"), MESSAGE],
    ["its JSON", () => output(office, "status", "--json"), MESSAGE],
    ["its exit code", async () => (await office.attempt("status")).code, "1"],
    ["mesh status without a console", () => output(machine, "status", ...own), MESSAGE],
    ["its JSON", () => output(machine, "status", "--json", ...own), MESSAGE],
    ["its exit code", async () => (await machine.attempt("status", ...own)).code, "1"],
    ["mesh check", () => output(machine, "check", node.dataDir), MESSAGE],
  ];
}

const textOf = (value: unknown): string => (typeof value === "string" ? value : JSON.stringify(value));

test.each(["member", "leaf"])("each place shows the problem of a %s until it ends", async (role) => {
  const machine = emptyMachine();
  const ticket = await shop.office.run("invite", "--type", "kiosk");
  const node = await startNode({ ticket, dataDir: `${machine.cwd}/data`, leaf: role === "leaf", control: true });
  onTestFinished(() => node.close());
  await node.append("sales", "tea");
  const { problems } = runtimeOf(node).host;
  const places = placesOf(node, machine);

  problems.raise(KIND, "key 4711", MESSAGE);
  for (const [message, read, shown] of places)
    await expect.poll(async () => textOf(await read()), { message, interval: 500 }).toContain(shown);

  // A till is no operator, so it learns the kind, but neither the subject nor the message.
  const atTill = async () => (await shop.till.attempt("status", "--json")).stdout;
  await expect.poll(atTill).toContain(KIND.name);
  expect(await atTill()).not.toContain("key 4711");

  problems.clear(KIND, "key 4711");
  for (const [message, read, shown] of places)
    await expect.poll(async () => textOf(await read()), { message, interval: 500 }).not.toContain(shown);
});
