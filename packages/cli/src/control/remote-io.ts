/**
 * Implements `Io` for a command that runs inside a node. It relays input and output over the socket to the process that
 * has the user's terminal.
 */
import type { Socket } from "node:net";
import { drained, type Io } from "../terminal/io.js";
import { type FromCommand, type Order, write } from "./messages.js";

export function remoteIo(socket: Socket, order: Order, messages: AsyncGenerator<FromCommand>): Io {
  const ended = new AbortController();
  const gone = new AbortController();
  const answers = new Map<FromCommand["kind"], (message: FromCommand) => void>();
  void (async () => {
    for await (const message of messages) {
      if (message.kind === "interrupt") ended.abort();
      answers.get(message.kind)?.(message);
      answers.delete(message.kind);
    }
  })()
    .catch(() => {})
    .finally(() => {
      ended.abort();
      gone.abort();
    });
  const { args: _, answers: hasAnswers, sendsInputParts, ...place } = order;
  /**
   * Sends a question to the process that has the user's terminal, and resolves with the answer. Rejects when `signal`
   * aborts. The default signal aborts if the command is interrupted or that process is gone.
   */
  const ask = <K extends FromCommand["kind"]>(kind: K, question: Parameters<typeof write>[1], signal = ended.signal) =>
    new Promise<Extract<FromCommand, { kind: K }>>((resolve, reject) => {
      signal.throwIfAborted();
      const onAbort = () => reject(signal.reason);
      signal.addEventListener("abort", onAbort, { once: true });
      answers.set(kind, (message) => {
        signal.removeEventListener("abort", onAbort);
        resolve(message as Extract<FromCommand, { kind: K }>);
      });
      write(socket, question);
    });
  /**
   * Yields the command's standard input chunk by chunk. The chunks come from the `mesh` process in the user's terminal.
   * The caller needs no way to abort this generator, because that process ends the input when the command is
   * interrupted or ends.
   */
  async function* readInputParts(): AsyncGenerator<Uint8Array> {
    for (;;) {
      const { base64, error } = await ask("input-part", { kind: "input-part" }, gone.signal);
      if (error !== undefined) throw new Error(error);
      if (base64 === "") return;
      yield Buffer.from(base64, "base64");
    }
  }
  return {
    ...place,
    out: (text) => write(socket, { kind: "out", text }),
    err: (text) => write(socket, { kind: "err", text }),
    flushed: async () => {
      if (socket.writableNeedDrain) await drained(socket, ended.signal);
    },
    readInput: async () => Buffer.from((await ask("input", { kind: "input" })).base64, "base64"),
    ...(sendsInputParts && { readInputParts }),
    ...(hasAnswers && {
      confirm: async (question: string) => (await ask("confirmed", { kind: "confirm", question })).yes,
    }),
    untilInterrupted: () => {
      write(socket, { kind: "interruptible" });
      return ended.signal;
    },
  };
}
