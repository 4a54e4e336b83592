/** Starts nodes on a network inside this process. Call `close` at the end of the test. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MemoryNetwork } from "@meshwork/transport";
import type { MeshNode, NodeOptions } from "../api/types.js";
import { bootNode } from "../runtime/boot.js";

/**
 * Waits until `holds` returns true. The condition is checked at once, and after each change of the node's directory.
 */
export async function untilDirectory(node: MeshNode, holds: () => boolean): Promise<void> {
  const changes = node.directory.changes();
  while (!holds()) await changes.next();
  await changes.return?.();
}

export class MemoryNodes {
  readonly network: MemoryNetwork;
  readonly directory = mkdtempSync(join(tmpdir(), "meshwork-nodes-"));
  readonly #nodes: MeshNode[] = [];

  constructor(network = new MemoryNetwork()) {
    this.network = network;
  }

  /** Starts a node of mesh `m`. The node joins through the first node that this object has started. */
  async start(type: string, more: NodeOptions = {}): Promise<MeshNode> {
    const bindEndpoint = (id: string) => this.network.bind({ id, alpns: [] });
    const seeds = this.#nodes.slice(0, 1).map(({ seed }) => seed);
    const dataDir = join(this.directory, String(this.#nodes.length));
    const options = { mesh: "m", type, dataDir, seeds, sharedProcess: true, ...more };
    const node = await bootNode(options, { env: {}, bindEndpoint });
    this.#nodes.push(node);
    return node;
  }

  /** Starts two nodes that list each other. */
  async pair(): Promise<[MeshNode, MeshNode]> {
    const [a, b] = [await this.start("a"), await this.start("b")];
    for (const node of [a, b]) await untilDirectory(node, () => node.directory.size >= 2);
    return [a, b];
  }

  async close(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.close()));
    rmSync(this.directory, { recursive: true, force: true });
  }
}
