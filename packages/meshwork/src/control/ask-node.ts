/** Runs a command in the node that answers it, and prints what it prints. */

import { MeshError } from "@meshwork/protocol";
import { relayed } from "../terminal/clean-output.js";
import type { Io } from "../terminal/io.js";
import { type FromCommand, type FromNode, write } from "./messages.js";
import type { Conversation } from "./running-nodes.js";

/** The variables that commands read. Others stay here. */
const VARIABLE = /^(MESH_|TZ$)/;

/** The node has ended before it printed anything. Another one can run the command, if it changes nothing. */
export class NodeEnded extends MeshError {
  constructor(name: string) {
    super("MESH_E_UNREACHABLE", `${name} has ended`);
  }
}

/** What a command prints in a node that closes, as text and as JSON. */
const CLOSING = /^(error |\{"code":")MESH_E_CLOSED\b/;

/** A node that says nothing for so long is stopped or very busy. */
const SILENT_MS = 10_000;

/** Resolves with the exit code. Waits for a silent node as long as it runs, and says so. With `mayRepeat`, throws `NodeEnded`. */
export async function askNode(
  conversation: Conversation,
  args: readonly string[],
  io: Io,
  mayRepeat = false,
): Promise<number> {
  const stopInput = new AbortController();
  try {
    return await converse(conversation, args, io, { mayRepeat, stopInput });
  } finally {
    // An open standard input would keep this process alive.
    stopInput.abort();
  }
}

async function converse(
  { socket, messages, greeting }: Conversation,
  args: readonly string[],
  io: Io,
  { mayRepeat, stopInput }: { readonly mayRepeat: boolean; readonly stopInput: AbortController },
): Promise<number> {
  const { pid, cwd, interactive, columns, colour, goesToFile = false, confirm } = io;
  const env = Object.fromEntries(Object.entries(io.env).filter(([name]) => VARIABLE.test(name)));
  const abilities = { answers: confirm !== undefined, sendsInputParts: io.readInputParts !== undefined };
  write(socket, { args, pid, cwd, env, interactive, columns, colour, goesToFile, ...abilities });
  let inputParts: AsyncIterator<Uint8Array> | undefined;
  const onInterrupt = () => {
    write(socket, { kind: "interrupt" });
    stopInput.abort();
  };
  const onSilence = () =>
    io.err(`${greeting.name} is silent; it may be stopped (Ctrl+Z) or busy. Still waiting for it\n`);
  const startWatch = () => (greeting.beats ? setTimeout(onSilence, SILENT_MS) : undefined);
  let watch = startWatch();
  let hasPrinted = false;
  for await (const message of messages as AsyncGenerator<FromNode>) {
    // This terminal, or its user, may take its time.
    clearTimeout(watch);
    switch (message.kind) {
      case "out":
        hasPrinted = true;
        io.out(relayed(message.text));
        await io.flushed();
        break;
      case "err":
        if (mayRepeat && !hasPrinted && CLOSING.test(message.text)) {
          socket.destroy();
          throw new NodeEnded(greeting.name);
        }
        hasPrinted = true;
        io.err(relayed(message.text));
        break;
      case "confirm":
        write(socket, { kind: "confirmed", yes: (await confirm?.(message.question)) ?? false });
        break;
      case "input":
        write(socket, { kind: "input", base64: Buffer.from(await io.readInput()).toString("base64") });
        break;
      case "input-part":
        inputParts ??= io.readInputParts!(stopInput.signal)[Symbol.asyncIterator]();
        // The input may stay silent for hours, and the node can fail meanwhile. So this loop does not wait for it.
        void nextPartOf(inputParts).then((part) => write(socket, part));
        break;
      case "interruptible":
        io.untilInterrupted().addEventListener("abort", onInterrupt, { once: true });
        break;
      case "exit":
        socket.destroy();
        return message.code;
    }
    watch = startWatch();
  }
  clearTimeout(watch);
  if (mayRepeat && !hasPrinted) throw new NodeEnded(greeting.name);
  throw new MeshError("MESH_E_UNREACHABLE", `${greeting.name} has ended`);
}

async function nextPartOf(parts: AsyncIterator<Uint8Array>): Promise<FromCommand> {
  try {
    const { done, value } = await parts.next();
    return { kind: "input-part", base64: done ? "" : Buffer.from(value).toString("base64") };
  } catch (error) {
    return { kind: "input-part", base64: "", error: (error as Error).message };
  }
}
