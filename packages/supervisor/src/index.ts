/** Exports the launcher's `Supervisor`, and the functions with which its child processes connect to it. */
export { watchAncestors } from "./ancestors.js";
export { connectSupervisor, type Link, type OperationTable, type SupervisorOperations } from "./console-link.js";
export type { ConsoleProcess } from "./console-process.js";
export { SUPERVISOR_ERRORS } from "./errors.js";
export { baseEnvironment, nodeEnvironment } from "./node-environment.js";
export { NodeProcess } from "./node-process.js";
export { connectParent } from "./parent-link.js";
export { onStopSignals } from "./stop-signals.js";
export { Supervisor } from "./supervisor.js";
export type * from "./types.js";
