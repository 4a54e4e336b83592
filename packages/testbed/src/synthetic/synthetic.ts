/**
 * `mesh up --synthetic N` creates meshes of made-up members, for load tests of the console. The members run on an
 * in-memory network in the console's process. The console receives the same messages as from real nodes: handshakes,
 * gossip, signed records, obituaries, syncs and statistics.
 *
 * A random seed determines which members are neighbours and when they change. Their CPU and memory figures are
 * invented. A synthetic run measures only the console and its page. It says nothing about real networks, node processes
 * or traces.
 *
 * The console's process owns the synthetic meshes, and ends them with `close`.
 */
import { join } from "node:path";
import { MIN_SYNTHETIC_PER_MESH, usage } from "@meshwork/cli";
import type { SyntheticView } from "@meshwork/console";
import type { MeshNode } from "@meshwork/node";
import { createHash, swarmsOfMeshes } from "@meshwork/node/parts";
import { Random } from "@meshwork/protocol/testing";
import { type LinkEndpoint, MemoryNetwork } from "@meshwork/transport";
import { SyntheticMesh } from "./synthetic-mesh.js";

const TICK_MS = 50;
const LATENCY_MS = 1;
/**
 * The most simulated time that one tick may advance. If the process stalls for longer, the simulation does not catch
 * up.
 */
const MAX_STEP_MS = 1_000;
const POPULATE_TIMEOUT_MS = 60_000;
const SEED = 1;
const DEFAULT_CHANGED_SHARE = 0.05;

export interface SyntheticOptions {
  readonly meshes: readonly string[];
  readonly nodes: number;
  /** The types of the members, with their proportions. */
  readonly types: ReadonlyMap<string, number>;
  readonly dataDir: string;
  /**
   * The fraction of the members that restart, crash, leave or report a new load in each simulated second. Default:
   * 0.05.
   */
  readonly changedShare?: number;
  /** How many times faster than real time the members' time passes. Default: 1. */
  readonly speed?: number;
  /** After this time the members start to change even if the console does not list all of them yet. Default: 60,000. */
  readonly populateTimeoutMs?: number;
}

export class Synthetic {
  readonly #options: SyntheticOptions;
  /**
   * The latency makes this network deliver messages by timers instead of microtasks. With microtasks, a thousand
   * handshakes would block the event loop until all of them were delivered.
   */
  readonly #network = new MemoryNetwork({ latencyMs: () => LATENCY_MS });
  readonly #meshes: SyntheticMesh[] = [];
  #timer: NodeJS.Timeout | undefined;
  #populated = false;

  constructor(options: SyntheticOptions) {
    if (options.nodes < options.meshes.length * MIN_SYNTHETIC_PER_MESH) {
      throw usage(`${options.nodes} synthetic nodes in ${options.meshes.length} meshes`);
    }
    this.#options = options;
  }

  /**
   * Creates the console's endpoint on the in-memory network. The console's node uses it instead of binding a real
   * socket.
   */
  readonly bindEndpoint = (id: string): LinkEndpoint => this.#network.bind({ id, alpns: [] });

  readonly view = (): SyntheticView => {
    const { nodes, changedShare = DEFAULT_CHANGED_SHARE, speed = 1 } = this.#options;
    return { nodes, populated: this.#populated, changedPerSecond: changedShare * speed * nodes };
  };

  /**
   * Starts the synthetic meshes, and makes the console's node join them. Once the console lists all synthetic members,
   * the simulation begins to change these members.
   */
  async start(console: Pick<MeshNode, "join" | "directory">): Promise<void> {
    const { meshes, nodes, types, dataDir } = this.#options;
    const changedShare = this.#options.changedShare ?? DEFAULT_CHANGED_SHARE;
    const random = new Random(SEED);
    const hash = await createHash();
    const kinds = [...types].flatMap(([type, weight]) => Array.from({ length: weight }, () => type));
    const [mesh = "", ...observed] = meshes;
    for (const [index, topic] of swarmsOfMeshes(mesh, observed, hash).entries()) {
      this.#meshes.push(
        new SyntheticMesh({
          mesh: topic,
          hash,
          network: this.#network,
          seed: SEED + index,
          random: random.fork().next,
          changedShare,
          nodes: Math.floor(nodes / meshes.length) + (index < nodes % meshes.length ? 1 : 0),
          typeOf: (at) => kinds[at % kinds.length] ?? "node",
          dataDir: join(dataDir, "synthetic", topic.mesh),
        }),
      );
    }
    for (const mesh of this.#meshes) console.join(await mesh.start());
    this.#run(console);
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#meshes.map((mesh) => mesh.close()));
  }

  #run({ directory }: Pick<MeshNode, "directory">): void {
    const { nodes, speed = 1, populateTimeoutMs = POPULATE_TIMEOUT_MS } = this.#options;
    const startedAtMs = performance.now();
    let lastMs = startedAtMs;
    this.#timer = setInterval(() => {
      const nowMs = performance.now();
      const elapsedMs = Math.min((nowMs - lastMs) * speed, MAX_STEP_MS);
      lastMs = nowMs;
      if (!this.#populated) {
        const introduced = this.#meshes.map((mesh) => mesh.introduce()).every(Boolean);
        const all = directory.size > nodes || nowMs - startedAtMs > populateTimeoutMs;
        this.#populated = introduced && all;
        if (this.#populated) for (const mesh of this.#meshes) mesh.churn();
      }
      for (const mesh of this.#meshes) mesh.advance(elapsedMs);
    }, TICK_MS);
    this.#timer.unref();
  }
}
