/**
 * Represents one node in a chaos run. It records the changes of the node's directory, and signals the node's process
 * through `Processes` (owner.ts). It also calls the node's agent, which is code in the node's process that observes the
 * node and injects faults. `Cluster` owns these objects.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { MeshError } from "@meshwork/base";
import type { NodeProcess } from "@meshwork/supervisor";
import { monotonicMs } from "../clock.js";
import type { LabHost } from "../lab/host.js";
import { AgentConnection } from "./agent-connection.js";
import type {
  AgentCall,
  AgentInput,
  AgentOutput,
  Change,
  ConfirmedEvent,
  NoteOutcome,
  Told,
} from "./agent-protocol.js";
import type { Contacts, Processes, RunningProcess } from "./owner.js";
import { socketOf } from "./places.js";

const END_WITHIN_MS = 30_000;
const END_POLL_MS = 100;
const WAIT_POLL_MS = 50;
/**
 * The maximum number of directory changes that are recorded for a node until `forget` clears them. A fault in a cluster
 * of 18 nodes causes a few hundred changes.
 */
const MAX_CHANGES = 20_000;
const MAX_NOTES = 100_000;

export class ClusterNode {
  readonly slot: string;
  readonly mesh: string;
  readonly type: string;
  readonly observes: readonly string[];
  /**
   * The simulated host on which the node runs, if the cluster uses a virtual network (the lab). Undefined if the node
   * runs in the machine's own network.
   */
  readonly host: LabHost | undefined;
  /** The fields from `id` to `bootMs` are empty or 0 until the node first starts. */
  id = "";
  name = "";
  /** The node's seed, in the form `<id>@<ip:port>`. */
  seed = "";
  pid = 0;
  dataDir = "";
  bootMs = 0;
  /**
   * Environment variables that are added each time the node starts. These variables, and any change of the field
   * `dataDir`, take effect only in a cluster that was started for the chaos run.
   */
  extraEnv: Readonly<Record<string, string>> = {};
  /** The changes of the node's directory, oldest first. `forget` clears this list. */
  changes: Change[] = [];
  /** The outcome of each test message that this node has sent. The method `forget` clears this list. */
  notes: NoteOutcome[] = [];
  /**
   * True if the node's directory changed too often for all changes to be recorded. The list `changes` is then
   * incomplete.
   */
  overflowed = false;
  /** Called each time a keeper confirms an event that this node has appended. */
  onConfirmed: (event: ConfirmedEvent) => void = () => {};
  readonly #listeners = new Set<(change: Change) => void>();
  #forgotAtMs = Number.NEGATIVE_INFINITY;
  readonly #processes: Processes;
  readonly #directory: string;
  #run: NodeProcess | undefined;
  #agent: AgentConnection | undefined;
  /**
   * True if the chaos run has stopped the process or is restarting it. A change of the process's state is then not
   * reported as outside interference.
   */
  #isStoppedByRun = false;
  #frozen = false;

  /**
   * `directory` is the folder that contains the socket of the chaos agent, which is the fault-injecting code in the
   * node's process (places.ts).
   */
  constructor(process: RunningProcess, processes: Processes, directory: string, host?: LabHost) {
    this.slot = process.slot;
    this.mesh = process.mesh;
    this.type = process.type;
    this.observes = process.observes;
    this.host = host;
    this.#processes = processes;
    this.#directory = directory;
    this.#adopt(process);
  }

  #adopt({ id = "", name = "", seed = "", pid = 0, dataDir = "", bootMs = 0, run }: RunningProcess): void {
    Object.assign(this, { id, name, seed, pid, dataDir, bootMs });
    this.#run = run;
  }

  get info() {
    const { id, name, mesh, type, seed, bootMs } = this;
    return { id, name, mesh, type, seed, bootMs };
  }

  /**
   * Returns a handle on the node's process. It works only if this program has started the cluster itself. Programs
   * written for version 0.1 use this getter. Throws MESH_E_AGENT before the node's first start.
   */
  get agent() {
    const run = this.#run;
    if (run === undefined) throw new MeshError("MESH_E_AGENT", "this program has not started the node");
    return {
      pid: this.pid,
      exited: run.exited,
      isAlive: run.process.exitCode === null && run.process.signalCode === null,
      call: this.call.bind(this),
      kill: () => this.crash(),
      signal: (signal: "SIGSTOP" | "SIGCONT" | "SIGTERM" | "SIGKILL") => {
        this.#isStoppedByRun = true;
        run.signal(signal);
      },
    };
  }

  /**
   * `listed` is this node's entry in the cluster's process list. Returns whether it has the pid that the chaos run
   * expects, and is frozen exactly if the run has frozen it. If not, somebody else has interfered with the process.
   */
  isAsExpected(listed: RunningProcess | undefined): boolean {
    return this.#isStoppedByRun || (listed?.pid === this.pid && (listed.state === "frozen") === this.#frozen);
  }

  /** Whether the node has started and its process is alive. */
  get isRunning(): boolean {
    return this.#agent?.isOpen === true;
  }

  get wasStarted(): boolean {
    return this.pid !== 0;
  }

  async connect(): Promise<void> {
    this.detach();
    const path = join(this.#directory, socketOf(this.pid));
    this.#agent = await AgentConnection.open(path, (told) => this.told(told));
  }

  detach(): void {
    this.#agent?.close();
  }

  async call<K extends AgentCall>(kind: K, input: AgentInput<K>, timeoutMs?: number): Promise<AgentOutput<K>> {
    if (this.#agent === undefined) throw new MeshError("MESH_E_AGENT", `${this.name} is not attached`);
    return this.#agent.call(kind, input, timeoutMs);
  }

  /** Sends SIGKILL and waits until the process is gone. Resolves with the monotonic time just before the signal. */
  async crash(): Promise<number> {
    this.#isStoppedByRun = true;
    const atMs = monotonicMs();
    await this.#processes.crash(this.slot);
    this.detach();
    return atMs;
  }

  async kill(): Promise<void> {
    await this.crash();
  }

  /**
   * Stops the node gracefully. This works only in a cluster that was started for the chaos run. `start` brings the node
   * back.
   */
  async stop(reason = "chaos"): Promise<void> {
    this.#isStoppedByRun = true;
    await this.#processes.stop?.(this.slot, reason);
    this.detach();
  }

  /**
   * Starts the node. A node that ran before keeps its identity. Resolves when the node is ready, and the
   * fault-injecting code in its process (the chaos agent) is connected. `seeds` and `contacts` can be chosen only in a
   * cluster that was started for the chaos run.
   */
  async start(seeds?: readonly string[], contacts?: Contacts): Promise<ClusterNode["info"]> {
    const { dataDir, extraEnv: env } = this;
    await this.startWith(() => this.#processes.restart(this.slot, { seeds, contacts, dataDir, env }));
    return this.info;
  }

  /** An alias of `start`, for programs that were written for earlier versions. */
  async restart(): Promise<void> {
    await this.start();
  }

  /**
   * Restarts the node's process with the given function. Then connects to the chaos agent, which is the code in that
   * process that observes the node and injects faults.
   */
  async startWith(start: () => Promise<void>): Promise<void> {
    this.#isStoppedByRun = true;
    await start();
    const process = await this.#process();
    if (process?.pid === undefined || process.name === undefined || (this.id !== "" && process.id !== this.id))
      throw new MeshError("MESH_E_AGENT", `${this.name} did not restart with its identity`);
    this.#adopt(process);
    await this.connect();
    this.#isStoppedByRun = false;
  }

  /** Waits until the process ends by itself. Resolves with the signal that ended it, or null if there was none. */
  async ended(): Promise<string | null> {
    this.#isStoppedByRun = true;
    const deadlineMs = monotonicMs() + END_WITHIN_MS;
    for (;;) {
      const process = await this.#process();
      if (process?.pid === undefined) {
        this.detach();
        return process?.exit?.signal ?? null;
      }
      if (monotonicMs() > deadlineMs) throw new MeshError("MESH_E_AGENT", `${this.name} has not ended`);
      await sleep(END_POLL_MS);
    }
  }

  /**
   * Releases the node from the chaos run, by disconnecting from the fault-injecting code in its process. A run normally
   * reports it if somebody else stops, restarts or freezes a node. After this call, it no longer does so for this node.
   */
  leave(): void {
    this.#isStoppedByRun = true;
    this.detach();
  }

  /** Freezes the node's process with SIGSTOP. `thaw` resumes it with SIGCONT. */
  async freeze(): Promise<void> {
    this.#frozen = true;
    await this.#processes.freeze(this.slot);
  }

  async thaw(): Promise<void> {
    if (!this.#frozen) return;
    await this.#processes.thaw(this.slot);
    this.#frozen = false;
  }

  forget(): void {
    this.changes = [];
    this.notes = [];
    this.overflowed = false;
    this.#forgotAtMs = monotonicMs();
  }

  /**
   * Resolves with the first change of the node's directory that satisfies `fits` and occurs between `sinceMs` and
   * `deadlineMs`. Resolves with undefined if there is none.
   */
  async until(fits: (change: Change) => boolean, sinceMs: number, deadlineMs: number): Promise<Change | undefined> {
    const matches = (change: Change) => change.atMs >= sinceMs && fits(change);
    const known = this.changes.find(matches);
    if (known !== undefined) return known;
    return new Promise((resolve) => {
      const end = (change?: Change) => {
        clearTimeout(late);
        this.#listeners.delete(listener);
        resolve(change);
      };
      const listener = (change: Change) => matches(change) && end(change);
      this.#listeners.add(listener);
      // The timer must not keep the process alive after a run has been stopped.
      const late = setTimeout(end, Math.max(0, deadlineMs - monotonicMs())).unref();
    });
  }

  /**
   * Repeats `work` until it returns a value, and ignores its errors. Resolves with that value, or with undefined if the
   * deadline passes first.
   */
  async untilTrue<T>(
    work: () => Promise<T | undefined>,
    deadlineMs: number,
    pollMs = WAIT_POLL_MS,
  ): Promise<T | undefined> {
    for (;;) {
      const value = await work().catch(() => undefined);
      if (value !== undefined) return value;
      if (monotonicMs() + pollMs > deadlineMs) return undefined;
      await sleep(pollMs, undefined, { ref: false });
    }
  }

  protected told({ changes, notes, events }: Told): void {
    for (const event of events) this.onConfirmed(event);
    if (this.changes.length + changes.length > MAX_CHANGES) this.overflowed = true;
    else this.changes.push(...changes);
    // Ignore test messages that were sent before `forget` last cleared the recorded outcomes. Those messages do not
    // belong to the current fault.
    const recent = notes.filter(({ sentAtMs }) => sentAtMs >= this.#forgotAtMs);
    if (this.notes.length < MAX_NOTES) this.notes.push(...recent);
    for (const change of changes) for (const listener of [...this.#listeners]) listener(change);
  }

  async #process(): Promise<RunningProcess | undefined> {
    return (await this.#processes.list()).find(({ slot }) => slot === this.slot);
  }
}
