/** Makes an append with the library's `idempotencyKey` look like an HTTP request, so that one judge serves both. */
import type { MeshError } from "@meshwork/base";
import type { VirtualNode } from "@meshwork/events/testing";
import { type HubWorld, TOPICS } from "./world.js";

interface Call {
  readonly key: string;
  readonly isBatch: boolean;
  readonly query: string;
}

export function callLibrary(world: HubWorld, node: VirtualNode, { key, isBatch, query }: Call, lines: string[]) {
  const copies = query.includes("copies") ? { copies: 1, timeoutMs: 2_000 } : {};
  const options = { idempotencyKey: key, ...copies };
  const labels = { key: query.includes("key") ? "till" : undefined };
  let [hasEnded, hasLeft, stored] = [false, false, 0];
  const call = {
    status: 201,
    /** The library warns once for each process, and not for each call. */
    get warnings(): string[] {
      return node.notices.flatMap(({ kind }) => (kind === "keys-lost" ? [kind] : []));
    },
    leave(): void {
      hasLeft = true;
    },
    /** Resolves with undefined if the program has died before the call ended. */
    async body(): Promise<string | undefined> {
      while (!hasEnded && !hasLeft && node.life.isAlive && world.phase !== "over") await world.mesh.sleep(100);
      return hasEnded && !hasLeft ? JSON.stringify({ stored }) : undefined;
    },
  };
  if (!node.life.isAlive) return call;
  const appending = isBatch
    ? node.appendAll(TOPICS.http, lines, { ...options, labels: () => labels })
    : node.append(TOPICS.http, lines[0], { ...options, ...labels });
  void appending
    .catch((error: MeshError) => {
      stored = error.stored ?? (error.message.includes("it still arrives") ? 1 : 0);
      // Some meshes have no other keeper, so a program accepts events that are stored without their copies.
      call.status = error.code === "MESH_E_OTHER_REQUEST" ? 422 : stored === lines.length ? 202 : 500;
    })
    .finally(() => {
      hasEnded = true;
    });
  return call;
}
