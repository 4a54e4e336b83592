/** Tests published messages, byte streams and retried requests when another node crashes or freezes. */
import { afterEach, describe, expect, test } from "vitest";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";
import { failuresUnderLoad, reaches, startAll, subscribeAll } from "./message-nodes.js";

const hosts = new Hosts();
afterEach(() => hosts.stop());

describe("A topic", () => {
  test.each(["crash", "freeze"])("works on after the %s of a subscriber, for all others", async (fault) => {
    const nodes = await startAll(hosts, ["a", "b", "c", "d", "e"]);
    await subscribeAll(nodes);
    await reaches(nodes[0]!, nodes, "before");
    const victim = nodes.pop()!;
    if (fault === "crash") victim.host.kill();
    else victim.host.freeze();
    for (const node of nodes) await reaches(node, nodes, `from ${node.name}`);
    if (fault === "crash") return;
    victim.host.thaw();
    await reaches(nodes[0]!, [...nodes, victim], "after");
  });
});

describe("A byte stream", () => {
  test("carries a file to another process", async () => {
    const [from, to] = (await startAll(hosts, ["a", "b"])) as [HostedNode, HostedNode];
    await to.call("takeStreams");
    expect(await from.call("pour", { target: to.name, bytes: 50 * 2 ** 20 })).toBe(String(50 * 2 ** 20));
  });

  test.each(["crash", "freeze"])("breaks after the %s of the other node", async (fault) => {
    const [from, to] = (await startAll(hosts, ["a", "b", "c"])) as [HostedNode, HostedNode];
    await to.call("takeStreams");
    const outcome = from.call("pour", { target: to.name });
    await eventually("bytes arrive", async () => (await to.stats()).streams !== undefined);
    if (fault === "crash") to.host.kill();
    else to.host.freeze();
    expect(await outcome).toBe("MESH_E_PEER_LOST");
  });
});

describe("Of two workers under load, one", () => {
  async function startWorkers() {
    const [client, ...workers] = await startAll(hosts, ["client", "worker", "worker"]);
    for (const worker of workers) await worker.call("work");
    return { client: client!, victim: workers[0]! };
  }

  test.each(["crashes", "freezes"])("%s: no idempotent request fails", async (fault) => {
    const { client, victim } = await startWorkers();
    const strike = () => (fault === "crashes" ? victim.host.kill() : victim.host.freeze());
    expect(await failuresUnderLoad(client, victim, strike, "idempotent")).toEqual([]);
  });

  test("crashes: other requests fail only if they may have run", async () => {
    const { client, victim } = await startWorkers();
    const failures = await failuresUnderLoad(client, victim, () => victim.host.kill());
    expect(new Set(failures)).toEqual(new Set(["MESH_E_UNREACHABLE true"]));
  });
});
