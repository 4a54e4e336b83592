/** Network faults: address changes, firewalls, name servers, telemetry collectors and duplicate identities. */
import { setTimeout as sleep } from "node:timers/promises";
import { monotonicMs } from "../clock.js";
import type { ClusterNode } from "../cluster/cluster-node.js";
import type { Twin } from "../cluster/owner.js";
import { entryAt, type Fault, hostOf, labFault, processFault, witnessesOf } from "./fault.js";

const ECHO_TIMEOUT_MS = 4_000;

export const natShift = labFault({
  name: "nat-shift",
  summary: "changes the address of a running node",
  needs: ["namespaces"],
  expects: "the same id is listed at the new address",
  withinMs: 10_000,
  prepare: ({ injector, pick }) => {
    const [target] = pick(1) as [ClusterNode];
    const host = hostOf(target).name;
    const { name } = target;
    let shifted = "";
    return {
      targets: [target],
      inject: async () => {
        shifted = await injector.shiftAddress(host);
      },
      detect: (witness, _, deadlineMs) =>
        witness.untilTrue(async () => {
          const entry = await entryAt(witness, target);
          return entry?.addresses.some((socket) => socket.startsWith(`${shifted}:`)) ? monotonicMs() : undefined;
        }, deadlineMs),
      revert: () => injector.unshiftAddress(host),
      verifyHealed: async () => (target.name === name ? undefined : `the node changed its name to ${target.name}`),
    };
  },
});

export const inboundFirewall = labFault({
  name: "inbound-firewall",
  summary: "makes a node's host accept only answers to its own packets, and forget earlier flows",
  needs: ["namespaces", "firewall"],
  expects: "the node stays listed, because it keeps its links open itself; it answers all nodes that it has called",
  withinMs: 15_000,
  prepare: ({ cluster, injector, pick }) => {
    const [target] = pick(1) as [ClusterNode];
    const host = hostOf(target).name;
    let dropped = 0;
    return {
      targets: [target],
      witnesses: cluster.members(target.mesh).filter((node) => node !== target),
      inject: () => injector.blockInboundUdp(host, Number(target.seed.split(":").at(-1))),
      detect: (witness, _, deadlineMs) =>
        witness.untilTrue(async () => {
          await target.call("echo", { target: witness.id, timeoutMs: ECHO_TIMEOUT_MS });
          const { endedAtMs } = await witness.call("echo", { target: target.id, timeoutMs: ECHO_TIMEOUT_MS });
          const listed = await entryAt(witness, target);
          return listed?.suspected === false ? endedAtMs : undefined;
        }, deadlineMs),
      revert: async () => {
        dropped = await injector.unblockInboundUdp(host);
      },
      verifyHealed: async () => (dropped > 0 ? undefined : "the firewall dropped nothing: the fault had no effect"),
    };
  },
});

export const dnsGone = labFault({
  name: "dns-gone",
  summary: "stops the name server from answering while a new node starts",
  needs: ["namespaces"],
  expects: "all nodes list the new node, because no node needs a name server",
  withinMs: 10_000,
  prepare: ({ cluster, injector, pick }) => {
    const [model] = pick(1) as [ClusterNode];
    const witnesses = cluster.whoSee(model.mesh);
    let newcomer: ClusterNode | undefined;
    let resolved = true;
    return {
      targets: [model],
      witnesses,
      inject: async () => {
        await injector.setNameServer("gone");
        resolved = await model.call("resolve", { host: "mesh.lab", timeoutMs: 1_000 }).then(
          () => true,
          () => false,
        );
        const atMs = monotonicMs();
        newcomer = await cluster.add(model.mesh, model.type);
        return atMs;
      },
      detect: async (witness, sinceMs, deadlineMs) =>
        (await witness.until(({ kind, id }) => kind === "joined" && id === newcomer?.id, sinceMs, deadlineMs))?.atMs,
      revert: async () => {
        await injector.setNameServer("ok");
        if (newcomer !== undefined) await cluster.retire(newcomer);
      },
      verifyHealed: async () => {
        if (resolved) return "names were still resolved: the fault had no effect";
        const back = await model.call("resolve", { host: "mesh.lab", timeoutMs: 5_000 }).catch(() => undefined);
        return back === undefined ? "names are still not resolved after the fault" : undefined;
      },
    };
  },
});

export const collectorGone = collectorFault(
  "collector-gone",
  "makes the telemetry collector refuse connections",
  "gone",
);
export const collectorHanging = collectorFault(
  "collector-hanging",
  "makes the telemetry collector accept requests without answering them",
  "hanging",
);

function collectorFault(name: string, summary: string, state: "gone" | "hanging"): Fault {
  return processFault({
    name,
    summary,
    expects: "every node keeps its spans for the collector, and gets an answer from another node within 0.5 s",
    withinMs: 30_000,
    prepare: async ({ cluster }) => {
      const { nodes } = cluster;
      return {
        targets: [],
        witnesses: nodes,
        inject: () => cluster.setCollector(state),
        detect: (witness, _, deadlineMs) =>
          witness.untilTrue(async () => {
            const [peer] = cluster.members(witness.mesh).filter((node) => node !== witness);
            if ((await waitingSpans(witness)) === 0 || peer === undefined) return undefined;
            const echo = await witness.call("echo", { target: peer.id, timeoutMs: 500 });
            return echo.endedAtMs;
          }, deadlineMs),
        revert: () => cluster.setCollector("ok"),
        verifyHealed: () => spansArrive(nodes),
      };
    },
  });
}

/**
 * How long to wait for queued spans to reach the collector. This is longer than the longest pause between a node's
 * attempts to export them (telemetry/src/span-queue.ts).
 */
const ARRIVAL_MS = 22_000;
const QUIET_MS = 3_000;

async function waitingSpans(node: ClusterNode): Promise<number> {
  return (await node.call("stats", {})).sizes.telemetrySpansWaiting ?? 0;
}

/**
 * Waits until no node has spans queued for the collector. A queue also looks empty during an export attempt, which may
 * still fail. The queues must therefore be empty at two readings, `QUIET_MS` apart.
 */
async function spansArrive(nodes: readonly ClusterNode[]): Promise<string | undefined> {
  const deadlineMs = monotonicMs() + ARRIVAL_MS;
  const isDone = async () => (await Promise.all(nodes.map(waitingSpans))).every((count) => count === 0);
  for (;;) {
    const wasDone = await isDone();
    await sleep(QUIET_MS);
    if (wasDone && (await isDone())) return undefined;
    if (monotonicMs() > deadlineMs) return "spans still wait although the collector works again";
  }
}

export const identityTwice = processFault({
  name: "identity-twice",
  summary: "starts a second node with a copy of a node's identity",
  expects:
    "the id is listed at the first node's address with a newer generation; the second node has stopped (MESH_E_DUPLICATE_IDENTITY)",
  withinMs: 60_000,
  prepare: async ({ cluster, pick }) => {
    const [target] = pick(1) as [ClusterNode];
    const witnesses = witnessesOf(cluster, [target]);
    const { generation = 0, addresses = [] } = (await entryAt(witnesses[0] as ClusterNode, target)) ?? {};
    let second: Twin | undefined;
    let ending: string | undefined;
    return {
      targets: [target],
      witnesses,
      inject: async () => {
        const atMs = monotonicMs();
        second = await cluster.twin(target);
        return atMs;
      },
      detect: (witness, _, deadlineMs) =>
        witness.untilTrue(async () => {
          ending ??= await second?.failure();
          const entry = await entryAt(witness, target);
          if (ending === undefined || entry === undefined || entry.generation <= generation) return undefined;
          return entry.addresses.some((socket) => addresses.includes(socket)) ? monotonicMs() : undefined;
        }, deadlineMs),
      revert: async () => second?.end(),
      verifyHealed: async () =>
        ending === "MESH_E_DUPLICATE_IDENTITY"
          ? undefined
          : ending === undefined
            ? "the second node did not stop"
            : `the second node stopped with ${ending}`,
    };
  },
});
