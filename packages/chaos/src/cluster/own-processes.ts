/**
 * Runs the processes of a temporary cluster. It also runs extra nodes outside a cluster, such as a node that duplicates
 * a member's identity. Each node runs on loopback, or on its own host in the test network (the lab). The child
 * processes die when this process dies.
 *
 * This object belongs to a `Cluster`, or to any code that needs an extra node. That owner must remove the nodes that it
 * no longer needs. `end` kills the processes, but leaves their hosts for `Lab.down` to remove.
 */
import { cpSync, lstatSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { MeshError } from "@meshwork/base";
import { baseEnvironment, NodeProcess, nodeEnvironment } from "@meshwork/supervisor";
import { entryPath } from "../entries.js";
import type { Abilities } from "../lab/abilities.js";
import { type LabHost, onHost } from "../lab/host.js";
import type { HostFaultInjector } from "../lab/host-fault-injector.js";
import type { Ledger } from "../lab/ledger.js";
import { ClusterNode } from "./cluster-node.js";
import type { CollectorState } from "./collector.js";
import {
  type ChaosEnvironment,
  type Conditions,
  type Contacts,
  isNode,
  type LabEnvironment,
  type NodeStart,
  type Processes,
  type RunningProcess,
  type Twin,
  type TwinOf,
} from "./owner.js";
import { DIRECTORY_VARIABLE } from "./places.js";

const SEEDS = 2;
/** The timeout for a node's start. Even on a busy machine, only a start that hangs takes this long. */
const START_WITHIN_MS = 120_000;
const STOP_WITHIN_MS = 15_000;
/**
 * A command prefix that kills a child process when its parent dies, even if the child is frozen. Processes in the test
 * network's namespaces get the same prefix from the function `onHost`.
 */
const DIES_WITH_PARENT = process.platform === "linux" ? ["setpriv", "--pdeathsig", "KILL", "--"] : [];
const IDENTITY_FILE = "identity.json";

export interface PlaceOptions {
  readonly observes?: readonly string[];
  readonly host?: LabHost | undefined;
  /** Default: a new directory. */
  readonly dataDir?: string;
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * The lab hosts, small disks, fake clocks and telemetry collector that a cluster's nodes use. `ChaosResources`
 * implements this interface.
 */
export interface ClusterResources {
  readonly lab: { readonly abilities: Abilities } | undefined;
  readonly injector: HostFaultInjector | undefined;
  hosts(): Readonly<Record<string, LabHost>>;
  hostOf(slot: string, host?: LabHost): LabHost | undefined;
  placeFor(slot: string, dataDir: string): { readonly env: Readonly<Record<string, string>> };
  vacate(slot: string): Promise<void>;
  settle(slot: string, conditions: Conditions): void;
  release(slot?: string): void;
  startTwin(original: TwinOf): Promise<void>;
  twinFailure(): Promise<string | undefined>;
  endTwin(): Promise<void>;
  setCollector(state: CollectorState): Promise<void>;
  close(): Promise<unknown>;
}

type Entry = { -readonly [Field in keyof RunningProcess]: RunningProcess[Field] } & {
  readonly host: LabHost | undefined;
  readonly env: Readonly<Record<string, string>>;
  dataDir: string;
};

export class OwnProcesses implements Processes, ChaosEnvironment {
  readonly obstacles = {};
  readonly lab: LabEnvironment | undefined;
  readonly #directory: string;
  readonly #ledger: Ledger | undefined;
  readonly #resources: ClusterResources | undefined;
  readonly #entries = new Map<string, Entry>();
  #count = 0;

  /**
   * `directory` holds the sockets through which the test controls the nodes. The nodes also record there which test
   * messages they have received. places.ts defines the paths. `ledger` records the child processes, so that they can be
   * found if this process is killed. `resources` provides hosts, disks and clocks, and is used only for members of a
   * cluster.
   */
  constructor(directory: string, ledger?: Ledger, resources?: ClusterResources) {
    this.#directory = directory;
    this.#ledger = ledger;
    this.#resources = resources;
    const { lab, injector } = resources ?? {};
    if (lab === undefined || injector === undefined) return;
    this.lab = { abilities: lab.abilities, injector, hosts: async () => resources?.hosts() ?? {} };
  }

  /**
   * Registers a new node without starting it. Returns the node's slot, a name that identifies it across restarts. Pass
   * the slot to `restart` to start the node.
   */
  place(
    mesh: string,
    type: string,
    { observes = [], host, dataDir, env = {} }: PlaceOptions = {},
    aside = false,
  ): string {
    const slot = `own-${++this.#count}`;
    this.#entries.set(slot, {
      slot,
      mesh,
      type,
      observes,
      host: this.#resources === undefined ? host : this.#resources.hostOf(slot, host),
      env,
      aside,
      dataDir: dataDir ?? mkdtempSync(join(this.#directory, "node-")),
      shared: false,
      state: "exited",
      pid: undefined,
      id: undefined,
      name: undefined,
      run: undefined,
    });
    return slot;
  }

  /** Creates a node that is not a member of the cluster. The caller starts it. */
  beside(mesh: string, type: string, options?: PlaceOptions): ClusterNode {
    const entry = this.#entry(this.place(mesh, type, options, true));
    return new ClusterNode(entry, this, this.#directory, entry.host);
  }

  pidOf(slot: string): number | undefined {
    return this.#entries.get(slot)?.pid;
  }

  async list(): Promise<readonly RunningProcess[]> {
    return [...this.#entries.values()].map((entry) => ({ ...entry }));
  }

  async restart(slot: string, { seeds, contacts, dataDir, env: extraEnv }: NodeStart = {}): Promise<void> {
    const entry = this.#entry(slot);
    await this.stop(slot);
    entry.dataDir = dataDir || entry.dataDir;
    const { mesh, type, observes: observe, host } = entry;
    const spec = { mesh, type, cpuBudgetCores: undefined, ramBudgetBytes: undefined };
    const env = nodeEnvironment({
      base: baseEnvironment(process.env),
      spec,
      dataDir: entry.dataDir,
      observe,
      seeds: seeds ?? this.#seedsOf(mesh, slot),
      contacts: contacts ?? this.#contactsOf(entry),
      tickets: [],
      bind: host === undefined ? undefined : "0.0.0.0:0",
      intake: undefined,
    });
    const run = new NodeProcess({
      entry: entryPath("agent"),
      nodeArgs: [],
      prefix: host === undefined ? DIES_WITH_PARENT : onHost(host),
      env: {
        ...env,
        [DIRECTORY_VARIABLE]: this.#directory,
        ...entry.env,
        ...this.#resources?.placeFor(slot, entry.dataDir).env,
        ...extraEnv,
      },
      watchdog: { watchProcess: (pid) => this.#ledger?.addProcess(pid), forgetProcess: () => {} },
      spec,
      bootTimeoutMs: START_WITHIN_MS,
      onStep: () => {},
    });
    entry.run = run;
    const ended = run.exited.then((exit) => {
      if (entry.run === run) Object.assign(entry, { pid: undefined, state: "exited", exit });
    });
    try {
      const { pid, id, name, seed, bootMs } = await run.ready;
      Object.assign(entry, { pid, id, name, seed, bootMs, state: "ready" });
    } catch (error) {
      run.abort();
      await ended;
      // If the child has reported an error of its own, throw that error.
      const { child } = error as { child?: { readonly code: string; readonly message: string } };
      throw child === undefined ? error : Object.assign(new Error(child.message), { code: child.code });
    }
  }

  async crash(slot: string): Promise<void> {
    const { run } = this.#entry(slot);
    run?.signal("SIGKILL");
    await run?.exited;
  }

  async stop(slot: string, reason = "chaos"): Promise<void> {
    await this.#entry(slot).run?.stop(reason, STOP_WITHIN_MS);
  }

  async freeze(slot: string): Promise<void> {
    const entry = this.#entry(slot);
    if (entry.pid === undefined) return;
    entry.run?.signal("SIGSTOP");
    entry.state = "frozen";
  }

  async thaw(slot: string): Promise<void> {
    const entry = this.#entry(slot);
    if (entry.pid === undefined) return;
    entry.run?.signal("SIGCONT");
    entry.state = "ready";
  }

  async spawn(mesh: string, type: string, host?: LabHost): Promise<string> {
    const slot = this.place(mesh, type, { host });
    await this.restart(slot);
    return slot;
  }

  async dismiss(slot: string): Promise<void> {
    await this.stop(slot);
    this.#entries.delete(slot);
    await this.#resources?.vacate(slot);
  }

  async destroy(slot: string): Promise<void> {
    const { dataDir } = this.#entry(slot);
    await this.dismiss(slot);
    rmSync(dataDir, { recursive: true, force: true });
  }

  async settle(slot: string, conditions: Conditions): Promise<void> {
    await this.stop(slot);
    this.#resources?.settle(slot, conditions);
    await this.restart(slot);
  }

  async release(slot?: string): Promise<void> {
    this.#resources?.release(slot);
  }

  async twin(slot: string): Promise<Twin> {
    const resources = this.#resources;
    if (resources === undefined) throw new MeshError("MESH_E_AGENT", "only members of a cluster can be duplicated");
    const { mesh, type, observes } = this.#entry(slot);
    await resources.startTwin({ mesh, type, observes, slot, seeds: this.#seedsOf(mesh, slot) });
    return { failure: () => resources.twinFailure(), end: () => resources.endTwin() };
  }

  /**
   * Starts the node `second` with a copy of the identity in `dataDir`. If the start fails, rejects with the error that
   * `second` reported.
   */
  async duplicate(second: ClusterNode, dataDir: string, seeds: readonly string[]): Promise<Twin> {
    const end = () => this.destroy(second.slot);
    cpSync(join(dataDir, IDENTITY_FILE), join(second.dataDir, IDENTITY_FILE));
    try {
      await second.start(seeds);
    } catch (error) {
      await end();
      throw error;
    }
    return { failure: async () => (await second.call("failure", {}))?.code, end };
  }

  async setCollector(state: CollectorState): Promise<void> {
    await this.#resources?.setCollector(state);
  }

  async end(): Promise<void> {
    await Promise.all([...this.#entries.keys()].map((slot) => this.crash(slot)));
    await this.#resources?.close();
  }

  #entry(slot: string): Entry {
    const entry = this.#entries.get(slot);
    if (entry === undefined) throw new MeshError("MESH_E_AGENT", `there is no node in ${slot}`);
    return entry;
  }

  #seedsOf(mesh: string, except?: string): string[] {
    const members = [...this.#entries.values()].filter((entry) => entry.mesh === mesh && isNode(entry));
    return members.flatMap(({ slot, seed }) => (seed === undefined || slot === except ? [] : [seed])).slice(0, SEEDS);
  }

  /**
   * Returns seeds of the other meshes if the node is a gateway. Nodes of other types have no contacts, just as under
   * `mesh up`.
   */
  #contactsOf({ mesh, type }: Entry): Contacts {
    const others = type === "gateway" ? new Set([...this.#entries.values()].map((entry) => entry.mesh)) : [];
    const contacts = [...others].map((other): [string, string[]] => [other, this.#seedsOf(other)]);
    return Object.fromEntries(contacts.filter(([other, seeds]) => other !== mesh && seeds.length > 0));
  }
}

/** Copies the data directory of a node, but not its sockets, which belong to the running process. */
export function copyData(from: string, to: string): void {
  cpSync(from, to, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });
}
