/** Helpers that the messaging tests use to start and drive their nodes. */
import { listEachOther } from "../kit/listing.mjs";
import { GONE, type HostedNode, type Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";

export const TOPIC = "news";

export async function startAll(hosts: Hosts, types: readonly string[]): Promise<HostedNode[]> {
  const first = await hosts.node({ mesh: "mesh1", type: types[0]! });
  const others = types.slice(1).map((type) => hosts.node({ mesh: "mesh1", type, seeds: [first.seed] }));
  const nodes = [first, ...(await Promise.all(others))];
  await listEachOther(nodes);
  return nodes;
}

/** Subscribes the nodes, and waits until each of them knows all the subscribers. */
export async function subscribeAll(nodes: readonly HostedNode[]): Promise<void> {
  for (const node of nodes) await node.call("subscribe", { topic: TOPIC });
  await eventually("all know all subscribers", async () => {
    const known = await Promise.all(nodes.map((node) => node.call("subscribers", { topic: TOPIC })));
    return known.every((ids) => ids.length === nodes.length);
  });
}

/** Publishes numbered messages from the node `from`, until each of `nodes` has received at least one of them. */
export async function reaches(from: HostedNode, nodes: readonly HostedNode[], body: string): Promise<void> {
  let count = 0;
  await eventually(`${body} reaches all`, async () => {
    await from.call("publishTo", { topic: TOPIC, body: `${body} ${count++}` });
    const got: string[][] = await Promise.all(nodes.map((node) => node.call("messages", { topic: TOPIC })));
    return got.every((texts) => texts.some((text) => text.startsWith(body)));
  });
}

/**
 * Makes the node `client` send requests that either of two workers may answer. Calls `fault` once the worker `victim`
 * has answered. The requests continue until `client` has dropped `victim` from its directory, and the other worker has
 * then answered more than ten requests. Resolves with the error codes of all failed requests.
 */
export async function failuresUnderLoad(client: HostedNode, victim: HostedNode, fault: () => unknown, retry?: string) {
  const loaded = client.call("load", { retry });
  const answers = (): Promise<Record<string, number>> => client.call("answers");
  await eventually("the victim answers", async () => (await answers())[victim.name]! > 0);
  await fault();
  await client.until("the victim is gone", ({ id, kind }) => id === victim.id && GONE.includes(kind));
  const sum = async () => Object.values(await answers()).reduce((total, count) => total + count);
  const before = await sum();
  await eventually("the other worker answers", async () => (await sum()) > before + 10);
  await client.call("endLoad");
  return (await loaded).failures as string[];
}
