/**
 * Runs the sinks that a node's settings configure. These sinks retry after every error, so a database problem never
 * stops the node.
 */
import { channel } from "node:diagnostics_channel";
import { LOG_CHANNEL, type LogEntry, type MeshNode } from "@meshwork/node";
import type { SinkSettings } from "@meshwork/postgres";
import type { Io } from "../terminal/io.js";
import { inWords, type SinkMessage } from "./messages.js";
import { runSink } from "./node-sinks.js";

const PROGRESS_MS = 10_000;

export function startSinks(node: MeshNode, sinks: readonly SinkSettings[], io: Io): void {
  const log = channel(LOG_CHANNEL);
  for (const settings of sinks) {
    const print = ({ level, message: text }: Pick<SinkMessage, "level" | "message">): void => {
      const message = `sink ${settings.label}: ${text}`;
      if (log.hasSubscribers) log.publish({ level, node: node.name, message } satisfies LogEntry);
      else io.err(`${level === "warn" ? "warning: " : ""}${message}\n`);
    };
    runSink(node, settings, { report: inWords(print, PROGRESS_MS) }).catch((error: Error) =>
      print({ level: "warn", message: `it cannot start: ${error.message}` }),
    );
  }
}
