/** Sends a command to a running node, which executes it, and relays the command's output. */

import { MeshError } from "@meshwork/base";
import { relayed } from "../terminal/clean-output.js";
import { undecided } from "../terminal/failure.js";
import type { Io } from "../terminal/io.js";
import { type FromCommand, type FromNode, write } from "./messages.js";
import type { Conversation } from "./running-nodes.js";

/** Matches the environment variables that commands read. Only these variables are sent to the node. */
const VARIABLE = /^(MESH_|TZ$)/;

/**
 * Thrown if the node ended before the command printed anything. Another node can then run the command, if the command
 * is read-only.
 */
export class NodeEnded extends MeshError {
  constructor(name: string) {
    super("MESH_E_UNREACHABLE", `${name} has ended`);
  }
}

/** Matches the error, as text or JSON, that a command prints if its node is closing. */
const CLOSING = /^(error |\{"code":")MESH_E_CLOSED\b/;

/** Matches the error with which a node refuses a command or flag that it does not know. */
const UNKNOWN = /^(?:error |\{"code":")MESH_E_USAGE\b.*?unknown (?:command|option) '([\w-]+)/;

/**
 * A `mesh` command prints a warning if the node that runs it sends nothing for this long. Such a node is either
 * suspended or very busy.
 */
const SILENT_MS = 10_000;

/**
 * Runs the `mesh` command `args` inside a running node, and resolves with the exit code. If the node sends nothing for
 * 10 s, this function prints a warning and keeps waiting. If `mayRepeat` is set and the node ends before the command
 * has printed anything, this function throws `NodeEnded`, so that the caller can run the command again.
 */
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
    // Stop reading standard input, which would otherwise keep this process alive.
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
    // Stop the timer that warns about a silent node. Handling the message may have to wait for the terminal or the
    // user, and that wait is not the node's fault.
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
        // This process has parsed the same command line, so only an older node can find a part of it unknown.
        if (!hasPrinted && UNKNOWN.test(message.text)) {
          socket.destroy();
          throw undecided(
            `${greeting.name} runs an earlier version of meshwork, which does not know ${UNKNOWN.exec(message.text)![1]}`,
            "upgrade that node, choose another one with --node DIR, or use the spelling that the node's own `mesh help` shows",
          );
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
        // Do not await the next chunk of standard input. It may take hours to arrive, and this loop must still notice
        // if the node fails meanwhile.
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
