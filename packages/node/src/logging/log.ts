/**
 * The diagnostic log of a running node. Entries are published on a channel of `node:diagnostics_channel`, so logging
 * costs nothing while nobody listens. Errors that an operator has to act on do not appear in this log. They are
 * problems, which normally become process warnings (node-problems.ts).
 */
import { channel, subscribe, unsubscribe } from "node:diagnostics_channel";
import type { Logger } from "../api/types.js";

export const LOG_CHANNEL = "meshwork:log";

export const LOG_LEVELS = ["error", "warn", "info", "debug"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];
/** The formats in which the `mesh` command prints the log. */
export const LOG_FORMATS = ["text", "json"] as const;

export interface LogEntry {
  readonly level: LogLevel;
  /** Name of the node that reports. */
  readonly node: string;
  readonly message: string;
}

const entries = channel(LOG_CHANNEL);

/** Forwards the log entries of one node to a program's own logger. Returns a function that stops the forwarding. */
export function logTo(logger: Logger, node: string): () => void {
  const pass = (entry: unknown) => {
    const { level, node: source, message } = entry as LogEntry;
    if (source === node) logger[level](message);
  };
  subscribe(LOG_CHANNEL, pass);
  return () => void unsubscribe(LOG_CHANNEL, pass);
}

export const isLogRead = (): boolean => entries.hasSubscribers;

/** Publishes a log entry. `message` is called only if the log has a subscriber. */
export function log(level: LogLevel, node: string, message: () => string): void {
  if (entries.hasSubscribers) entries.publish({ level, node, message: message() } satisfies LogEntry);
}
