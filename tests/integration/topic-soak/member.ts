/**
 * A member of the soak, which consists of a node process and its disk. Each restart begins a new "life" of the same
 * member. `Soak` owns all members.
 */
import { appendFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { Host } from "../../kit/node-hosts.mjs";
import { EventSet, type Events } from "./events.js";
import { AppendedEvents, ReadEvents } from "./records.js";
import { SmallDisk } from "./small-disk.js";
import { TopicFiles } from "./topic-files.js";

const PROGRAM = join(import.meta.dirname, "member-process.mjs");
const MESH = "shop";
const TOPIC = "events";

/** Hides the soak's variables from the nodes, which warn about variables that they do not know. */
const NOT_FOR_NODES = { MESH_SOAK_MINUTES: undefined, MESH_SOAK_SEED: undefined, MESH_SOAK_FAULTS: undefined };

export interface Work {
  readonly keeps?: true;
  /** The mean time between two appends of this member. */
  readonly appendEveryMs?: number;
  /** Whether the reader follows the topic live, or polls it. */
  readonly reads?: "live" | "again and again";
  /** If set, the member gets its own disk of this size. On a small disk, the node splits its log into smaller files. */
  readonly diskBytes?: number;
  /** The size of the largest event that the member appends. Default 1,000. */
  readonly maxEventBytes?: number;
}

export interface Figures {
  readonly memoryBytes: number;
  readonly handles: number;
}

export class Member {
  readonly name: string;
  readonly work: Work;
  readonly directory: string;
  readonly dataDir: string;
  readonly files: TopicFiles;
  readonly appended: AppendedEvents;
  readonly read: ReadEvents;
  readonly #onEnded: (name: string, how: string) => void;
  #host: Host | undefined;
  lives = 0;
  /** Copies of the member's data directory, the oldest first. */
  readonly backups: string[] = [];
  /** The seed of the member's latest process. */
  seed: string | undefined;
  smallDisk: SmallDisk | undefined;

  /** `onEnded` is called if the member's process exits unexpectedly. */
  constructor(name: string, work: Work, directory: string, onEnded: (name: string, how: string) => void) {
    this.name = name;
    this.work = work;
    this.directory = directory;
    this.dataDir = join(this.#disk, "node");
    this.files = new TopicFiles(this.logDir, `${MESH}/${TOPIC}`);
    this.appended = new AppendedEvents(this.#fileOf("appended"));
    this.read = new ReadEvents(this.#fileOf("read"));
    this.#onEnded = onEnded;
    mkdirSync(this.#disk, { recursive: true });
  }

  get #disk(): string {
    return join(this.directory, "disk");
  }

  get logDir(): string {
    return join(this.dataDir, "topics", MESH, TOPIC);
  }

  #fileOf(what: "appended" | "read"): string {
    return join(this.directory, `${what}.jsonl`);
  }

  get hasLog(): boolean {
    return this.work.keeps || this.work.appendEveryMs !== undefined;
  }

  /** Starts the member's process. Each of its appends waits for confirmation from `copies` keepers. */
  async start(seeds: readonly string[], copies: number): Promise<void> {
    const { keeps, appendEveryMs, maxEventBytes = 1_000, reads } = this.work;
    const life = `${this.name}.${++this.lives}`;
    const host = new Host(NOT_FOR_NODES, undefined, PROGRAM);
    this.#host = host;
    void host.exited.then(({ code, signal }) => {
      appendFileSync(join(this.directory, "output.txt"), [`--- ${life}`, ...host.errors, ""].join("\n"));
      if (this.#host === host) this.#onEnded(life, `${signal ?? code}: ${host.errors.slice(-5).join("\n")}`);
    });
    const options = {
      mesh: MESH,
      type: this.name,
      dataDir: this.dataDir,
      seeds,
      ...(keeps && { keep: [TOPIC] }),
      ...(appendEveryMs !== undefined && {
        appends: { life, copies, everyMs: appendEveryMs, maxBytes: maxEventBytes, file: this.#fileOf("appended") },
      }),
      ...(reads !== undefined && { reads: { live: reads === "live", file: this.#fileOf("read") } }),
    };
    await Promise.race([host.up, host.exited]);
    try {
      this.seed = (await host.call("start", 0, { options })).seed;
    } catch (error) {
      await this.kill();
      throw error;
    }
  }

  async kill(): Promise<void> {
    const host = this.#host;
    this.#host = undefined;
    if (host?.isAlive) await host.kill();
  }

  /** Leaves the mesh gracefully, and ends the process. */
  async leave(): Promise<void> {
    await this.#host?.call("close", 0);
    await this.kill();
  }

  freeze(): void {
    this.#host?.freeze();
  }

  thaw(): void {
    this.#host?.thaw();
  }

  /** Stops appending, and waits until the outcome of each append is known. */
  async settle(): Promise<void> {
    await this.#host?.call("settle", 0);
  }

  /** Reads the whole topic on this node. If `from` is "disk", it reads only the node's own disk. */
  async readAll(from?: "disk"): Promise<{ events: Events; doubled: Events }> {
    const names: string[] = await this.#host!.call("readAll", 0, { options: { from } });
    const [events, doubled] = [new EventSet(), new EventSet()];
    for (const name of names) if (!events.addNamed(name)) doubled.addNamed(name);
    return { events: events.events, doubled: doubled.events };
  }

  figures(): Promise<Figures> {
    return this.#host!.call("figures", 0);
  }

  /** Writes a heap snapshot, and resolves with its path. */
  heapSnapshot(): Promise<string> {
    return this.#host!.call("heapSnapshot", 0, { file: join(this.directory, `${Date.now()}.heapsnapshot`) });
  }

  /** Mounts a small disk for this member. Throws if the user may not mount file systems. */
  mount(bytes: number): void {
    this.smallDisk = new SmallDisk(this.#disk, bytes);
  }

  /**
   * Kills the member's process. If the member has its own small disk, that disk is removed too. With `keeps`, the
   * disk's files are kept for inspection.
   */
  async end(keeps: boolean): Promise<void> {
    await this.kill();
    await this.smallDisk?.end(keeps);
  }
}
