/** The default meshes and node types of a cluster that is started on this machine. */
import { MeshError } from "@meshwork/base";
import { isNodeType } from "@meshwork/protocol";
import { usage } from "../terminal/failure.js";

/** The console is an ordinary node of this type in the first mesh. */
export const CONSOLE_TYPE = "console";
export const DEFAULT_MESHES: readonly string[] = ["mesh1", "mesh2"];
export const DEFAULT_TYPES = "gateway=2,broker=3,compute=2,registry=2";

/**
 * The minimum size of a mesh of made-up members (`mesh up --synthetic`). Fewer members would not form a network of
 * gossip neighbours.
 */
export const MIN_SYNTHETIC_PER_MESH = 16;

/** Parses `gateway=2,broker=3`. Each type may occur only once. */
export function parseTypes(text: string): Map<string, number> {
  const types = new Map<string, number>();
  for (const part of text.split(",").map((piece) => piece.trim())) {
    const [type = "", count = "", ...rest] = part.split("=");
    if (rest.length > 0 || !/^\d{1,4}$/.test(count)) {
      throw usage(`--types ${JSON.stringify(part)}: write <type>=<count>, e.g. broker=3`);
    }
    if (!isNodeType(type)) throw new MeshError("MESH_E_BAD_TYPE", `--types ${JSON.stringify(type)}`);
    if (type === CONSOLE_TYPE) throw usage("--types: leave out console; exactly one is always started");
    if (types.has(type)) throw usage(`--types names ${type} twice`);
    types.set(type, Number(count));
  }
  return types;
}
