/** What this package adds to the library. Importing this entry loads none of the commands. */

export { COMMAND_VARIABLES } from "@meshwork/node/parts";
export { startNode } from "./control/start-node.js";
