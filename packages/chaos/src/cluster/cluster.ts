/**
 * Represents a cluster in a chaos run. It covers all processes that run exactly one node. `open` attaches to a running
 * cluster, and gets the list of processes from the launcher. `up` starts the processes of a temporary cluster itself.
 * The run neither queries nor harms the console, or nodes that were started outside the cluster.
 *
 * Other people may change the cluster during a run. The run then fails and reports what they changed (`disturbances`).
 *
 * Each chaos run owns one `Cluster`. `close` detaches from all nodes, and `down` ends a temporary cluster. The object
 * has one entry for each process that is running or has ended since the last fault began.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { forEachLimited, MeshError } from "@meshwork/base";
import { compareListing, mustList } from "@meshwork/protocol";
import { monotonicMs } from "../clock.js";
import type { LabHost } from "../lab/host.js";
import type { HostFaultInjector } from "../lab/host-fault-injector.js";
import type { Lab } from "../lab/lab.js";
import type { Loopback } from "../lab/loopback.js";
import { ChaosResources } from "./chaos-resources.js";
import { ClusterNode } from "./cluster-node.js";
import type { CollectorState } from "./collector.js";
import { emptyNotes, readNotes } from "./notes.js";
import { OwnProcesses } from "./own-processes.js";
import { type ChaosEnvironment, type Conditions, isNode, type Processes, type Twin } from "./owner.js";
import { socketRoot } from "./places.js";

/** The two meshes of nine nodes that `mesh up` starts. */
export const DEFAULT_SHAPE = {
  meshes: ["mesh1", "mesh2"],
  types: { gateway: 2, broker: 3, compute: 2, registry: 2 },
} as const;

/**
 * How many nodes boot in parallel. On two cores, booting four nodes at a time takes about as long in total as booting
 * them one by one. Four is few enough that no single boot takes long.
 */
const BOOTS_AT_ONCE = 4;
const WHOLE_WITHIN_MS = 180_000;
const MAX_CHANGING = 1_000;
const SETTLE_POLL_MS = 150;
const ASK_TIMEOUT_MS = 5_000;

export interface ClusterOptions {
  /** The lab in which the nodes run. Without a lab, they run on loopback, where only process faults are possible. */
  readonly lab: Lab | undefined;
  /**
   * Used if the nodes run on loopback instead of in a network lab. This object records the chaos run's processes in a
   * file, so that other programs can find and end them.
   */
  readonly loopback?: Loopback | undefined;
  /** Whether nodes export telemetry to a collector in this process. This option applies only without a lab. */
  readonly collector?: boolean;
  readonly meshes?: readonly string[];
  readonly types?: Readonly<Record<string, number>>;
}

export class Cluster {
  /**
   * The network lab in which the nodes run. It is set only if this object has started the nodes itself, and not if it
   * has attached to a running cluster.
   */
  lab: Lab | undefined;
  meshes: readonly string[] = [];
  #own: OwnProcesses | undefined;
  readonly #processes: Processes;
  readonly #environment: ChaosEnvironment;
  readonly #directory: string;
  #freshDirectories = 0;
  /**
   * The lab host of each process, including the console. The key is the process's slot, which identifies it within the
   * cluster.
   */
  #hosts: Readonly<Record<string, LabHost>> = {};
  /**
   * The names of all hosts, including hosts on which no node runs at the moment. The set's size is bounded by the
   * number of hosts in the lab.
   */
  readonly #everyHost = new Set<string>();
  #looking: Promise<void> = Promise.resolve();
  #known: ClusterNode[] = [];
  #gone: ClusterNode[] = [];
  readonly #disturbed = new Set<string>();
  /**
   * The ids of nodes that a soak test starts, stops or replaces independently of the current fault. If the set exceeds
   * `MAX_CHANGING`, the oldest id is dropped; that node has long left the mesh.
   */
  readonly #changing = new Set<string>();
  /** The processes that this run is ending. Each stays here until the launcher no longer lists it. */
  #endingPids: readonly number[] = [];

  /** Starts a temporary cluster. Resolves when all nodes know each other. */
  static async up({ lab, loopback, collector, meshes, types }: ClusterOptions): Promise<Cluster> {
    const ground = lab ?? loopback;
    const directory = mkdtempSync(join(socketRoot(ground?.directory), "meshwork-chaos-"));
    const pidOf = (slot: string) => own.pidOf(slot);
    const resources = await ChaosResources.open({ lab: lab ?? false, hasCollector: !collector, directory, pidOf });
    const own = new OwnProcesses(directory, ground?.ledger, resources);
    const cluster = new Cluster(own, own, directory);
    cluster.#own = own;
    cluster.lab = lab;
    cluster.meshes = meshes ?? DEFAULT_SHAPE.meshes;
    const start = async ({ slot }: { readonly slot: string }) => {
      await own.restart(slot);
      // Connect at once to the chaos agent in the node's process, so that the first changes of the node's directory are
      // recorded too.
      await cluster.look();
    };
    try {
      const places = Object.entries(types ?? DEFAULT_SHAPE.types).flatMap(([type, count]) =>
        Array.from({ length: count }, () =>
          cluster.meshes.map((mesh) => ({ mesh, slot: own.place(mesh, type) })),
        ).flat(),
      );
      // First start one node of each mesh that is not a gateway, because a gateway needs a running contact in every
      // other mesh. `places` lists the gateways first, so take each mesh's last entry.
      const firsts = cluster.meshes.flatMap((mesh) => places.findLast((place) => place.mesh === mesh) ?? []);
      for (const place of firsts) await start(place);
      const rest = places.filter((place) => !firsts.includes(place));
      await forEachLimited(BOOTS_AT_ONCE, rest, start);
      const problem = await cluster.whole(WHOLE_WITHIN_MS);
      if (problem !== undefined) throw new MeshError("MESH_E_NOT_CONVERGED", problem);
      return cluster;
    } catch (error) {
      await cluster.down();
      throw error;
    }
  }

  /**
   * Attaches to a running cluster. `directory` contains the sockets through which a chaos run observes and controls
   * each node (places.ts).
   */
  static async open(processes: Processes, environment: ChaosEnvironment, directory: string): Promise<Cluster> {
    const cluster = new Cluster(processes, environment, directory);
    await cluster.look();
    cluster.forget();
    return cluster;
  }

  private constructor(processes: Processes, environment: ChaosEnvironment, directory: string) {
    this.#processes = processes;
    this.#environment = environment;
    this.#directory = directory;
  }

  /** The running nodes, except nodes that are joining or leaving for a reason other than the injected fault. */
  get nodes(): readonly ClusterNode[] {
    return this.#known.filter((node) => node.isRunning && !this.#changing.has(node.id));
  }

  /** The nodes that run, and those that ran at any time since the last `forget`. */
  get everybody(): readonly ClusterNode[] {
    return [...this.#known, ...this.#gone];
  }

  /**
   * Marks a node as joining or leaving for a reason other than the injected fault. The checks that follow the fault
   * ignore the node until `settled` is called.
   */
  change(id: string): void {
    this.#changing.add(id);
    const [oldest] = this.#changing.size > MAX_CHANGING ? this.#changing : [];
    if (oldest !== undefined) this.#changing.delete(oldest);
  }

  /**
   * Marks the node as no longer joining or leaving (see `change`). The checks that follow a fault then include the node
   * again.
   */
  settled(id: string): void {
    this.#changing.delete(id);
  }

  /**
   * Whether the node is joining or leaving for a reason other than the injected fault. The checks that follow the fault
   * ignore such nodes.
   */
  isChanging(id: string): boolean {
    return this.#changing.has(id);
  }

  /** The ids of the nodes that can receive test messages. */
  get noteTargets(): readonly string[] {
    return this.#known.map(({ id }) => id);
  }

  members(mesh: string): readonly ClusterNode[] {
    return this.nodes.filter((node) => node.mesh === mesh);
  }

  /**
   * Returns the running members and observers of `mesh`. These are the nodes whose directories list that mesh's
   * members.
   */
  whoSee(mesh: string): readonly ClusterNode[] {
    return this.nodes.filter((node) => mustList(node, { mesh }));
  }

  /** Starts a dead node again with its identity. Resolves when it is ready. */
  async restart(node: ClusterNode): Promise<void> {
    await node.start();
  }

  /** Other members of the node's mesh, through which it can join. */
  seedsFor(node: ClusterNode): string[] {
    const others = this.members(node.mesh).filter((member) => member !== node);
    return others.slice(0, 2).map(({ seed }) => seed);
  }

  /**
   * Replaces `node` with a node of the same mesh and type. If this object has started the cluster itself, it stops
   * `node` if necessary, and starts a new node. In a cluster that the user started, the same node is restarted instead,
   * so that the user keeps their nodes.
   */
  async refill(node: ClusterNode): Promise<void> {
    if (this.#own === undefined) return this.restart(node);
    await this.retire(node);
    await this.add(node.mesh, node.type);
  }

  /**
   * Starts a new node with an identity of its own. The caller can choose the host only in a temporary cluster, which is
   * a cluster that this process has started itself.
   */
  async add(mesh: string, type: string, host?: LabHost): Promise<ClusterNode> {
    const slot = await this.#environment.spawn(mesh, type, host);
    await this.look();
    const node = this.#known.find((known) => known.slot === slot);
    if (node === undefined) throw new MeshError("MESH_E_AGENT", `the new ${type} of ${mesh} is not listed`);
    return node;
  }

  /**
   * Creates an extra node that does not count as part of the cluster. The caller starts the node. Throws if this object
   * has only attached to a running cluster.
   */
  place(mesh: string, type: string): ClusterNode {
    if (this.#own === undefined) throw new MeshError("MESH_E_AGENT", "only a temporary cluster has places");
    return this.#own.beside(mesh, type);
  }

  /**
   * Returns the path of a directory that does not exist yet and is deleted with the cluster. Programs written for
   * version 0.1 call this method.
   */
  freshDirectory(): string {
    return join(this.#directory, `fresh-${++this.#freshDirectories}`);
  }

  async retire(node: ClusterNode): Promise<void> {
    this.#leave(node);
    await this.#environment.dismiss(node.slot);
  }

  /**
   * Stops the node, removes it from the cluster, and deletes its events. Only a soak test may call this. Its cluster
   * has no other users, whose events could be lost.
   */
  async destroy(node: ClusterNode): Promise<void> {
    this.#leave(node);
    await this.#environment.destroy(node.slot);
  }

  #leave(node: ClusterNode): void {
    node.leave();
    this.#endingPids = [...this.#endingPids, node.pid];
    this.#known = this.#known.filter((other) => other !== node);
    this.#gone.push(node);
  }

  /** Restarts the node with a small disk or a fake clock (see `ChaosEnvironment.settle`). */
  settle(node: ClusterNode, conditions: Conditions): Promise<void> {
    return node.startWith(() => this.#environment.settle(node.slot, conditions));
  }

  release(node: ClusterNode): Promise<void> {
    return this.#environment.release(node.slot);
  }

  twin(node: ClusterNode): Promise<Twin> {
    return this.#environment.twin(node.slot);
  }

  /** Makes the nodes' telemetry collector work normally, refuse connections or hang. */
  setCollector(state: CollectorState): Promise<void> {
    return this.#environment.setCollector(state);
  }

  /** Injects faults into the lab's hosts. Undefined without a lab. */
  get injector(): HostFaultInjector | undefined {
    return this.#environment.lab?.injector;
  }

  /**
   * Returns the names of all hosts except the hosts of `nodes`. The console's host and free hosts are included, so that
   * a node can be cut off from everything.
   */
  hostsBut(nodes: readonly ClusterNode[]): readonly string[] {
    const theirs = new Set(nodes.map(({ host }) => host?.name));
    return [...this.#everyHost].filter((name) => !theirs.has(name));
  }

  /**
   * Returns the ids of all test messages that nodes have acknowledged. Each node records these ids in its own file. The
   * files of stopped nodes are read too.
   */
  receivedNotes(): string[] {
    return readNotes(this.#directory);
  }

  /**
   * Returns the changes to the cluster that the chaos run did not cause, such as a node that a user has frozen.
   * `forget` clears this list.
   */
  disturbances(): readonly string[] {
    return [...this.#disturbed];
  }

  /**
   * Discards what was recorded about earlier faults, so that the next fault starts afresh. That includes the list of
   * ended nodes, the changes to the cluster that the chaos run did not cause, the ids of received test messages, and
   * what each node has reported.
   */
  forget(): void {
    this.#gone = [];
    this.#disturbed.clear();
    emptyNotes(this.#directory);
    for (const node of this.#known) node.forget();
  }

  close(): void {
    for (const node of this.everybody) node.detach();
  }

  async down(): Promise<void> {
    this.close();
    if (this.#own === undefined) return;
    await this.#own.end();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  /**
   * Waits until no node's directory has a missing or stale entry. Resolves with undefined on success, or with an error
   * message if time runs out or `signal` aborts.
   */
  async whole(withinMs: number, signal?: AbortSignal): Promise<string | undefined> {
    const deadlineMs = monotonicMs() + withinMs;
    for (;;) {
      await this.look();
      const problem = await this.#problem();
      if (problem === undefined || monotonicMs() > deadlineMs || signal?.aborted) return problem;
      await sleep(SETTLE_POLL_MS);
    }
  }

  async #problem(): Promise<string | undefined> {
    const { nodes } = this;
    const names = new Map(nodes.map(({ id, name }) => [id, name]));
    const isGhost = (id: string) =>
      !this.#changing.has(id) && this.everybody.some((node) => node.id === id && !node.isRunning);
    const problems = await Promise.all(
      nodes.map(async (node) => {
        try {
          const directory = await node.call("directory", {}, ASK_TIMEOUT_MS);
          const { lacks, surplus } = compareListing(node, new Set(directory.map(({ id }) => id)), nodes);
          const ghosts = surplus.filter(isGhost).map((id) => names.get(id) ?? id.slice(0, 12));
          const suspected = directory
            .filter((entry) => entry.suspected && names.has(entry.id))
            .map(({ id }) => names.get(id));
          if (lacks.length > 0) return `${node.name} does not list ${lacks.map(({ name }) => name).join(", ")}`;
          if (ghosts.length > 0) return `${node.name} lists ghosts: ${ghosts.join(", ")}`;
          return suspected.length > 0 ? `${node.name} suspects ${suspected.join(", ")}` : undefined;
        } catch (error) {
          return `${node.name} does not answer: ${(error as Error).message}`;
        }
      }),
    );
    return problems.find((problem) => problem !== undefined);
  }

  /**
   * Updates the list of nodes. Calls run one after the other. Otherwise two calls could attach to the same new node, and the second would close the
   * connection of the first.
   */
  look(): Promise<void> {
    const looking = this.#looking.catch(() => {}).then(() => this.#look());
    this.#looking = looking;
    return looking;
  }

  async #look(): Promise<void> {
    const listed = (await this.#processes.list()).filter(isNode);
    const bySlot = new Map(listed.map((process) => [process.slot, process]));
    for (const node of this.#known) {
      if (node.isAsExpected(bySlot.get(node.slot))) continue;
      this.#disturbed.add(`${node.name} was stopped, started, frozen or thawed by someone else`);
      node.detach();
      this.#gone.push(node);
    }
    this.#known = this.#known.filter((node) => !this.#gone.includes(node));
    this.#hosts = (await this.#environment.lab?.hosts()) ?? {};
    for (const { name } of Object.values(this.#hosts)) this.#everyHost.add(name);
    const slots = new Set(this.#known.map(({ slot }) => slot));
    this.#endingPids = this.#endingPids.filter((ending) => listed.some(({ pid }) => pid === ending));
    const fresh = listed
      .filter(({ slot, state, pid = 0 }) => !slots.has(slot) && state === "ready" && !this.#endingPids.includes(pid))
      .map((process) => new ClusterNode(process, this.#processes, this.#directory, this.#hosts[process.slot]));
    await Promise.allSettled(fresh.map((node) => node.connect()));
    for (const node of fresh)
      if (node.isRunning) this.#known.push(node);
      else this.#disturbed.add(`${node.name} did not accept the judge's connection`);
  }
}
