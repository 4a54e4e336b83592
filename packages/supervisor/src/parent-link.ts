/**
 * The child's end of the IPC protocol with the supervisor (child-protocol.ts). Node processes and the console use it to
 * talk to the supervisor that started them. If the channel breaks, the launcher has died, so the child exits.
 */
import { Socket } from "node:net";
import { type ChildMessage, isParentMessage, type ParentMessage } from "./child-protocol.js";
import { failureOf } from "./errors.js";
import type { ReadyInfo } from "./types.js";

/** Exit code of a child whose supervisor is gone. */
const EXIT_ORPHANED = 70;

/** Returns undefined if this process was not started by a supervisor. */
export function connectParent() {
  const send = process.send?.bind(process);
  if (send === undefined || !process.connected) return undefined;
  process.on("disconnect", () => process.exit(EXIT_ORPHANED));
  const post = (message: ChildMessage): Promise<void> =>
    new Promise((resolve) => {
      // Ignore errors from `send`. They mean that the channel is broken, and the `disconnect` handler above then ends
      // this process.
      try {
        send(message, undefined, undefined, () => resolve());
      } catch {
        resolve();
      }
    });
  const at = (slot: string | undefined): { slot?: string } => (slot === undefined ? {} : { slot });
  return {
    step: (step: string, slot?: string) => void post({ kind: "step", step, ...at(slot) }),
    ready: (info: Omit<ReadyInfo, "pid">, slot?: string) => {
      const { id, name, mesh, type, addresses, seed, bootMs, bootTraceId } = info;
      const own = { id, name, mesh, type, addresses, seed, bootMs, bootTraceId };
      return post({ kind: "ready", ...own, pid: process.pid, ...at(slot) });
    },
    /** Reports an error, with its code and hint if it has them. Wait for the promise before you exit, or the message may be lost. */
    failed: (error: unknown, slot?: string) => post({ kind: "failed", ...failureOf(error), ...at(slot) }),
    stopped: (slot?: string) => post({ kind: "stopped", ...at(slot) }),
    listening: (url: string, port: number) => post({ kind: "listening", url, port }),
    onMessage: (listener: (message: ParentMessage) => void) => {
      process.on("message", (raw) => {
        if (isParentMessage(raw)) listener(raw);
      });
    },
    /** Receives connections that the launcher accepted for this process. */
    onConnection: (listener: (socket: Socket) => void) => {
      process.on("message", (_, handle) => {
        if (handle instanceof Socket) listener(handle);
      });
    },
  };
}
