/** Faults that cut a network link, delay it, make it lose packets or make it flap. They need a network lab. */
import { setTimeout as sleep } from "node:timers/promises";
import { monotonicMs } from "../clock.js";
import type { Cluster } from "../cluster/cluster.js";
import type { ClusterNode } from "../cluster/cluster-node.js";
import type { HostFaultInjector } from "../lab/host-fault-injector.js";
import type { LinkShape } from "../lab/shape.js";
import { goneFrom, hasId, hostOf, type LabStage, labFault } from "./fault.js";

const ECHO_TIMEOUT_MS = 4_000;
const LOSS_PROBES = 30;
const LATE_PROBES = 3;

export const partitionPair = labFault({
  name: "partition-pair",
  summary: "cuts two nodes off from each other; all others can reach both",
  needs: ["namespaces", "cuts"],
  expects: "the two nodes list each other but cannot reach each other; both answer all others",
  withinMs: 10_000,
  prepare: ({ cluster, injector, pick }) => {
    const targets = pick(2);
    const [a, b] = targets as [ClusterNode, ClusterNode];
    const between = (shape: LinkShape) => injector.shape([hostOf(a).name], [hostOf(b).name], shape);
    return {
      targets,
      witnesses: cluster.members(a.mesh),
      inject: () => between({ cut: true }),
      detect: (witness, _, deadlineMs) => {
        if (witness !== a && witness !== b) return answersFrom(witness, targets, deadlineMs);
        const other = witness === a ? b : a;
        return witness.untilTrue(() => refusalBy(witness, other), deadlineMs);
      },
      revert: () => between({}),
      verifyHealed: async () =>
        (await answersFrom(a, [b], monotonicMs() + 10_000))
          ? undefined
          : "the two nodes still do not answer each other",
    };
  },
});

/** Sends requests from `witness` until every target has answered. Resolves with the time of the last answer. */
async function answersFrom(
  witness: ClusterNode,
  targets: readonly ClusterNode[],
  deadlineMs: number,
): Promise<number | undefined> {
  const times = await Promise.all(
    targets.map((target) =>
      witness.untilTrue(
        async () => (await witness.call("echo", { target: target.id, timeoutMs: ECHO_TIMEOUT_MS })).endedAtMs,
        deadlineMs,
      ),
    ),
  );
  return times.includes(undefined) ? undefined : Math.max(...(times as number[]));
}

/**
 * Sends a request from `witness` to `other`. If the request times out or fails as unreachable, resolves with the time
 * of the failure. Either error also proves that `other` is still in the directory of `witness`, because a request to a
 * node that is not in the directory fails with a different code.
 */
async function refusalBy(witness: ClusterNode, other: ClusterNode): Promise<number | undefined> {
  try {
    await witness.call("echo", { target: other.id, timeoutMs: ECHO_TIMEOUT_MS });
    return undefined;
  } catch (error) {
    const { code } = error as { code?: unknown };
    return code === "MESH_E_TIMEOUT" || code === "MESH_E_UNREACHABLE" ? monotonicMs() : undefined;
  }
}

export const partitionSubset = labFault({
  name: "partition-subset",
  summary: "cuts three nodes of a mesh off from all others",
  needs: ["namespaces", "cuts"],
  expects: "the nodes on each side drop those on the other side from their directories",
  withinMs: 75_000,
  prepare: ({ cluster, injector, pick }) => {
    const inside = pick(3);
    const mesh = (inside[0] as ClusterNode).mesh;
    const outside = () => cluster.members(mesh).filter((node) => !inside.includes(node));
    const every = uplinksOf(cluster, injector, inside);
    let beganAtMs = 0;
    const goneInside = goneFrom(inside, () => beganAtMs);
    let goneOutside = goneInside;
    return {
      targets: inside,
      witnesses: [...outside(), ...inside],
      inject: async () => {
        beganAtMs = monotonicMs();
        // Refresh the list of nodes on the other side of the partition. In a soak test, some of them may have left
        // since the fault was prepared.
        goneOutside = goneFrom(outside(), () => beganAtMs);
        await every({ cut: true });
      },
      detect: (witness, sinceMs, deadlineMs) =>
        (hasId(inside, witness.id) ? goneOutside : goneInside)(witness, sinceMs, deadlineMs),
      revert: () => every({}),
      excuses: (observer, id) => hasId(inside, observer.id) !== hasId(inside, id),
    };
  },
});

/**
 * Returns a function that applies network conditions, such as delay or packet loss, to all traffic between these nodes
 * and all other hosts.
 */
function uplinksOf(cluster: Cluster, injector: HostFaultInjector, nodes: readonly ClusterNode[]) {
  const [hosts, others] = [nodes.map((node) => hostOf(node).name), cluster.hostsBut(nodes)];
  return (shape: LinkShape) => injector.shape(hosts, others, shape);
}

export const slowLink = labFault({
  name: "slow-link",
  summary: "delays all links of a node by 150 ± 30 ms in each direction",
  needs: ["namespaces", "delay"],
  expects: "requests to the node take 250 ms or more; it stays listed",
  withinMs: 10_000,
  prepare: (stage) =>
    uplinkFault(stage, { delayMs: 150, jitterMs: 30 }, (witness, target, deadlineMs) =>
      slowAnswerFrom(witness, target, 250, deadlineMs),
    ),
});

export const lossyLink = labFault({
  name: "lossy-link",
  summary: "drops a fifth of the packets on all links of a node, in each direction",
  needs: ["namespaces", "cuts"],
  expects: `at least ${LOSS_PROBES} requests to the node all succeed, at least ${LATE_PROBES} of them late because of retransmissions (20 ms or more); it stays listed`,
  withinMs: 20_000,
  prepare: (stage) => {
    const { injector } = stage;
    const run = uplinkFault(stage, { lossPercent: 20 }, lateAnswersFrom);
    let lostBefore = 0;
    let lost = 0;
    return {
      ...run,
      inject: async () => {
        lostBefore = await injector.lostPackets();
        return run.inject();
      },
      revert: async () => {
        await run.revert();
        lost = (await injector.lostPackets()) - lostBefore;
      },
      // Check that the lab really dropped packets, because a busy machine also causes late answers.
      verifyHealed: async () => (lost > 0 ? undefined : "no packet was lost: the fault had no effect"),
    };
  },
});

/** Resolves when a request to the target has taken at least `leastMs`. */
export function slowAnswerFrom(witness: ClusterNode, target: ClusterNode, leastMs: number, deadlineMs: number) {
  return witness.untilTrue(async () => {
    const { roundTripMs, endedAtMs } = await witness.call("echo", { target: target.id, timeoutMs: ECHO_TIMEOUT_MS });
    return roundTripMs >= leastMs ? endedAtMs : undefined;
  }, deadlineMs);
}

/**
 * Detects packet loss, which makes some answers late. Sends requests to the target until at least `LATE_PROBES` answers
 * have taken 20 ms or more. The number of requests is not fixed, because packets are lost at random. The deadline
 * leaves time for hundreds of requests.
 */
async function lateAnswersFrom(
  witness: ClusterNode,
  target: ClusterNode,
  deadlineMs: number,
): Promise<number | undefined> {
  let late = 0;
  for (let answered = 1; ; answered++) {
    const leftMs = deadlineMs - monotonicMs();
    if (leftMs <= 0) return undefined;
    const echo = await witness.call("echo", { target: target.id, timeoutMs: leftMs }, leftMs);
    if (echo.roundTripMs >= 20) late += 1;
    if (answered >= LOSS_PROBES && late >= LATE_PROBES) return echo.endedAtMs;
  }
}

function uplinkFault(
  { cluster, injector, pick }: LabStage,
  shape: LinkShape,
  detect: (witness: ClusterNode, target: ClusterNode, deadlineMs: number) => Promise<number | undefined>,
) {
  const [target] = pick(1) as [ClusterNode];
  const every = uplinksOf(cluster, injector, [target]);
  return {
    targets: [target],
    witnesses: cluster.members(target.mesh).filter((node) => node !== target),
    inject: () => every(shape),
    detect: (witness: ClusterNode, _: number, deadlineMs: number) => detect(witness, target, deadlineMs),
    revert: () => every({}),
  };
}

const FLAPS = 3;
const OFF_MS = 7_000;
const ON_MS = 5_000;

export const flappingLink = labFault({
  name: "flapping-link",
  summary: `cuts all links of a node for ${OFF_MS / 1_000} s and restores them for ${ON_MS / 1_000} s, three times`,
  needs: ["namespaces", "cuts"],
  expects: "the node disappears from the directories while its links are cut, and is listed again afterwards",
  withinMs: 5_000,
  prepare: ({ cluster, injector, pick }) => {
    const [target] = pick(1) as [ClusterNode];
    const every = uplinksOf(cluster, injector, [target]);
    const stop = new AbortController();
    const pause = (ms: number) => sleep(ms, undefined, { signal: stop.signal }).catch(() => {});
    let flapping = Promise.resolve();
    let beganAtMs = 0;
    const flap = async () => {
      for (let round = 0; round < FLAPS && !stop.signal.aborted; round++) {
        if (round > 0) await every({ cut: true });
        await pause(OFF_MS);
        await every({});
        if (round < FLAPS - 1) await pause(ON_MS);
      }
    };
    return {
      targets: [target],
      inject: async () => {
        beganAtMs = monotonicMs();
        await every({ cut: true });
        flapping = flap();
      },
      detect: goneFrom([target], () => beganAtMs),
      revert: async (signal) => {
        const hurry = () => stop.abort();
        signal.addEventListener("abort", hurry, { once: true });
        if (signal.aborted) hurry();
        await flapping;
        signal.removeEventListener("abort", hurry);
        await every({});
      },
      excuses: (observer, dead) => dead === target.id || observer.id === target.id,
    };
  },
});
