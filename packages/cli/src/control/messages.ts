/**
 * The messages between the `mesh` process in a user's terminal and the node that runs the user's command. Each line
 * holds one JSON value.
 *
 * The node first describes itself in a `Greeting`. The `mesh` process answers with an `Order`, which holds the
 * command's arguments. Then the node sends the command's output, and finally its exit code.
 */

import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import type { ProblemList } from "@meshwork/base";
import type { Finding, Remains } from "@meshwork/events";
import type { MeshNode } from "@meshwork/node";
import type { Io } from "../terminal/io.js";

export interface Greeting extends Pick<MeshNode, "name" | "mesh" | "observes" | "dataDir"> {
  readonly version: string;
  /** Whether the node sends heartbeats (`alive` messages) while a command runs. Nodes of earlier versions do not. */
  readonly beats?: boolean;
  /** Whether the node takes `Findings`. Nodes of earlier versions do not. */
  readonly repairs?: boolean;
  /** The node's open problems. Nodes of earlier versions have no such list. */
  readonly problems?: ProblemList;
  /** The names of the meshes that are linked with the node's mesh. */
  readonly links?: readonly string[];
}

export interface Order extends Pick<Io, "pid" | "cwd" | "env" | "interactive" | "columns" | "colour" | "goesToFile"> {
  readonly args: readonly string[];
  /** Whether the command has a terminal on which the user can answer a yes/no question. */
  readonly answers: boolean;
  /**
   * Whether the `mesh` process in the user's terminal can stream standard input in `input-part` messages. Earlier
   * versions cannot.
   */
  readonly sendsInputParts?: boolean;
}

/** A check command sends its findings instead of an `Order`. The node answers with the message `repaired`. */
export interface Findings {
  readonly findings: readonly Finding[];
}

export type FromNode =
  | { readonly kind: "repaired"; readonly remains: readonly Remains[] }
  | { readonly kind: "out" | "err"; readonly text: string }
  | { readonly kind: "confirm"; readonly question: string }
  /** Asks the `mesh` process in the user's terminal for all of standard input. */
  | { readonly kind: "input" }
  /** Asks the `mesh` process in the user's terminal for the next chunk of standard input. */
  | { readonly kind: "input-part" }
  /**
   * The command that runs in the node now handles Ctrl+C itself. The `mesh` process in the user's terminal must forward
   * Ctrl+C instead of exiting.
   */
  | { readonly kind: "interruptible" }
  /** A heartbeat, which shows that the command is still running. */
  | { readonly kind: "alive" }
  | { readonly kind: "exit"; readonly code: number };

export type FromCommand =
  | { readonly kind: "confirmed"; readonly yes: boolean }
  | { readonly kind: "input"; readonly base64: string }
  /**
   * A chunk of standard input. An empty chunk marks the end of the input. After Ctrl+C, the `mesh` process in the
   * user's terminal sends the bytes that it has already read, and then an empty chunk.
   */
  | { readonly kind: "input-part"; readonly base64: string; readonly error?: string }
  | { readonly kind: "interrupt" };

export function write(socket: Socket, message: Greeting | Order | Findings | FromNode | FromCommand): void {
  if (socket.writable) socket.write(`${JSON.stringify(message)}\n`);
}

/**
 * Yields the messages until the connection ends. The length of a line is not limited, because only the operating-system
 * user that runs the node can connect.
 */
export async function* read<T>(socket: Socket): AsyncGenerator<T, undefined> {
  if (socket.destroyed) return;
  const lines = createInterface({ input: socket });
  // A destroyed socket never emits `end`, so readline would otherwise wait forever.
  socket.once("close", () => lines.close());
  for await (const line of lines) yield JSON.parse(line) as T;
}
