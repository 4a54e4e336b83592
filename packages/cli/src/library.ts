/** What this package adds to the library. Importing this entry loads none of the commands. */
export { startNode } from "./control/start-node.js";
export { COMMAND_VARIABLES } from "./terminal/variables.js";
