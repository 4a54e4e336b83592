/**
 * The public API of the library.
 *
 * @module meshwork
 */

export { MESH_ERRORS, MeshError, type MeshErrorCode } from "@meshwork/base";
export {
  COMMAND_VARIABLES,
  startNode,
  type TopicSchema,
  type TopicSchemas,
  type TypedEvents,
  type TypedNode,
  type TypedTable,
} from "@meshwork/cli/library";
export type * from "@meshwork/node";
export { DELETION, NODE_VARIABLES, stopOnSignals, VERSION } from "@meshwork/node";
