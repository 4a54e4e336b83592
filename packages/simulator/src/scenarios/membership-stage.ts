/** Sets up the simulated mesh on which the cases of the membership scenario (membership.ts) run. */
import { SETTLE_MS } from "../core/times.js";
import { MembershipWatch } from "../measure/membership-watch.js";
import { Cluster } from "../node/cluster.js";
import type { SimMembershipOptions } from "../node/cluster-options.js";
import type { TrafficKind } from "../node/packets.js";

const JOIN_SPACING_MS = 50;
/**
 * The time between two node starts if the simulation shortens the mesh's boot (option `longUp`). This time is so short
 * that several nodes are joining at once.
 */
const LONG_UP_SPACING_MS = 20;
/** The pause between two test cases of the membership scenario. */
const REST_MS = 30_000;
/** The number of seeds with which each observer starts. */
const OBSERVERS_SEEDS = 3;
const HOUR_MS = 3_600_000;

export interface StageOptions {
  readonly seed: number;
  readonly nodes: number;
  /**
   * The number of observers that run in addition to the members. They stand for consoles, or for nodes of other meshes.
   * The observers' directories must be correct, too.
   */
  readonly observers?: number;
  /**
   * If true, the simulation shortens the boot by copying the members' records directly into each node's directory (see
   * `DirectoryCopier`). Simulating the real boot of a large mesh would take longer than running all the scenario's
   * cases.
   */
  readonly longUp?: boolean;
  /** How long the cases `ordinary-network` and `bad-network` last; an hour by default. */
  readonly networkMs?: number;
  /**
   * Plants a bug in the membership protocol. Only tests can use this option, because `npm run sim` runs scenarios on
   * worker threads, which cannot receive functions.
   */
  readonly spoil?: SimMembershipOptions["spoil"];
}

/** A simulated mesh that has finished booting, with helper methods for the cases in membership-cases.ts. */
export class Stage {
  readonly cluster: Cluster;
  readonly nodes: number;
  readonly longUp: boolean;
  readonly networkMs: number;
  /**
   * Records the deaths and their detection during the current case. The method `rest` replaces this object before the
   * next case.
   */
  watch: MembershipWatch;

  constructor({ seed, nodes, observers = 0, longUp, networkMs, spoil }: StageOptions) {
    this.nodes = nodes;
    this.longUp = longUp === true;
    this.networkMs = networkMs ?? HOUR_MS;
    this.cluster = new Cluster({
      seed,
      membership: { mesh: "sim", ...(spoil === undefined ? {} : { spoil }) },
      ...(observers > 0 ? { observes: (index: number) => index >= nodes && index < nodes + observers } : {}),
    });
    this.watch = new MembershipWatch(this.cluster);
    if (this.longUp) this.cluster.bootLongUp(nodes, LONG_UP_SPACING_MS);
    else this.cluster.bootSequentially(nodes, JOIN_SPACING_MS);
    const first = this.cluster.addHosts(observers);
    for (let index = first; index < first + observers; index++)
      this.cluster.boot(index, this.pickMembers(OBSERVERS_SEEDS));
    this.cluster.world.runFor(SETTLE_MS);
  }

  /** Lets the mesh recover between two cases. */
  rest(): void {
    this.cluster.world.runFor(REST_MS);
    this.watch = new MembershipWatch(this.cluster);
  }

  runFor(durationMs: number): void {
    this.cluster.world.runFor(durationMs);
  }

  indexes(): number[] {
    return this.cluster.members().map(({ index }) => index);
  }

  pickMembers(count: number): number[] {
    return this.cluster.world.random.sample(this.indexes(), count);
  }

  /**
   * Runs the mesh for `durationMs`, and measures its application traffic in bytes per node and second.
   * `bytesPerNodeSecond` counts both sent and received bytes. `bytesByKind` counts only sent bytes, for each kind of
   * message.
   */
  traffic(durationMs: number): { bytesPerNodeSecond: number; bytesByKind: Record<string, number> } {
    const { cluster } = this;
    const total = () =>
      cluster.network.traffic.reduce((sum, { sentBytes, receivedBytes }) => sum + sentBytes + receivedBytes, 0);
    const before = total();
    const kindsBefore = new Map<TrafficKind, number>(cluster.sentBytesByKind);
    this.runFor(durationMs);
    const nodeSeconds = (cluster.running().length * durationMs) / 1_000;
    const bytesByKind: Record<string, number> = {};
    for (const [kind, bytes] of cluster.sentBytesByKind) {
      bytesByKind[kind] = (bytes - (kindsBefore.get(kind) ?? 0)) / nodeSeconds;
    }
    return { bytesPerNodeSecond: (total() - before) / nodeSeconds, bytesByKind };
  }
}
