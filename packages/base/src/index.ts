/** Errors, shares, quantities and small helpers. Nothing here knows of meshes or uses an API of Node.js. */
export { backOffMs } from "./back-off.js";
export { isLoopback } from "./loopback.js";
export { attempt, defined } from "./optional.js";
export { RepeatLimit } from "./repeat-limit.js";
