/** Reports the state of `mesh node` to HTTP health probes and to systemd. */

import type { Problems } from "@meshwork/base";
import type { MeshNode } from "@meshwork/node";
import { readVariable } from "@meshwork/node/parts";
import type { Io } from "../terminal/io.js";
import { serveHealth } from "./health-server.js";
import { serviceManager } from "./service-manager.js";

/**
 * Starts reporting the node's state to HTTP health probes and to systemd. Call this before the node boots, so that the
 * probes get an answer during the boot.
 */
export async function watchOver(io: Io, problems: Problems) {
  const readiness = new Readiness();
  const address = readVariable(io.env, "MESH_HEALTH");
  if (address !== undefined) await serveHealth(address, readiness.obstacle);
  const systemd = serviceManager(io.env, problems);
  return {
    booted: (node: MeshNode, hasSeeds: boolean) => {
      readiness.booted(node, hasSeeds);
      systemd.ready(node.name);
    },
    stopping: () => {
      readiness.stopping();
      systemd.stopping();
    },
  };
}

/**
 * Decides whether a node is ready to be used. The node must have booted. If it has seeds, it must also have found a
 * neighbour. It stays ready if it later loses all neighbours, because it can still serve clients and rejoins by itself.
 */
export class Readiness {
  #obstacle: () => string | undefined = () => "the node is booting";

  /** Returns why the node is not ready, or undefined if it is ready. */
  readonly obstacle = (): string | undefined => this.#obstacle();

  booted(node: MeshNode, hasSeeds: boolean): void {
    let hadNeighbor = !hasSeeds;
    const look = () => {
      hadNeighbor ||= [node.mesh, ...node.observes].some((mesh) => node.neighbors(mesh).length > 0);
      if (hadNeighbor) unsubscribe();
    };
    // Check for neighbours whenever the directory changes, because a new neighbour causes such a change. This catches
    // even a neighbour that comes and goes between two health probes.
    const unsubscribe = node.directory.onChange(look);
    look();
    this.#obstacle = () => {
      look();
      return hadNeighbor ? undefined : "no neighbour yet: none of the seeds has answered";
    };
  }

  stopping(): void {
    this.#obstacle = () => "the node is leaving its mesh";
  }
}
