/** What this package adds to the library. Importing this entry loads none of the commands. */

export type { TopicSchema, TopicSchemas, TypedEvents, TypedTable } from "@meshwork/events";
export { COMMAND_VARIABLES } from "@meshwork/node/parts";
export { startNode, type TypedNode } from "./control/start-node.js";
