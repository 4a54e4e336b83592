/**
 * The public API of the library.
 *
 * @module meshwork
 */
export type * from "@meshwork/node";
export { DELETION, NODE_VARIABLES, stopOnSignals, VERSION } from "@meshwork/node";
export { MESH_ERRORS, MeshError, type MeshErrorCode } from "@meshwork/protocol";
export { startNode } from "./control/start-node.js";
export { COMMAND_VARIABLES } from "./terminal/variables.js";
