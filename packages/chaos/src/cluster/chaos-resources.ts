/**
 * Provides two things for chaos runs: a telemetry collector to which every node exports, and temporary duplicates of
 * nodes. A duplicate is a second process with a node's identity. With a network lab, this class also provides a host
 * for each process, and injects faults into the hosts.
 *
 * 1. A slot identifies a process across restarts. The slot keeps its host until `vacate` is called. The faults of a
 * free host are reverted before the next node runs on it.
 * 2. This class creates the small disk or the fake clock that a fault needs. Callers cannot choose the disk's path or
 * the node's environment variables.
 * 3. `undo` reverts all active faults; `close` removes everything.
 *
 * The owner of this object is either the launcher of `mesh up --chaos`, or a `Cluster` that starts its own nodes. The
 * number of slots limits the number of hosts, disks and clocks. At most one duplicate runs at a time.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { MeshError } from "@meshwork/base";
import { type LabHost, onHost } from "../lab/host.js";
import { LabFaultInjector } from "../lab/host-fault-injector.js";
import { HubProcess } from "../lab/hub-process.js";
import { Lab } from "../lab/lab.js";
import { COLLECTOR_PORT, Collector, type CollectorState, type Services } from "./collector.js";
import { copyData, OwnProcesses } from "./own-processes.js";
import type { Conditions, Twin, TwinOf } from "./owner.js";

const CONSOLE_SLOT = "console";

export interface ChaosResourcesOptions {
  /**
   * If true, `open` starts a new network lab, which `close` removes. `open` throws MESH_E_LAB_UNABLE if the machine
   * cannot run a lab.
   */
  readonly lab: boolean | Lab;
  /**
   * Whether the nodes already export telemetry to the user's own collector. If so, no further collector is normally
   * started. A network lab still gets its own collector, because the lab's hosts cannot reach the user's collector.
   */
  readonly hasCollector: boolean;
  /**
   * The directory that holds the Unix sockets through which a chaos run controls the cluster's processes (see
   * places.ts).
   */
  readonly directory: string;
  /** Returns the current process id of a node. `slot` identifies the node across restarts. */
  readonly pidOf: (slot: string) => number | undefined;
}

/** How to start a process: the command prefix that runs it on its host, and its additional environment. */
export interface Place {
  readonly prefix: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

interface Slot {
  readonly host: LabHost | undefined;
  /** `home` is the node's usual data directory. `latest` is the directory that holds its newest data. */
  home?: string;
  latest?: string;
  /**
   * Set if a fault needs the node to start with a small disk or a fake clock. `disk` is the node's data directory on
   * the small disk. Once this field is cleared, the node's next start moves the data back to the usual directory.
   */
  settled?: { readonly env: Readonly<Record<string, string>>; readonly disk?: string };
}

const COLLECTOR_OBSTACLE =
  "the nodes export to your own collector (OTEL_EXPORTER_OTLP_ENDPOINT), which chaos does not touch";

export class ChaosResources {
  readonly lab: Lab | undefined;
  readonly injector: LabFaultInjector | undefined;
  /** Reasons why faults are not possible in this cluster, by fault name. */
  readonly obstacles: Readonly<Record<string, string>>;
  readonly #ownsLab: boolean;
  readonly #services: ServicesHandle | undefined;
  readonly #slots = new Map<string, Slot>();
  #free: LabHost[] = [];
  readonly #own: OwnProcesses;
  #twin: { readonly slot: string; readonly started: Promise<Twin> } | undefined;
  #twinHost: LabHost | undefined;
  #closed = false;

  static async open(options: ChaosResourcesOptions): Promise<ChaosResources> {
    const own = options.lab === true ? await Lab.up() : undefined;
    const lab = options.lab instanceof Lab ? options.lab : own;
    try {
      own?.ledger.markCluster();
      const services = lab === undefined && options.hasCollector ? undefined : await startServices(lab);
      return new ChaosResources(options, lab, services);
    } catch (error) {
      await own?.down();
      throw error;
    }
  }

  private constructor(
    { directory, pidOf, hasCollector, lab: given }: ChaosResourcesOptions,
    lab: Lab | undefined,
    services: ServicesHandle | undefined,
  ) {
    this.lab = lab;
    this.#ownsLab = given === true;
    this.#own = new OwnProcesses(directory, lab?.ledger);
    this.#services = services;
    const ofHost = (host: string) => {
      const slot = this.slotOn(host);
      return slot === undefined ? undefined : pidOf(slot);
    };
    this.injector =
      lab === undefined || services === undefined ? undefined : new LabFaultInjector(lab, services, ofHost);
    this.obstacles =
      hasCollector && !given ? { "collector-gone": COLLECTOR_OBSTACLE, "collector-hanging": COLLECTOR_OBSTACLE } : {};
  }

  /** The host of the console's process. Undefined without a lab. */
  consoleHost(): LabHost | undefined {
    return this.hostOf(CONSOLE_SLOT);
  }

  /**
   * Returns the lab host of the process that `slot` identifies. If the process has no host yet, it is assigned `host`,
   * or any free host if `host` is omitted.
   */
  hostOf(slot: string, host?: LabHost): LabHost | undefined {
    return this.#slot(slot, host).host;
  }

  /**
   * Called before each start of the process that `slot` identifies. Returns the command prefix that runs the process on
   * its lab host, and its additional environment. `dataDir` is the node's usual data directory.
   */
  placeFor(slot: string, dataDir: string): Place {
    const known = this.#slot(slot);
    const { host, settled } = known;
    const prefix = host === undefined ? [] : onHost(host);
    // An open mesh is safe in a lab, because nothing else runs in the lab's network.
    const open = host === undefined ? {} : { MESH_ALLOW_OPEN: "1" };
    if (slot === CONSOLE_SLOT) return { prefix, env: open };
    known.home = dataDir;
    moveData(known, settled?.disk ?? dataDir);
    return { prefix, env: { ...open, ...this.#collectorEnvironment(), ...settled?.env } };
  }

  /** Returns the lab host of each slot. A slot identifies a process across restarts. */
  hosts(): Readonly<Record<string, LabHost>> {
    return Object.fromEntries(
      [...this.#slots].flatMap(([slot, { host }]) => (host === undefined ? [] : [[slot, host]])),
    );
  }

  slotOn(host: string): string | undefined {
    return [...this.#slots].find(([, known]) => known.host?.name === host)?.[0];
  }

  /** Called when the node with this slot id has gone for good. Makes its lab host available to other nodes. */
  async vacate(slot: string): Promise<void> {
    const known = this.#slots.get(slot);
    if (known === undefined) return;
    // A fault may have moved the node's data to a small disk, so move the data back to the node's usual data directory.
    // Skip this if that directory is missing, because somebody has then deleted the node.
    if (known.home !== undefined && existsSync(known.home)) moveData(known, known.home);
    this.#slots.delete(slot);
    const { host } = known;
    if (host === undefined) return;
    await this.injector?.tidy(host.name);
    this.#free.push(host);
  }

  async setCollector(state: CollectorState): Promise<void> {
    if (this.#closed) return;
    if (this.#services === undefined) throw new MeshError("MESH_E_BAD_OPTION", COLLECTOR_OBSTACLE);
    await this.#services.set({ collector: state });
  }

  /**
   * Prepares a small disk or a fake clock for the node that `slot` identifies. The node uses the disk or clock from its
   * next start on. Throws MESH_E_BAD_OPTION if the node does not run in a network lab.
   */
  settle(slot: string, conditions: Conditions): void {
    const known = this.#slots.get(slot);
    if (known?.host === undefined || this.injector === undefined)
      throw new MeshError("MESH_E_BAD_OPTION", `${JSON.stringify(slot)} has no host in a lab`);
    if (conditions === "own-clock") known.settled = { env: this.injector.makeClock(known.host.name) };
    else {
      const disk = join(this.injector.mountDisk(known.host.name), "data");
      known.settled = { env: { MESH_DATA_DIR: disk }, disk };
    }
  }

  /**
   * Makes nodes use their normal disk and clock again from their next start on, which undoes `settle`. If `only` is
   * given, only the node with that slot id is affected.
   */
  release(only?: string): void {
    for (const [slot, known] of this.#slots) if (only === undefined || slot === only) delete known.settled;
  }

  /**
   * Starts a duplicate: a second process with the identity of the node in `slot`. Throws MESH_E_BAD_OPTION if a
   * duplicate exists already. If the duplicate fails to start, its error is rethrown.
   */
  async startTwin({ mesh, type, observes, slot, seeds }: TwinOf): Promise<void> {
    const original = this.#slots.get(slot)?.latest;
    if (this.#twin !== undefined || original === undefined)
      throw new MeshError("MESH_E_BAD_OPTION", `${JSON.stringify(slot)} cannot be duplicated now`);
    this.#twinHost ??= this.lab?.addHost();
    const env = this.#collectorEnvironment();
    const second = this.#own.beside(mesh, type, { observes, host: this.#twinHost, env });
    const started = this.#own.duplicate(second, original, seeds);
    this.#twin = { slot, started };
    await started.catch((error) => {
      this.#twin = undefined;
      throw error;
    });
  }

  async twinFailure(): Promise<string | undefined> {
    return (await this.#twin?.started)?.failure();
  }

  async endTwin(): Promise<void> {
    const twin = this.#twin;
    if (twin === undefined) return;
    this.#twin = undefined;
    await this.#own.end();
    // If the node's duplicate process (`twin`) failed to start, it has been removed already, so there is nothing to
    // end.
    await (await twin.started.catch(() => undefined))?.end();
  }

  /**
   * Returns the nodes that a fault currently affects, each as its slot id, which stays the same across restarts. A node
   * is affected if a second process runs with its identity, or if its host has an active fault.
   */
  harmed(): readonly string[] {
    const hosts = (this.injector?.harmed() ?? []).flatMap((host) => this.slotOn(host) ?? []);
    return [...new Set([...hosts, ...(this.#twin === undefined ? [] : [this.#twin.slot])])];
  }

  /**
   * Reverts all active faults. Resolves with an error message for each fault that could not be reverted. This method
   * does not restart killed nodes; the launcher does that.
   */
  async undo(): Promise<readonly string[]> {
    // When the whole cluster shuts down, the console's exit triggers `undo` after `close`. Nothing needs reverting
    // then, because `close` removes everything.
    if (this.#closed) return [];
    const problems = [...((await this.injector?.undoAll()) ?? [])];
    const tell = (error: Error) => problems.push(error.message);
    await this.endTwin().catch(tell);
    if (this.#services !== undefined) await this.setCollector("ok").catch(tell);
    return problems;
  }

  /** Removes all resources. Resolves with a description of each resource that could not be removed. */
  async close(): Promise<readonly string[]> {
    this.#closed = true;
    await this.endTwin().catch(() => {});
    if (this.#ownsLab) return (await this.lab?.down()) ?? [];
    await this.#services?.end();
    return [];
  }

  sizes(): Readonly<Record<string, number>> {
    const slots = [...this.#slots.values()];
    const hosts = slots.filter(({ host }) => host !== undefined).length + this.#free.length;
    return { chaosHosts: hosts, chaosSettled: slots.filter(({ settled }) => settled !== undefined).length };
  }

  #slot(slot: string, host?: LabHost): Slot {
    const known = this.#slots.get(slot) ?? { host: host ?? this.#free.pop() ?? this.lab?.addHost() };
    this.#slots.set(slot, known);
    return known;
  }

  #collectorEnvironment(): Record<string, string> {
    return this.#services === undefined ? {} : { OTEL_EXPORTER_OTLP_ENDPOINT: this.#services.collectorUrl };
  }
}

/**
 * Copies a node's data to the directory `to`. The node must not be running. Faults can move a node between data
 * directories, so the copy is made from the directory that it used last. An older directory could lack the node's
 * latest generation and its newest events, which may exist nowhere else.
 */
function moveData(slot: Slot, to: string): void {
  const from = slot.latest ?? slot.home;
  if (from !== undefined && from !== to && existsSync(from)) copyData(from, to);
  slot.latest = to;
}

/**
 * Controls a cluster's telemetry collector and name server. These services must end with the cluster, because the next
 * cluster in the same lab uses the same ports.
 */
interface ServicesHandle {
  readonly collectorUrl: string;
  set(change: Partial<Services>): Promise<void>;
  /** Stops the telemetry collector and the name server, and resolves when their ports are free. */
  end(): Promise<void>;
}

/**
 * Starts the cluster's telemetry collector and name server in the network lab. Without a lab, only the collector is
 * started, in this process. Rejects with MESH_E_LAB_FAILED.
 */
async function startServices(lab: Lab | undefined): Promise<ServicesHandle> {
  if (lab !== undefined) {
    const program = await HubProcess.start(lab.hub, "services", (pid) => lab.ledger.addProcess(pid));
    const set = (change: Partial<Services>) => program.tell(change);
    await set({ collector: "ok" });
    return { collectorUrl: `http://${lab.hub.address}:${COLLECTOR_PORT}`, set, end: () => program.end() };
  }
  const collector = new Collector("127.0.0.1", 0);
  await collector.set("ok");
  const set = async (change: Partial<Services>) => collector.set(change.collector ?? "ok");
  return { collectorUrl: collector.url, set, end: () => collector.set("gone") };
}
