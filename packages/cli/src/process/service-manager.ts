/**
 * Reports the process's state to systemd (`sd_notify`), if the unit has `Type=notify`.
 *
 * NOTIFY_SOCKET is a Unix datagram socket, which Node.js cannot open, so each message is sent by running
 * `systemd-notify`. That command waits until systemd has read the message. The unit also needs `NotifyAccess=all`,
 * because the message comes from a child process. The periodic watchdog messages continue until `stopping` is called,
 * but do not keep the process alive.
 */
import { type ChildProcess, spawn } from "node:child_process";
import type { Problems } from "@meshwork/base";
import { CLI_PROBLEMS } from "../problem-table.js";

const SEND_LIMIT_MS = 5_000;

export function serviceManager(
  env: Readonly<Record<string, string | undefined>>,
  problems: Problems,
): { ready(status: string): void; stopping(): void } {
  if (!env.NOTIFY_SOCKET) return { ready: () => {}, stopping: () => {} };
  let watchdog: NodeJS.Timeout | undefined;
  const fail = (why: string) =>
    problems.raise(CLI_PROBLEMS["systemd-not-told"], "", `systemd was not told of the node's state: ${why}`);
  const send = (...args: string[]) => {
    let child: ChildProcess;
    try {
      child = spawn("systemd-notify", args, { env, stdio: "ignore", timeout: SEND_LIMIT_MS });
    } catch (error) {
      // `spawn` throws if the permission model of Node.js forbids child processes. Log a warning, and carry on.
      return fail((error as Error).message);
    }
    child.once("error", (error) => fail(error.message));
    child.once("exit", (code, signal) => {
      if (code === 0) problems.clear(CLI_PROBLEMS["systemd-not-told"], "");
      else fail(`systemd-notify ended with ${signal ?? code}`);
    });
    child.unref();
  };
  return {
    ready: (status) => {
      send("--ready", `--status=${status}`);
      const limitMs = Number(env.WATCHDOG_USEC) / 1_000;
      if (limitMs > 0) watchdog = setInterval(() => send("WATCHDOG=1"), limitMs / 2).unref();
    },
    stopping: () => {
      clearInterval(watchdog);
      send("STOPPING=1");
    },
  };
}
