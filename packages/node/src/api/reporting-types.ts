/** Defines the public types with which a program chooses where a node sends its telemetry and its log. */

/**
 * Says where the node sends its telemetry. A console can receive the node's traces and metrics, or your own
 * OpenTelemetry SDK can receive the node's spans.
 */
export interface TelemetryOptions {
  /** The URL of the console that receives traces and metrics. Default: MESH_TELEMETRY_URL. */
  readonly url?: string;
  /** The `telemetryToken` from the console's file `console.json`. Default: MESH_TELEMETRY_TOKEN. */
  readonly token?: string;
  /** The tracer provider of your own OpenTelemetry SDK, which then gets the node's spans. Default: none. */
  readonly tracerProvider?: { getTracer(name: string, version?: string): object };
}

export interface Logger {
  /** Receives details that help to find a fault. */
  debug(message: string): void;
  /** Receives messages about normal operation. */
  info(message: string): void;
  /** Receives warnings. */
  warn(message: string): void;
  /** Receives errors. */
  error(message: string): void;
}
