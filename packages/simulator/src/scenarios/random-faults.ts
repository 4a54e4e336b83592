/**
 * Defines the random faults for the swarm scenario (swarm.ts) and for the simulated soak test. Each fault ends by
 * itself, or when `healAll` is called.
 */
import type { Random } from "@meshwork/protocol/testing";
import { Processor } from "../core/processor.js";
import type { Cluster } from "../node/cluster.js";

export const FAULT_KINDS = [
  "kill",
  "restart",
  "stop",
  "freeze",
  "slow",
  "skew",
  "loss",
  "jitter",
  "cut",
  "one-way",
  "clog",
  "flap",
  "duplicate",
  "broadcast",
  "partition",
  "one-way-partition",
  "restore",
] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

export interface FaultOptions {
  readonly cluster: Cluster;
  readonly random: Random;
  /** `one` is the host that the fault hits. If the fault hits a network path, `other` is the host at its other end. */
  readonly one: number;
  readonly other: number;
  /** Whether enough other members are running that the host `one` may be taken down. */
  readonly isSpare: boolean;
  readonly durationMs: number;
  readonly clogMs: number;
}

export function injectFault(kind: FaultKind, options: FaultOptions): void {
  const { cluster, random, one, other, isSpare, durationMs, clogMs } = options;
  const { world, network } = cluster;
  const { paths } = network;
  switch (kind) {
    case "kill":
      if (isSpare) cluster.kill(one);
      break;
    case "restart":
      cluster.restart(one, cluster.contactsFor(one, random));
      break;
    case "restore":
      cluster.restart(one, cluster.contactsFor(one, random), 1 + random.int(3));
      break;
    case "stop":
      if (isSpare) cluster.stop(one);
      break;
    case "freeze":
      network.freeze(one);
      world.after(random.pick([durationMs / 10, durationMs, 40_000]), () => network.thaw(one));
      break;
    case "slow": {
      const host = world.hosts[one]!;
      const workMs = random.between(0, 20);
      host.processor = new Processor(world, { timer: workMs, input: workMs, connection: workMs, datagram: workMs });
      world.after(durationMs, () => {
        host.processor = undefined;
        // The host has been slow until now, so other nodes may still have good reason to declare it dead. Reset
        // `runningSinceMs`, so that the simulation's checks do not count such a declaration as a mistake.
        host.runningSinceMs = world.nowMs;
      });
      break;
    }
    case "skew":
      world.hosts[one]!.clockOffsetMs += random.between(0, 1_000);
      break;
    case "loss":
      paths.loss = random.between(0, 0.2);
      break;
    case "jitter":
      paths.jitterMs = random.between(0, 200);
      break;
    case "duplicate":
      paths.duplication = random.between(0, 0.2);
      break;
    case "cut":
    case "one-way":
      if (one === other) break;
      paths.cut(one, other);
      if (kind === "cut") paths.cut(other, one);
      world.after(durationMs, () => {
        paths.mend(one, other);
        paths.mend(other, one);
      });
      break;
    case "clog":
      if (one !== other) paths.clog(one, other, clogMs);
      break;
    case "flap":
      if (one !== other)
        paths.flap(one, other, random.between(100, 5_000), random.between(100, 5_000), world.nowMs + durationMs);
      break;
    case "broadcast":
      cluster.broadcast(one, `at ${world.nowMs}`);
      cluster.untrack();
      break;
    case "partition":
    case "one-way-partition": {
      const border = random.int(cluster.size);
      paths.partition(
        (host) => (host < border ? 0 : 1),
        (from) => kind === "partition" || from === 0,
      );
      world.after(durationMs, () => paths.endPartition());
      break;
    }
  }
}
