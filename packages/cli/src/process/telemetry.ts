import { isTelemetryDisabled, VERSION } from "@meshwork/node";
import { createTelemetry, type Telemetry, type TelemetryOptions } from "@meshwork/telemetry";

/**
 * Telemetry for the launcher and for the console's HTTP server, which are not nodes. Both send their spans to the
 * console.
 */
export function processTelemetry(
  env: Readonly<Record<string, string | undefined>>,
  url: string | undefined,
  token: string | undefined,
  who: Omit<TelemetryOptions, "serviceVersion" | "sinks">,
): Telemetry {
  const headers = token ? { authorization: `Bearer ${token}` } : {};
  const sinks = url === undefined || isTelemetryDisabled(env) ? [] : [{ name: "console", url, headers }];
  return createTelemetry({ ...who, serviceVersion: VERSION, metricsIntervalMs: 0, sinks });
}
