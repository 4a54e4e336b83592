/**
 * A node that runs in a host process (node-hosts.mjs). This class collects the changes of the node's directory and sends it requests.
 *
 * @typedef {object} Change A change that the node's own directory reported.
 * @property {"joined" | "updated" | "left" | "suspected" | "refuted" | "dead" | "expired" | "lagged" | "first-neighbor"} kind
 * @property {string} id
 * @property {string} mesh
 * @property {number} generation
 * @property {number} sequence
 * @property {readonly string[]} [by]
 * @property {number} atMs
 *
 * @typedef {object} Entry An entry of the node's directory.
 * @property {string} id
 * @property {string} name
 * @property {string} mesh
 * @property {string} state
 * @property {boolean} suspected
 * @property {number} generation
 * @property {number} sequence
 * @property {readonly string[]} addresses
 */

import { HANG_LIMIT_MS } from "./wait.mjs";

/** The maximum number of directory changes that are recorded per node. A node in a benchmark sees a few thousand. */
const MAX_CHANGES = 50_000;

/** The kinds of changes after which a member is no longer listed. */
export const GONE = ["dead", "left", "expired"];

/** A handle for a node that runs in a child process. After a restart, the same node gets a new `HostedNode`. */
export class HostedNode {
  id = "";
  name = "";
  mesh = "";
  type = "";
  /** The other meshes whose members the node lists. @type {readonly string[]} */
  observes = [];
  seed = "";
  bootMs = 0;
  /** @type {readonly string[]} */
  addresses = [];
  /** The ids that the node listed when it became ready. @type {readonly string[]} */
  known = [];
  /** The ids that the node lists, according to the changes so far. @type {Set<string>} */
  listed = new Set();
  /** @type {Change[]} */
  changes = [];
  /** @type {Set<(change: Change) => void>} */
  #waiting = new Set();

  /**
   * @param {import("./node-hosts.mjs").Host} host
   * @param {number} slot
   * @param {string} dataDir
   */
  constructor(host, slot, dataDir) {
    this.host = host;
    this.slot = slot;
    this.dataDir = dataDir;
  }

  /**
   * Stores the node's details, such as its id and addresses, which the child process reports once the node is ready.
   */
  ready(info) {
    Object.assign(this, info);
    for (const id of this.known) this.listed.add(id);
  }

  note(change) {
    if (this.changes.length >= MAX_CHANGES) throw new Error(`${this.name} reported more than ${MAX_CHANGES} changes`);
    this.changes.push(change);
    if (change.kind === "joined") this.listed.add(change.id);
    else if (GONE.includes(change.kind)) this.listed.delete(change.id);
    for (const waiting of [...this.#waiting]) waiting(change);
  }

  /**
   * Resolves with the first change to the node's directory since `sinceMs` for which `fits` returns true. Waits if
   * there is no such change yet.
   * @param {string} what
   * @param {(change: Change) => boolean} fits
   * @param {{ sinceMs?: number, timeoutMs?: number }} [options]
   * @returns {Promise<Change>}
   */
  async until(what, fits, { sinceMs = 0, timeoutMs = HANG_LIMIT_MS } = {}) {
    const matches = (change) => change.atMs >= sinceMs && fits(change);
    const found = this.changes.find(matches);
    if (found !== undefined) return found;
    let stop = () => {};
    try {
      return await new Promise((resolve, reject) => {
        const waiting = (change) => matches(change) && resolve(change);
        const since = this.changes.filter((change) => change.atMs >= sinceMs).map(({ kind }) => kind);
        const timer = setTimeout(
          () => reject(new Error(`${this.name}: ${what}: not within ${timeoutMs} ms (before: ${since.slice(-20)})`)),
          timeoutMs,
        );
        stop = () => {
          clearTimeout(timer);
          this.#waiting.delete(waiting);
        };
        this.#waiting.add(waiting);
        this.host.exited.then(() => reject(new Error(`${this.name} ended while waiting: ${what}`)));
      });
    } finally {
      stop();
    }
  }

  /** @param {{ id: string, name: string }} other */
  async untilListed(other) {
    const joins = ({ kind, id }) => kind === "joined" && id === other.id;
    if (!this.listed.has(other.id)) await this.until(`lists ${other.name}`, joins);
  }

  /**
   * Runs the function named `kind` in the node's process. The object `WORK` in node-host.mjs defines these functions.
   * @param {string} kind
   * @param {object} [input]
   */
  call(kind, input) {
    return this.host.call(kind, this.slot, input);
  }

  /** @returns {Promise<readonly Entry[]>} */
  directory() {
    return this.call("directory");
  }

  /** @returns {Promise<readonly { id: string, generation: number, state: string, by: readonly string[] }[]>} */
  departed() {
    return this.call("departed");
  }

  /** @returns {Promise<readonly string[]>} */
  neighbors() {
    return this.call("neighbors");
  }

  stats() {
    return this.call("stats");
  }

  /**
   * Returns a ticket.
   * @param {import("meshwork").InviteOptions} [options]
   * @returns {Promise<string>}
   */
  invite(options = {}) {
    return this.call("invite", { options });
  }

  /**
   * Publishes a charter, and resolves with the time just before it was published.
   * @param {{ bytes: Uint8Array }} charter
   * @returns {Promise<{ atMs: number }>}
   */
  publish({ bytes }) {
    return this.call("publish", { charter: Buffer.from(bytes).toString("base64") });
  }

  /**
   * Resolves with the time at which the node has no connection any more.
   * @returns {Promise<{ atMs: number }>}
   */
  untilAlone() {
    return this.call("untilAlone");
  }

  /** @returns {Promise<{ mode: "open" | "ask" | "closed", serial: number, linksSerial: number }>} */
  admission() {
    return this.call("admission");
  }

  /**
   * @param {string} target
   * @param {string} body
   * @param {{ timeoutMs?: number }} [options]
   * @returns {Promise<string>}
   */
  request(target, body, options) {
    return this.call("request", { target, body, options });
  }

  /**
   * Returns why the node closed, or undefined while it runs.
   * @returns {Promise<{ failure?: { code: string } } | undefined>}
   */
  closed() {
    return this.call("closed");
  }

  /**
   * Resolves with the time at which the node began to leave.
   * @returns {Promise<{ atMs: number }>}
   */
  close(reason = "test") {
    return this.call("close", { reason });
  }
}

/**
 * Counts the connected components of these nodes' gossip graph. Two nodes count as neighbours even if only one of them
 * reports it.
 * @param {readonly HostedNode[]} nodes
 * @returns {Promise<number>}
 */
export async function countComponents(nodes) {
  const neighbors = await Promise.all(nodes.map((node) => node.neighbors()));
  const component = new Map(nodes.map(({ id }) => [id, id]));
  const rootOf = (id) => {
    let root = id;
    while (component.get(root) !== root) root = component.get(root);
    return root;
  };
  for (const [i, { id }] of nodes.entries()) {
    for (const peer of neighbors[i]) if (component.has(peer)) component.set(rootOf(peer), rootOf(id));
  }
  return new Set(nodes.map(({ id }) => rootOf(id))).size;
}
