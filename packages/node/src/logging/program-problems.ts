/** The problems of a node's options, and of the program that runs the node. */
import { problemKinds } from "@meshwork/base";

export const PROGRAM_PROBLEMS = problemKinds({
  "unknown-option": {
    policy: "mistake",
    code: "MESH_E_UNKNOWN_OPTION",
    severity: "warning",
    meaning: "An option or a variable has a name that the node does not know, so it has no effect.",
    advice: "Correct the name, or remove it.",
  },
  "bad-telemetry-variable": {
    policy: "mistake",
    code: "MESH_E_BAD_OPTION",
    severity: "warning",
    meaning: "An `OTEL_*` variable has a value that the node cannot use.",
    advice: "Give the variable a value of the form that the message names, or remove it.",
  },
  "open-mesh": {
    policy: "mistake",
    code: "MESH_E_OPEN_MESH",
    severity: "warning",
    meaning: "Other machines can reach this node, and its mesh admits everybody.",
    advice: "Close the mesh. If you trust the whole network, set `MESH_ALLOW_OPEN=1`.",
  },
  "unreachable-address": {
    policy: "mistake",
    code: "MESH_E_BAD_ADDRESS",
    severity: "warning",
    meaning: "The node advertises an external address, but listens only on loopback.",
    advice: "Set `MESH_BIND_ADDR`, for example to `0.0.0.0:4711`.",
  },
  "unsafe-worker-thread": {
    policy: "mistake",
    code: "MESH_E_WORKER_THREAD",
    severity: "warning",
    meaning: "A node runs in a worker thread without the native library, so terminating the thread aborts the process.",
    advice: "Run the node in the main thread, or close it before the thread ends.",
  },
  "handler-failed": {
    policy: "incident",
    code: "MESH_E_HANDLER_FAILED",
    severity: "warning",
    meaning: "The handler of a one-way message has thrown, and the sender does not know that.",
    advice: "Fix the handler. The log shows the stack.",
  },
  "listener-failed": {
    policy: "incident",
    code: "MESH_E_LISTENER_FAILED",
    severity: "warning",
    meaning: "A listener of a topic or of the directory has thrown.",
    advice: "Fix the listener. The log shows the stack.",
  },
  "reply-drops-fields": {
    policy: "mistake",
    code: "MESH_E_BAD_ARGUMENT",
    severity: "warning",
    meaning: "A handler returns an object with the field `body`, so the reply lacks the object's other fields.",
    advice: "Return `{ body: object }` instead.",
  },
  "late-stream-write": {
    policy: "mistake",
    code: "MESH_E_HANDLER_FAILED",
    severity: "warning",
    meaning: "A handler writes to its stream after its promise has resolved, so the caller misses those bytes.",
    advice: "Await all writes in the handler.",
  },
  "doubtful-rewind": {
    policy: "incident",
    code: "MESH_E_BAD_OPTION",
    severity: "note",
    meaning: "A rewind names a time in the future, or a reader that may be running.",
    advice: "Stop the reader or choose an earlier time, and rewind again.",
  },
  "collector-fails": {
    policy: "condition",
    code: "MESH_E_TELEMETRY",
    severity: "warning",
    linesPerHour: 10,
    meaning: "A collector refuses the node's traces or metrics, or has not answered for half a minute.",
    advice: "Check the collector, and the variable that the message names.",
    ends: "the collector accepts a batch",
  },
});
