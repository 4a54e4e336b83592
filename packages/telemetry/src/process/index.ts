/**
 * Helpers that identify processes and handle stop signals. They are in the telemetry package because both `node` and
 * `supervisor` use them, and neither of those packages may import the other.
 */

export {
  isRunning,
  isSameProcess,
  markOf,
  ownMark,
  type ProcessInfo,
  type ProcessMark,
  parseMark,
  parsePs,
  parseStat,
  readProcess,
  readStartTime,
  signalExactly,
} from "./identity.js";
export { findPortOwner } from "./port-owner.js";
export { isFile, restoreDefaultSignals, stopSignals } from "./stop-signals.js";
