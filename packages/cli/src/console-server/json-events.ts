/** Prints the events with which `mesh console --json` and `mesh up --json` report their start to programs. */
import type { Io } from "../terminal/io.js";

export function jsonEvents(io: Io) {
  const emit = (event: string, fields: object): void => io.out(`${JSON.stringify({ event, ...fields })}\n`);
  return {
    emit,
    started: ({ pid, consolePid, url, token }: { pid: number; consolePid: number; url: string; token: string }) => {
      // The `started` line contains the console's token, because programs that read this output need the token. If the
      // output goes to a file, make that file private first.
      io.keepPrivate?.();
      emit("started", { pid, consolePid, url, token });
    },
    node: ({ name, pid, bootMs }: { name: string; pid: number; bootMs: number }) =>
      emit("node", { name, pid, bootMs: Math.round(bootMs * 10) / 10 }),
  };
}
