/** Prepares the sinks of `mesh node`. Their code is loaded only if a sink is configured. */
import type { MeshNode } from "@meshwork/node";
import { readVariable } from "@meshwork/node/parts";
import type { Io } from "../terminal/io.js";

/** Checks the settings, and returns a function that starts the sinks. Throws MESH_E_BAD_OPTION. */
export async function prepareSinks(io: Io): Promise<(node: MeshNode) => void> {
  if (readVariable(io.env, "MESH_SINK") === undefined) {
    if (readVariable(io.env, "MESH_SINK_URL") !== undefined)
      io.err("warning: MESH_SINK_URL has no effect, because MESH_SINK names no topic\n");
    return () => {};
  }
  const sinks = (await import("../sink/settings.js")).configuredSinks(io);
  const { startSinks } = await import("../sink/service.js");
  return (node) => startSinks(node, sinks, io);
}
