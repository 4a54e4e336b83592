/**
 * Notices when the connection to a neighbour switches between a direct path and a relay. iroh has no event for this, so
 * the paths are polled on each call of `look`. Polling one path takes 12 µs, so only gossip neighbours are polled.
 *
 * `NodeNetwork` owns this object. An entry is removed when its peer is no longer a neighbour.
 */
import type { Transport } from "@meshwork/transport";
import type { NetworkPath } from "../api/types.js";

export class PathWatch {
  readonly #transport: Transport;
  readonly #neighbors: () => readonly string[];
  readonly #onChanged: (id: string, path: NetworkPath) => void;
  /** Maps each neighbour to the URL of its relay, or to an empty string if the path is direct. */
  readonly #relays = new Map<string, string>();

  /** `neighbors` returns the ids of the neighbours in all meshes. */
  constructor(
    transport: Transport,
    neighbors: () => readonly string[],
    onChanged: (id: string, path: NetworkPath) => void,
  ) {
    this.#transport = transport;
    this.#neighbors = neighbors;
    this.#onChanged = onChanged;
  }

  get size(): number {
    return this.#relays.size;
  }

  look(): void {
    const ids = new Set(this.#neighbors());
    for (const id of this.#relays.keys()) if (!ids.has(id)) this.#relays.delete(id);
    for (const id of ids) this.lookAt(id);
  }

  /**
   * Checks the path to one neighbour, and reports any change. The first call for a neighbour only records the path.
   * Make that call as soon as a neighbour is added, or a quick switch from a relay to a direct path would go unnoticed.
   */
  lookAt(id: string): void {
    const path = this.#transport.peer(id)?.path;
    // Skip a neighbour that has no connection. It will soon be reconnected or stop being a neighbour.
    if (path === undefined) return;
    const relay = path.kind === "relay" ? path.address : "";
    const before = this.#relays.get(id);
    this.#relays.set(id, relay);
    if (before !== undefined && before !== relay) this.#onChanged(id, path);
  }

  /** Returns the relay's URL for each neighbour that is reached through a relay. */
  relayed(): Record<string, string> {
    return Object.fromEntries([...this.#relays].filter(([, relay]) => relay !== ""));
  }
}
