/**
 * Tests that the health summary at the top of the console's page is never green while something is wrong. Each test
 * runs twice: against the cluster of `mesh up`, and against a closed mesh from `mesh init`, which has no launcher.
 */
import { type MeshNode, startNode } from "meshwork";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { startCluster } from "../kit/cluster.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { consoleEnv, mesh } from "../kit/mesh-command.mjs";
import { startShop } from "../kit/shop.mjs";
import { openLive, type WatchedPage } from "./browser.js";

interface TestedMesh {
  readonly url: string;
  readonly token: string;
  /** The only keeper of the topic `orders`. */
  readonly keeper: Process;
  /** A node that keeps no topic. */
  readonly site: Process;
  /** Starts another node in the test's process, and joins it to the tested mesh. */
  join(type: string): Promise<MeshNode>;
  stop(): Promise<unknown>;
}

interface Process {
  readonly name: string;
  readonly pid: number;
}

async function fromInit(): Promise<TestedMesh> {
  const shop = await startShop();
  return { ...shop, keeper: shop.office.node, site: shop.till.node };
}

async function fromUp(): Promise<TestedMesh> {
  const cluster = await startCluster(["--mesh", "mesh1", "--types", "broker=1,compute=1", "--no-traffic"]);
  const ofType = (type: string) => cluster.nodes.find(({ name }) => name.includes(`.${type}.`))!;
  const seeds = [(await mesh(["seed"], consoleEnv(cluster))).stdout.trim()];
  const telemetry = { url: cluster.url, token: cluster.token };
  const programs: MeshNode[] = [];
  return {
    ...telemetry,
    keeper: ofType("broker"),
    site: ofType("compute"),
    async join(type) {
      programs.push(await startNode({ mesh: "mesh1", type, seeds, telemetry, dataDir: temporaryDirectory() }));
      return programs.at(-1)!;
    },
    stop: () => Promise.all(programs.map((node) => node.close())).then(() => cluster.stop()),
  };
}

describe.each([
  ["mesh up", fromUp],
  ["mesh init", fromInit],
])("in a mesh from `%s`", (_, start) => {
  let tested: TestedMesh;
  let page: WatchedPage;
  const sentence = async () => {
    const health = page.getByTestId("health");
    return `[${await health.getAttribute("data-state")}] ${await health.textContent()}`;
  };
  async function expectFinding(pattern: RegExp | string): Promise<void> {
    await expect.poll(sentence).toMatch(pattern);
    expect(await sentence()).not.toMatch(/^\[good\]/);
  }

  beforeEach(async () => {
    tested = await start();
    page = await openLive(tested);
    await expect.poll(sentence).toMatch(/^\[good\]/);
  });
  afterEach(() => tested.stop());

  test("a node that dies is named", async () => {
    process.kill(tested.site.pid, "SIGKILL");
    await expectFinding(new RegExp(`died.*${tested.site.name}`));
  });

  test("jobs that fail are reported", async () => {
    const worker = await tested.join("worker");
    await worker.append("orders", { n: 1 });
    await worker.work("orders", { group: "fraud", retries: 0 }, () => {
      throw new Error("the card service is down");
    });
    await expectFinding(/fraud/);
  });

  test("a topic whose last keeper has left is reported", async () => {
    const writer = await tested.join("writer");
    await writer.append("orders", { n: 1 }, { copies: 1 });
    await page.evaluate('location.hash = "#/topics"');
    await page.getByText("orders", { exact: true }).first().waitFor();
    process.kill(tested.keeper.pid, "SIGTERM");
    await expectFinding(/No node keeps/);
  });

  test("calls that fail are reported", async () => {
    // The console learns about calls only from telemetry. These nodes do not know the console's URL, so make them send
    // their telemetry through the mesh.
    vi.stubEnv("MESH_TELEMETRY_MESH", "always");
    onTestFinished(() => void vi.unstubAllEnvs());
    const [store, customer] = [await tested.join("store"), await tested.join("customer")];
    store.handle("save", () => {
      throw new Error("disk on fire");
    });
    await customer.joined({ type: "store" });
    for (let call = 0; call < 3; call += 1) await expect(customer.request(store.name, "save", "")).rejects.toThrow();
    await expectFinding(/Calls of save fail/);
  });
});
