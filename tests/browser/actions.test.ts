/**
 * Tests the actions of the console's web page, such as killing a node, on real processes. When the page asks the user
 * to confirm an action, it must name the affected node. The result that it then shows must be based on what the other
 * nodes have observed.
 */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { ChaosRunList, ClusterSummary, NodeData, NodeDetail, NodeList } from "@meshwork/console/api-types";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Cluster, startCluster } from "../kit/cluster.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { consoleEnv, MESH_BIN, mesh } from "../kit/mesh-command.mjs";
import { isRunning } from "../kit/processes.mjs";
import { act, outcomeOf } from "./acting.js";
import { expectAccessible } from "./axe.js";
import {
  expectNoOverflow,
  OWN_COMPLAINT,
  openLive,
  screenshot,
  show,
  textOf,
  untilState,
  valuesOf,
} from "./browser.js";

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster(["--chaos", "--mesh", "mesh1", "--mesh", "mesh2", "--types", "gateway=1,broker=3"]);
});
afterAll(() => cluster?.stop());

const nodesOf = async () => (await cluster.api<NodeList>("/api/nodes")).nodes.filter(({ live }) => live);
const detailOf = (name: string) => cluster.api<NodeDetail>(`/api/nodes/${name}`);
const oneOf = async (meshName: string, type = "broker") =>
  (await nodesOf()).find((node) => node.type === type && node.mesh === meshName)!.name!;

test("spawn: two nodes start, the other members list them, and the page shows their budgets", async () => {
  const page = await openLive(cluster);
  await page.getByTestId("action-spawn").click();
  const dialog = page.getByTestId("spawn-dialog");
  await dialog.getByLabel("mesh", { exact: true }).fill("mesh2");
  await dialog.getByLabel("type").fill("compute");
  await dialog.getByLabel("number of nodes").fill("2");
  await dialog.getByLabel("CPU budget (cores)").fill("1.5");
  await dialog.getByLabel("memory budget (MiB)").fill("700");
  expect(await dialog.getByTestId("action-confirm").textContent()).toContain("Start 2 × mesh2.compute");
  await expectAccessible(page, "the dialog for new nodes");
  await dialog.getByTestId("action-confirm").click();
  const said = await outcomeOf(dialog);
  expect(said).toContain("2 started:");
  expect(said.match(/listed by \d+ of \d+ other members/g)).toHaveLength(2);
  await screenshot(page, "action-spawn");
  await page.keyboard.press("Escape");
  await show(page, "nodes");
  const rows = page.locator("[data-testid^='node-row-mesh2.compute.']");
  await expect.poll(() => rows.count()).toBe(2);
  for (const row of await rows.all()) await expect.poll(() => row.textContent()).toMatch(/\/ 1\.5.*\/ 700 MiB/);
  // The console's web page asks about new nodes before the API lists them, so a few 404 errors are expected.
  expect(page.faults.filter((fault) => !/status of 404/.test(fault))).toEqual([]);
});

test("spawn: a refusal shows its error code, and no node starts", async () => {
  const page = await openLive(cluster);
  const before = (await nodesOf()).length;
  await page.getByTestId("action-spawn").click();
  const dialog = page.getByTestId("spawn-dialog");
  await dialog.getByLabel("mesh", { exact: true }).fill("no such/mesh name");
  await dialog.getByTestId("action-confirm").click();
  await dialog.getByText("MESH_E_INVALID_INPUT").waitFor();
  expect((await nodesOf()).length).toBe(before);
});

test("send: shows the reply, its duration and its trace, or an error for an unknown name", async () => {
  const page = await openLive(cluster);
  const to = await oneOf("mesh2");
  await show(page, "topology", to);
  await page.getByTestId("action-send").click();
  const dialog = page.getByTestId("send-dialog");
  expect(await dialog.getByTestId("action-confirm").textContent()).toContain(to);
  await dialog.getByTestId("action-confirm").click();
  expect(await outcomeOf(dialog)).toMatch(new RegExp(`${to} answered after [\\d.]+ m?s`));
  await screenshot(page, "action-send");
  await dialog.getByRole("link", { name: "Show trace" }).click();
  await page.getByTestId("trace-waterfall").waitFor();
  await page.keyboard.press("Escape");
  await show(page, "topology");
  await page.getByTestId("action-send-any").click();
  await dialog.getByLabel(/^to/).fill("mesh1.broker.ffffff");
  await dialog.getByTestId("action-confirm").click();
  await dialog.getByText(/MESH_E_/).waitFor();
});

test("demo: stops and starts after confirmation, and the strip shows it", async () => {
  const page = await openLive(cluster);
  for (const [state, said] of [
    ["off", "is stopped"],
    ["on", "is running"],
  ] as const) {
    await page.getByTestId("action-demo").click();
    const dialog = page.getByTestId("demo-dialog");
    await dialog.getByTestId("action-confirm").click();
    expect(await outcomeOf(dialog)).toContain(said);
    await page.keyboard.press("Escape");
    await expect.poll(() => textOf(page, "demo-state")).toBe(state);
  }
});

test("chaos: a fault is injected into a chosen node and reverted on the page, which shows the API's result with all detection times", async () => {
  const page = await openLive(cluster, "chaos");
  const target = await oneOf("mesh1");
  await page.getByTestId("chaos-idle").waitFor();
  expect(await textOf(page, "fault-slow-link")).toContain("needs a lab");
  await page.getByTestId("run-kill-node").click();
  const dialog = page.getByTestId("chaos-dialog");
  expect(await dialog.getByTestId("action-confirm").textContent()).toBe("Run kill-node on a random node");
  await dialog.getByLabel("target").selectOption(target);
  expect(await dialog.getByTestId("action-confirm").textContent()).toBe(`Run kill-node on ${target}`);
  await dialog.getByLabel("minimum duration (seconds)").fill("600");
  await expectAccessible(page, "the dialog of a chaos run");
  await screenshot(page, "chaos-dialog");
  await dialog.getByTestId("action-confirm").click();
  await dialog.waitFor({ state: "detached" });

  await page.locator("[data-testid=chaos-phase][data-phase=holding]").waitFor();
  expect((await cluster.api<ClusterSummary>("/api/cluster")).chaos?.running).toBe(1);
  await expect.poll(() => textOf(page, "chaos-state")).toBe("1 active");
  expect(await page.getByTestId("run-burst-kill").isDisabled()).toBe(true);
  await expectAccessible(page, "a running fault");
  await screenshot(page, "chaos-running");
  await page.getByTestId("chaos-revert").click();

  const verdict = page.getByTestId("verdict-kill-node").first();
  await verdict.waitFor();
  await page.getByTestId("chaos-idle").waitFor();
  const [run] = (await cluster.api<ChaosRunList>("/api/chaos/runs")).runs;
  const [said] = run!.verdicts;
  expect(said).toMatchObject({ fault: "kill-node", targets: [target], reverted: true });
  expect(await verdict.getAttribute("data-outcome")).toBe(said!.outcome);
  await verdict.locator("summary").click();
  // The nodes that must detect the fault are the other brokers and the gateway of the mesh.
  expect(said!.witnesses).toHaveLength(3);
  const waited = said!.witnesses.map(({ waitedMs }) => String(waitedMs ?? ""));
  expect((await valuesOf(page, "chaos-wait", "data-waited-ms")).sort()).toEqual(waited.sort());
  await expectAccessible(page, "a verdict");
  await expectNoOverflow(page, "the Chaos tab");
  await screenshot(page, "chaos-verdict");
  await page.setViewportSize({ width: 390, height: 844 });
  await expectNoOverflow(page, "the Chaos tab");
  await page.setViewportSize({ width: 1280, height: 800 });

  // The timeline shows the fault in its own lane.
  await show(page, "timeline");
  await page.getByText(`kill-node injected into ${target}`).first().waitFor({ state: "attached" });
  expect(page.faults).toEqual([]);
});

test("kill by the card's button: the other nodes report it as dead, and the page explains why a node does not see it", async () => {
  const page = await openLive(cluster);
  const [name, other] = [await oneOf("mesh1"), await oneOf("mesh1", "gateway")];
  const { pid } = (await detailOf(name)).process!;
  await page.getByTestId(`kill-${name}`).waitFor();
  // The console's own node has no kill button, because it is not one of the launcher's supervised nodes.
  expect(await page.locator("[data-testid^='kill-mesh1.console.']").count()).toBe(0);
  await page.getByTestId(`kill-${name}`).click();
  const dialog = page.getByTestId("action-dialog");
  await dialog.getByTestId("action-confirm").click();
  await page.locator(`[data-testid="card-${name}"].state-dead`).waitFor();
  expect(await outcomeOf(dialog)).toMatch(/[1-9]\d* of \d+ report it as dead/);
  await page.keyboard.press("Escape");
  expect(isRunning(pid!)).toBe(false);
  await show(page, "topology", other);
  await page.getByTestId("why").click();
  await page.getByTestId("why-whom").selectOption(name);
  await expect.poll(() => textOf(page, "why-answer")).toContain("dead");
  await screenshot(page, "why-not-seen");
});

test("a node that joins by `mesh node` appears on the page without moving others, and disappears when it leaves", async () => {
  const page = await openLive(cluster);
  const live = (await nodesOf()).length;
  await expect.poll(() => textOf(page, "nodes-live")).toBe(`${live}`);
  const places = async () => {
    const script = `Object.fromEntries([...document.querySelectorAll("[data-testid^=card-]")].map((each) => [each.dataset.testid, each.style.transform]))`;
    return (await page.evaluate(script)) as Record<string, string>;
  };
  const before = await places();
  const seed = (await mesh(["seed", "--mesh", "mesh2"], consoleEnv(cluster))).stdout.trim();
  const options = ["--mesh", "mesh2", "--type", "broker", "--seed", seed, "--data-dir", temporaryDirectory(), "--json"];
  const joined = spawn(process.execPath, [MESH_BIN, "node", ...options], {
    stdio: ["ignore", "pipe", "ignore"],
    env: { ...process.env, ...consoleEnv(cluster) },
  });
  killOnExit(joined);
  const name = await new Promise<string>((resolve, reject) => {
    createInterface({ input: joined.stdout }).on("line", (line) =>
      resolve((JSON.parse(line) as { name: string }).name),
    );
    joined.once("exit", (code) => reject(new Error(`mesh node ended with ${code}`)));
  });
  await page.getByTestId(`card-${name}`).waitFor();
  await expect.poll(() => textOf(page, "nodes-live")).toBe(`${live + 1}`);
  expect(await places()).toMatchObject(before);
  joined.kill("SIGTERM");
  await page.locator(`[data-testid="card-${name}"].state-left`).waitFor();
  await expect.poll(() => textOf(page, "nodes-live")).toBe(`${live}`);
  expect(page.faults).toEqual([]);
});

test("stop: the node leaves, the other nodes report it as gone, and it can be started again", async () => {
  const page = await openLive(cluster);
  const name = await oneOf("mesh2");
  expect(await act(page, "stop", name)).toMatch(/[1-9]\d* of \d+ report it as gone/);
  await page.locator(`[data-testid="card-${name}"].state-left`).waitFor();
  expect(await act(page, "start", name)).toMatch(/[1-9]\d* of \d+ report it as alive/);
  expect((await detailOf(name)).state).toBe("alive");
});

test("delete: the dialog names the events that would go and who has them, and the node leaves the page", async () => {
  const page = await openLive(cluster);
  const name = await oneOf("mesh2");
  await act(page, "stop", name);
  await show(page, "topology", name);
  await page.getByTestId("action-delete").click();
  const dialog = page.getByTestId("delete-dialog");
  const { events, topics } = await cluster.api<NodeData>(`/api/nodes/${name}/data`);
  expect(topics).toMatchObject([{ mesh: "mesh2", topic: "orders", events }]);
  await expect.poll(() => dialog.getByTestId("delete-events").textContent()).toContain("events of orders");
  expect(await dialog.getByTestId("action-confirm").textContent()).toMatch(
    new RegExp(`Delete ${name} and [\\d,]+ events`),
  );
  await expectAccessible(page, "the dialog that deletes a node");
  await page.setViewportSize({ width: 390, height: 844 });
  await expectNoOverflow(page, "the dialog that deletes a node");
  await screenshot(page, "action-delete");
  await page.setViewportSize({ width: 1280, height: 800 });
  await dialog.getByTestId("action-confirm").click();
  expect(await outcomeOf(dialog)).toContain("gone");
  await page.getByTestId(`card-${name}`).waitFor({ state: "detached" });
  expect(page.faults).toEqual([]);
});

test("a killed console: the page shows it, then reconnects by itself, with all nodes", async () => {
  const page = await openLive(cluster);
  const live = (await nodesOf()).length;
  const pidOf = async () => (await cluster.api<ClusterSummary>("/api/cluster")).console.pid;
  const pid = await pidOf();
  // Start waiting for the page's disconnection notice before killing the console. The console may restart so quickly
  // that the test would otherwise miss the notice.
  const told = [
    page.locator("[data-testid=connection]:is([data-state=reconnecting], [data-state=stale])").waitFor(),
    page.getByTestId("stale-note").waitFor(),
  ];
  process.kill(pid, "SIGKILL");
  await Promise.all(told);
  await untilState(page, "live");
  await expect.poll(() => textOf(page, "nodes-live")).toBe(`${live}`);
  expect(await pidOf()).not.toBe(pid);
  expect(page.faults.filter((fault) => !OWN_COMPLAINT.test(fault))).toEqual([]);
});
