/** Tests the cluster that `npm start` runs: 18 nodes in two meshes, and the console. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Cluster, startCluster } from "../kit/cluster.mjs";
import { joinCluster, listedByConsole } from "../kit/joined-node.mjs";
import { consoleEnv, mesh } from "../kit/mesh-command.mjs";
import { isRunning, processesOf } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";

let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(async () => {
  await cluster?.stop();
});

const TYPES = { gateway: 2, broker: 3, compute: 2, registry: 2 };

describe("the cluster", () => {
  test("has 19 live nodes, named by their keys", async () => {
    expect(cluster.converged.live).toBe(19);
    const { nodes } = await cluster.api("/api/nodes");
    expect(nodes).toHaveLength(19);
    for (const node of nodes) {
      expect(node.name).toBe(`${node.mesh}.${node.type}.${node.id.slice(0, 6)}`);
      expect(node.live).toBe(true);
    }
    for (const name of ["mesh1", "mesh2"]) {
      for (const [type, count] of Object.entries(TYPES)) {
        expect(nodes.filter((node: any) => node.mesh === name && node.type === type)).toHaveLength(count);
      }
    }
    expect(nodes.filter((node: any) => node.type === "console")).toMatchObject([{ mesh: "mesh1" }]);
  });

  test("isolates the meshes: members list only their own mesh, and the console lists both", async () => {
    const { nodes } = await cluster.api("/api/nodes");
    for (const node of nodes) {
      const { entries } = await cluster.api(`/api/directory?as=${node.name}`);
      const expected = nodes
        .filter((other: any) => node.type === "console" || other.mesh === node.mesh)
        .map((other: any) => other.name);
      expect(entries.map((entry: any) => entry.name).sort()).toEqual(expected.sort());
    }
  });

  test("shows exactly the links that the nodes at each end report", async () => {
    await eventually("the links match the active views", async () => {
      const [{ links }, { nodes }] = await Promise.all([cluster.api("/api/links"), cluster.api("/api/nodes")]);
      if (nodes.some((node: any) => node.activeViews === null)) return undefined;
      const reported = new Set<string>();
      for (const node of nodes) {
        for (const [mesh, peers] of Object.entries<any[]>(node.activeViews)) {
          for (const peer of peers) reported.add(`${mesh}|${node.id}|${peer.id}`);
        }
      }
      const shown = new Set<string>();
      for (const link of links) {
        if (link.aReports) shown.add(`${link.mesh}|${link.a}|${link.b}`);
        if (link.bReports) shown.add(`${link.mesh}|${link.b}|${link.a}`);
      }
      expect([...shown].sort()).toEqual([...reported].sort());
      expect(links.length).toBeGreaterThanOrEqual(17);
      return true;
    });
  });

  test("has a boot trace of real steps for every node", async () => {
    const { nodes } = await cluster.api("/api/nodes");
    for (const node of nodes) {
      const boot = await eventually(`boot trace of ${node.name}`, () => cluster.api(`/api/boot/${node.name}`));
      expect(boot.state).toBe("ready");
      expect(boot.steps.map((step: any) => step.name.replace("minted", "loaded"))).toEqual([
        "mesh.boot.identity_loaded",
        "mesh.boot.endpoint_created",
        "mesh.boot.alpn_registered",
        "mesh.boot.gossip_started",
        "mesh.boot.accept_loop_started",
      ]);
      // Each step starts after the previous one has ended.
      let end = 0;
      for (const step of boot.steps) {
        expect(step.offsetMs).toBeGreaterThanOrEqual(end - 0.01);
        end = step.offsetMs + step.durationMs;
      }
      expect(end).toBeLessThanOrEqual(boot.durationMs + 0.01);
    }
  });

  test("records a message between meshes as one trace from two processes", async () => {
    const { trace, client, server } = await eventually(
      "a trace from a gateway to the other mesh's broker",
      async () => {
        const { traces } = await cluster.api("/api/traces?operation=produce");
        for (const summary of traces.filter((candidate: any) => candidate.meshes.length === 2)) {
          const trace = await cluster.api(`/api/traces/${summary.traceId}`);
          const client = trace.spans.find(
            (span: any) => span.kind === "client" && span.node?.startsWith("mesh1.gateway."),
          );
          const server = trace.spans.find(
            (span: any) => span.kind === "server" && span.parentSpanId === client?.spanId,
          );
          if (server?.node?.startsWith("mesh2.broker.")) return { trace, client, server };
        }
        return undefined;
      },
    );
    const pids = [client, server].map((span) => cluster.nodes.find((node) => node.name === span.node)?.pid);
    expect(pids[0]).toBeDefined();
    expect(pids[0]).not.toBe(pids[1]);
    const printed = await mesh(["trace", trace.traceId], consoleEnv(cluster));
    expect(printed.code).toBe(0);
    expect(printed.stdout).toContain(client.node);
    expect(printed.stdout).toContain(server.node);
  });

  test("has the demo's edges in its service graph, with counts", async () => {
    const edges = await eventually("service graph", async () => {
      const { edges } = await cluster.api("/api/services");
      const has = (from: string, to: string, operation: string) =>
        edges.some(
          (e: any) => e.from.service === from && e.to.service === to && e.operation === operation && e.calls > 0,
        );
      return (
        has("gateway", "broker", "produce") &&
        has("broker", "registry", "schema") &&
        has("compute", "broker", "fetch") &&
        has("gateway", "compute", "run") &&
        edges
      );
    });
    // The service map must not show the console's own requests.
    expect(edges.every((edge: any) => edge.from.service !== "console")).toBe(true);
  });
});

describe("the mesh command", () => {
  const run = (...args: string[]) => mesh(args, consoleEnv(cluster));

  test("prints the members, one node, the status and a seed", async () => {
    const members = JSON.parse((await run("members", "--json")).stdout);
    const list = members.nodes ?? members;
    expect(list).toHaveLength(19);
    const { name } = list.find((node: any) => node.type === "broker");
    const described = await run("describe", name);
    expect(described).toMatchObject({ code: 0 });
    expect(described.stdout).toContain(name);
    expect((await run("status")).stdout).toContain("mesh2");
    expect((await run("seed")).stdout.trim()).toMatch(/^[0-9a-f]{64}@127\.0\.0\.1:\d+(,|$)/);
  });

  test("sends a message and prints reply, path and round trip", async () => {
    const { nodes } = await cluster.api("/api/nodes");
    const broker = nodes.find((node: any) => node.type === "broker" && node.mesh === "mesh2").name;
    const produced = await run("send", broker, "produce", "--data", "hello from a test", "--json");
    expect(produced.stderr).toBe("");
    const reply = JSON.parse(produced.stdout);
    expect(reply.roundTripMs).toBeGreaterThan(0);
    expect(reply.path.kind).toBe("direct");
  });

  test.each([
    [["send", "mesh1.broker.ffffffffffff", "produce"], 1, "MESH_E_UNKNOWN_NAME"],
    [["describe", "nobody.at.000000"], 1, "MESH_E_UNKNOWN_NAME"],
    [["send"], 2, ""],
    [["no-such-command"], 2, ""],
  ])("%j gives exit code %i and %s", async (args, code, text) => {
    const result = await run(...args);
    expect(result.code).toBe(code);
    expect(result.stderr).toContain(text);
  });

  test("refuses an unknown operation with its code", async () => {
    const { nodes } = await cluster.api("/api/nodes");
    const result = await run("send", nodes.find((node: any) => node.type === "registry").name, "no-such-operation");
    expect(result).toMatchObject({ code: 1 });
    expect(result.stderr).toContain("MESH_E_NO_SUCH_OPERATION");
  });

  test("exits 3 if no console answers", async () => {
    const result = await mesh(["members"], { MESH_CONSOLE_URL: "http://127.0.0.1:9", MESH_CONSOLE_TOKEN: "x" });
    expect(result.code).toBe(3);
    expect(result.stderr).toContain("MESH_E_NO_CONSOLE");
  });
});

test("mesh node joins through a seed and answers; it survives the SIGTERM that ends the cluster", async () => {
  const { child, name } = await joinCluster(cluster, "mesh1", "broker", consoleEnv(cluster));
  await listedByConsole(cluster, name);
  const sent = await mesh(["send", name, "produce", "--data", "to the newcomer", "--json"], consoleEnv(cluster));
  expect(sent.stderr).toBe("");
  expect(JSON.parse(sent.stdout).roundTripMs).toBeGreaterThan(0);

  expect(processesOf(cluster.dataDir).length).toBeGreaterThanOrEqual(20);
  cluster.child.kill("SIGTERM");
  expect(await cluster.exited).toMatchObject({ code: 0 });
  await eventually("no process is left", () => processesOf(cluster.dataDir).length === 0);
  expect(isRunning(child.pid!)).toBe(true);
  const exited = new Promise<number | null>((resolve) => child.once("exit", resolve));
  child.kill("SIGTERM");
  expect(await exited).toBe(0);
});
