/** Errors, shares, quantities and small helpers. Nothing here knows of meshes or uses an API of Node.js. */
export { attempt, defined } from "./optional.js";
