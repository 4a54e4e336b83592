/**
 * Faults of a node's disk, clock, memory and CPU. These faults create mounts, files and control groups. They need a lab
 * (a test network of simulated hosts), because a lab records such resources and can remove them after a crash.
 */
import { monotonicMs } from "../clock.js";
import type { ClusterNode } from "../cluster/cluster-node.js";
import { goneFrom, hostOf, labFault, witnessesOf } from "./fault.js";
import { slowAnswerFrom } from "./links.js";

const CRASH_KNOWN_MS = 5_000;

export const diskFull = labFault({
  name: "disk-full",
  summary: "fills the disk of a running node, then kills the node and starts it again",
  needs: ["namespaces", "filesystem"],
  endsProcess: true,
  expects:
    "the node stays listed while it runs; once killed it disappears; it starts on the full disk and returns under its name",
  withinMs: CRASH_KNOWN_MS,
  prepare: async ({ cluster, injector, pick }) => {
    const [target] = pick(1) as [ClusterNode];
    const host = hostOf(target).name;
    await cluster.settle(target, "small-disk");
    const name = target.name;
    const witnesses = witnessesOf(cluster, [target]);
    const gone = goneFrom([target]);
    let refusal: unknown;
    return {
      targets: [target],
      witnesses,
      inject: async () => {
        await injector.fillDisk(host);
        const fullAtMs = monotonicMs();
        const lost = await Promise.all(witnesses.map((witness) => gone(witness, fullAtMs, fullAtMs + CRASH_KNOWN_MS)));
        // The other nodes must keep listing the target while its disk is full. This check fails only if most of them
        // have dropped it, because in a soak test another fault may have cut a few nodes off from the target.
        if (lost.filter((lostAtMs) => lostAtMs !== undefined).length > witnesses.length / 2)
          throw new Error("most witnesses dropped the node while it should have kept running on the full disk");
        return target.crash();
      },
      detect: gone,
      revert: async () => {
        if (!target.isRunning)
          await cluster
            .restart(target)
            .catch((error: Error & { code?: unknown }) => (refusal = error.code ?? error.message));
        await injector.emptyDisk(host);
        if (!target.isRunning) await cluster.restart(target);
        await cluster.release(target);
      },
      verifyHealed: async () => {
        if (refusal !== undefined) return `the start on the full disk ended with ${refusal}`;
        return target.name === name ? undefined : `the node came back as ${target.name}, not ${name}`;
      },
      excuses: (_, id) => id === target.id,
    };
  },
});

const SKEW_MS = 3_600_000;

export const clockSkew = labFault({
  name: "clock-skew",
  summary: "sets a node's wall clock an hour ahead and makes it run 5 % fast; its monotonic clock stays correct",
  needs: ["namespaces", "clock"],
  endsProcess: true,
  expects: "the time that the node gives is an hour ahead; it stays listed",
  withinMs: 10_000,
  prepare: async ({ cluster, injector, pick }) => {
    const [target] = pick(1) as [ClusterNode];
    const host = hostOf(target).name;
    await cluster.settle(target, "own-clock");
    const aheadMs = async (witness: ClusterNode) => await witness.call("clockOf", { target: target.id });
    const witnesses = cluster.members(target.mesh).filter((node) => node !== target);
    return {
      targets: [target],
      witnesses,
      inject: () => injector.setClock(host, SKEW_MS, 1.05),
      detect: (witness, _, deadlineMs) =>
        witness.untilTrue(async () => {
          const seen = await aheadMs(witness);
          return seen.aheadMs > SKEW_MS * 0.9 ? seen.endedAtMs : undefined;
        }, deadlineMs),
      revert: async () => {
        await injector.setClock(host, 0, 1);
        await cluster.release(target);
      },
      verifyHealed: async () => {
        // `witnesses` are the nodes that watch this fault's target. Ask a witness that is still running, because
        // another fault may have killed some witnesses.
        const seen = await aheadMs(witnesses.find(({ isRunning }) => isRunning) as ClusterNode);
        return Math.abs(seen.aheadMs) < 2_000 ? undefined : `the node's clock is still ${seen.aheadMs} ms off`;
      },
    };
  },
});

const SPARE_BYTES = 16 << 20;
const HOARD_BYTES = 256 << 20;

export const memoryPressure = labFault({
  name: "memory-pressure",
  summary: "makes a node with 16 MiB to spare allocate memory until the kernel kills it",
  needs: ["namespaces", "memory"],
  endsProcess: true,
  expects: "all nodes drop it from their directories",
  withinMs: CRASH_KNOWN_MS,
  prepare: async ({ cluster, injector, pick }) => {
    const [target] = pick(1) as [ClusterNode];
    const host = hostOf(target).name;
    let beganAtMs = 0;
    return {
      targets: [target],
      inject: async () => {
        beganAtMs = monotonicMs();
        const { process } = await target.call("stats", {});
        const ended = target.ended();
        await injector.limitMemory(host, process.rssBytes + SPARE_BYTES);
        // Make the node allocate more than its whole memory limit, because cgroups v1 counts only memory that is
        // allocated after the limit is set.
        target.call("hoard", { bytes: process.rssBytes + HOARD_BYTES }, 30_000).catch(() => {});
        const signal = await ended;
        if (signal !== "SIGKILL") throw new Error(`the node ended with ${signal} instead of SIGKILL`);
      },
      // Measure the detection time from the start of the fault, not from the node's death. A node that is short of
      // memory may hang, so its peers may declare it dead before the kernel kills it.
      detect: goneFrom([target], () => beganAtMs),
      revert: async () => {
        if (target.isRunning) await target.crash();
        await injector.unlimit(host);
        await cluster.refill(target);
      },
      excuses: (_, id) => id === target.id,
    };
  },
});

const CPU_SHARE = 0.1;
const STARVED_ECHO_MS = 40;
/**
 * The minimum fraction of the time during which the kernel must have throttled the node. The fault starts a busy thread
 * in the node, which normally brings the fraction close to 1. On a machine too busy to give the node its CPU quota, the
 * fraction is about 0.5.
 */
const LEAST_THROTTLED = 0.2;

export const cpuStarvation = labFault({
  name: "cpu-starvation",
  summary: "limits a node to a tenth of a core, which it shares with a busy thread",
  needs: ["namespaces", "cpu"],
  expects: `requests to the node take ${STARVED_ECHO_MS} ms or more; it stays listed`,
  withinMs: 20_000,
  prepare: ({ cluster, injector, pick }) => {
    const [target] = pick(1) as [ClusterNode];
    const host = hostOf(target).name;
    let throttled = 0;
    return {
      targets: [target],
      witnesses: cluster.members(target.mesh).filter((node) => node !== target),
      inject: async () => {
        await target.call("burn", { on: true });
        await injector.limitCpu(host, CPU_SHARE);
      },
      detect: (witness, _, deadlineMs) => slowAnswerFrom(witness, target, STARVED_ECHO_MS, deadlineMs),
      revert: async () => {
        throttled = await injector.unlimit(host);
        await target.call("burn", { on: false });
      },
      // Check that the kernel really throttled the node, because a busy machine also causes slow answers.
      verifyHealed: async () =>
        throttled >= LEAST_THROTTLED
          ? undefined
          : `the CPU quota throttled the node for only ${Math.round(throttled * 100)} % of the time: the fault had no effect`,
    };
  },
});
