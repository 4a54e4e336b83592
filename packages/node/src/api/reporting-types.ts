/** A program chooses with these types where a node reports its telemetry and its log. */

/** The console that receives the node's traces and metrics, or your own OpenTelemetry SDK for its spans. */
export interface TelemetryOptions {
  readonly url?: string;
  readonly token?: string;
  readonly tracerProvider?: { getTracer(name: string, version?: string): object };
}

export interface Logger {
  debug(message: string): void;
  info(message: string): void;
  warn(message: string): void;
  error(message: string): void;
}
