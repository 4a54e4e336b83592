/**
 * Starts 18 node processes in two meshes. Gateways observe the other mesh, as consoles do. The nodes report their directories to the
 * benchmark, which can kill, freeze and restart each of them.
 */
import { mustList } from "../../packages/protocol/dist/index.js";
import { listEachOther } from "../../tests/kit/listing.mjs";
import { Hosts } from "../../tests/kit/node-hosts.mjs";

const MESHES = ["mesh1", "mesh2"];
const TYPES = { gateway: 2, broker: 3, compute: 2, registry: 2 };
const SEEDS = 3;
const CONVERGE_TIMEOUT_MS = 300_000;

export class TwoMeshes {
  /** Live nodes. */
  nodes = [];
  #hosts = new Hosts();
  #random;

  constructor(random) {
    this.#random = random;
  }

  async start() {
    for (const [type, count] of Object.entries(TYPES)) {
      for (let i = 0; i < count; i++) for (const mesh of MESHES) await this.#add({ mesh, type });
    }
    await this.converged();
  }

  /** The nodes that must detect a change of this node: the other members of its mesh, and its observers. */
  watchers(node) {
    return this.nodes.filter((other) => other !== node && mustList(other, node));
  }

  isObserver(watcher, node) {
    return watcher.mesh !== node.mesh;
  }

  /** Kills the node with SIGKILL. Resolves with a timestamp taken just before the signal was sent. */
  async kill(node) {
    this.nodes = this.nodes.filter((other) => other !== node);
    return node.host.kill();
  }

  /** Starts a killed node again, with the same identity. */
  respawn({ mesh, type, dataDir }) {
    return this.#add({ mesh, type, dataDir });
  }

  /** Waits until each node lists exactly the right members with their current generations, and suspects none. */
  converged() {
    return listEachOther(this.nodes, CONVERGE_TIMEOUT_MS);
  }

  async stop() {
    await this.#hosts.stop();
  }

  async #add({ mesh, type, dataDir }) {
    const seeds = (of) =>
      this.#random.sample(
        this.nodes.filter((node) => node.mesh === of).map(({ seed }) => seed),
        SEEDS,
      );
    const observe = type === "gateway" ? MESHES.filter((other) => other !== mesh) : [];
    const node = await this.#hosts.node({
      mesh,
      type,
      observe,
      seeds: [mesh, ...observe].flatMap(seeds),
      ...(dataDir === undefined ? {} : { dataDir }),
    });
    this.nodes.push(node);
    return node;
  }
}
