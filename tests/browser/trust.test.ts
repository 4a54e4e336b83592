/** Compares what the console's web page shows with what the processes and the nodes themselves report. */
import type {
  AlertList,
  ClusterSummary,
  HistoryView,
  NodeDetail,
  NodeList,
  TraceList,
} from "@meshwork/console/api-types";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Cluster, startCluster } from "../kit/cluster.mjs";
import { outcomeOf } from "./acting.js";
import { openLive, screenshot, show, textOf, untilState } from "./browser.js";

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster(["--mesh", "mesh1", "--types", "gateway=1,broker=3"]);
});
afterAll(() => cluster?.stop());

const liveNodes = async () => (await cluster.api<NodeList>("/api/nodes")).nodes.filter(({ live }) => live);
const brokers = async () => (await liveNodes()).filter(({ type }) => type === "broker");

test("a frozen node: the reason is that it is frozen, and since when", async () => {
  const [frozen, other] = await brokers();
  const page = await openLive(cluster, "topology");
  await show(page, "topology", frozen!.name!);
  await cluster.api(`/api/nodes/${frozen!.name}/freeze`, { method: "POST" });
  await page.getByTestId("why").click();
  await page.getByTestId("why-whom").selectOption(other!.name!);
  const verdict = page.getByTestId("why-answer").getByRole("status");
  await expect.poll(() => verdict.textContent()).toMatch(/has been frozen for <?\d+ s/);
  expect(await verdict.textContent()).not.toMatch(/[0-9a-f]{64}|MESH_E/);
  await screenshot(page, "why-frozen");
  await cluster.api(`/api/nodes/${frozen!.name}/thaw`, { method: "POST" });
  await page.locator(`[data-testid="card-${frozen!.name!}"][data-ring=alive]`).waitFor();
});

test("the boot view shows each node's own boot, which fits into the time since its process started", async () => {
  const page = await openLive(cluster, "boot");
  const traces = new Set<string>();
  const nodes = await liveNodes();
  for (const { name } of nodes) {
    const bootOf = async () => (await cluster.api<NodeDetail>(`/api/nodes/${name}`)).bootMs;
    await expect.poll(bootOf).not.toBeNull();
    await expect.poll(() => page.getByTestId(`boot-row-${name}`).getAttribute("data-state")).toBe("ready");
    const { boot, bootMs } = await cluster.api<NodeDetail>(`/api/nodes/${name}`);
    expect(boot!.durationMs).toBeLessThan(bootMs!);
    traces.add(boot!.traceId!);
  }
  expect(traces.size).toBe(nodes.length);
});

test("nodes in a mesh that the console does not watch: the dialog says so", async () => {
  const page = await openLive(cluster);
  await page.getByTestId("action-spawn").click();
  const dialog = page.getByTestId("spawn-dialog");
  await dialog.getByLabel("mesh", { exact: true }).fill("mesh7");
  await dialog.getByLabel("type").fill("compute");
  await dialog.getByTestId("action-confirm").click();
  expect(await outcomeOf(dialog)).toContain("this console does not watch mesh7");
});

test("a node without a budget of its own gets the one that the dialog shows", async () => {
  const page = await openLive(cluster);
  await page.getByTestId("action-spawn").click();
  const dialog = page.getByTestId("spawn-dialog");
  const shown = async (label: string) => {
    const text = await dialog.getByLabel(label).getAttribute("placeholder");
    return Number(/^default: ([\d,.]+)$/.exec(text ?? "")?.[1]?.replaceAll(",", ""));
  };
  for (const type of ["compute", "sensor"]) {
    await dialog.getByLabel("type").fill(type);
    const [cores, mebibytes] = [await shown("CPU budget (cores)"), await shown("memory budget (MiB)")];
    await dialog.getByTestId("action-confirm").click();
    await outcomeOf(dialog);
    const started = (await liveNodes()).find((node) => node.type === type)!;
    expect(started.cpuBudgetCores).toBeCloseTo(cores, 1);
    expect(Math.round(started.ramBudgetBytes! / 2 ** 20)).toBe(mebibytes);
    await dialog.getByRole("button", { name: "Start more nodes…" }).click();
  }
});

test("eight tabs of one browser are all live, and each still gets answers", async () => {
  const first = await openLive(cluster);
  const tabs = [first];
  while (tabs.length < 8) {
    const tab = Object.assign(await first.context().newPage(), { faults: [] });
    await tab.goto(`${cluster.url}/#token=${cluster.token}`);
    tabs.push(tab);
  }
  for (const tab of tabs) {
    await untilState(tab, "live");
    await show(tab, "traces");
    await tab.getByTestId("trace-row").first().waitFor();
  }
});

test("a killed console still has its alerts, its traces and its timeline", async () => {
  const dead = (await brokers())[0]!.name!;
  await cluster.api(`/api/nodes/${dead}/kill`, { method: "POST" });
  const deaths = async () => (await cluster.api<AlertList>("/api/alerts")).alerts.filter(({ code }) => code === "M012");
  await expect.poll(deaths).toMatchObject([{ node: dead, state: "open" }]);
  const { traces } = await cluster.api<TraceList>("/api/traces");
  const { marks } = await cluster.api<HistoryView>("/api/history");
  const { pid } = (await cluster.api<ClusterSummary>("/api/cluster")).console;
  const [kept, mark] = [traces.at(-1)!, marks.find(({ kind }) => kind === "node.joined")!];
  // The alert, the trace and the timeline entry must be on disk before the test kills the console. The console saves
  // its history every two seconds, so they are saved once it lists a trace that begins five seconds from now.
  const savedAtMs = Date.now() + 5_000;
  const newest = async () => (await cluster.api<TraceList>("/api/traces")).traces[0]!.startedAtMs;
  await expect.poll(newest).toBeGreaterThan(savedAtMs);
  process.kill(pid, "SIGKILL");
  const pidNow = async () => (await cluster.api<ClusterSummary>("/api/cluster").catch(() => null))?.console.pid ?? pid;
  await expect.poll(pidNow).not.toBe(pid);
  const page = await openLive(cluster);
  expect(await deaths()).toMatchObject([{ node: dead, state: "open" }]);
  await show(page, "traces", kept.traceId);
  await expect.poll(() => textOf(page, "trace-waterfall")).toContain(kept.rootName ?? "mesh.");
  const after = await cluster.api<HistoryView>("/api/history");
  expect(after.marks.map(({ message }) => message)).toContain(mark.message);
});
