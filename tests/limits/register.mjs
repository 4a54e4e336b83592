/** Installs the module hook of edits.mjs. The tests and the processes that they start load this file first. */
import { register } from "node:module";

// Vitest's main process loads no built files, and a hook would only slow it down.
if (process.env.VITEST) register("./edits.mjs", import.meta.url);
