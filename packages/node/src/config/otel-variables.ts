/**
 * Reads the standard OpenTelemetry variables (`OTEL_*`), following the OpenTelemetry specification.
 *
 * These variables are often set for all programs of a machine, and may not be meant for meshwork. An invalid value
 * therefore never stops a node. It causes a warning, and the default applies.
 */
import { MeshError, readQuantity } from "@meshwork/base";
import { processProblems } from "@meshwork/base/system";
import { publicUrl, type TelemetrySink } from "@meshwork/telemetry";
import { NODE_PROBLEMS } from "../problem-table.js";
import { quantityOf } from "./settings.js";
import { type Environment, NODE_VARIABLES, type NodeVariable, readVariable } from "./variables.js";

/**
 * The supported values of OTEL_TRACES_SAMPLER. A sampler without `ratio` reads its ratio from OTEL_TRACES_SAMPLER_ARG.
 */
const SAMPLERS: Readonly<Record<string, { readonly ratio?: number; readonly byParent: boolean }>> = {
  always_on: { ratio: 1, byParent: false },
  always_off: { ratio: 0, byParent: false },
  traceidratio: { byParent: false },
  parentbased_always_on: { ratio: 1, byParent: true },
  parentbased_always_off: { ratio: 0, byParent: true },
  parentbased_traceidratio: { byParent: true },
};
const MAX_TIMEOUT_MS = 600_000;
const MAX_INTERVAL_MS = 3_600_000;

export function otelOptions(env: Environment) {
  const isDisabled = isTelemetryDisabled(env);
  const name = readVariable(env, "OTEL_SERVICE_NAME");
  const sampler = samplerOf(env);
  return {
    isDisabled,
    /** The OpenTelemetry collector that the user has configured, if any. */
    collector: isDisabled ? undefined : collectorOf(env),
    sampleRatio: isDisabled ? 0 : (sampler.ratio ?? numberOf(env, "OTEL_TRACES_SAMPLER_ARG", 0, 1) ?? 1),
    samplesByParent: sampler.byParent,
    metricsIntervalMs: isDisabled ? 0 : (numberOf(env, "OTEL_METRIC_EXPORT_INTERVAL", 0, MAX_INTERVAL_MS) ?? 60_000),
    resourceAttributes: {
      ...pairsOf(env, "OTEL_RESOURCE_ATTRIBUTES", () => true),
      ...(name !== undefined && { "service.name": name }),
    },
  };
}

/** Warns of exporter variables that a node ignores. An application may have set them for its own OpenTelemetry SDK. */
export function warnOfUnsupported(env: Environment): void {
  for (const [name, value] of Object.entries(env)) {
    if (!/^OTEL_EXPORTER_OTLP_(?!LOGS_)/.test(name) || name in NODE_VARIABLES) continue;
    const isWhatNodesDo = /^\s*(http\/protobuf|none)?\s*$/.test(value ?? "");
    if (!isWhatNodesDo) warnOf(`${name} has no effect on a node`);
  }
}

/** Whether OTEL_SDK_DISABLED turns off the telemetry of this process, be it a node or the launcher. */
export function isTelemetryDisabled(env: Environment): boolean {
  const text = readVariable(env, "OTEL_SDK_DISABLED")?.toLowerCase() ?? "false";
  if (text !== "true" && text !== "false") warnOfValue("OTEL_SDK_DISABLED", text, "true or false");
  return text === "true";
}

function samplerOf(env: Environment): { readonly ratio?: number; readonly byParent: boolean } {
  const text = readVariable(env, "OTEL_TRACES_SAMPLER");
  if (text === undefined) return { byParent: true };
  if (Object.hasOwn(SAMPLERS, text)) return SAMPLERS[text]!;
  warnOfValue("OTEL_TRACES_SAMPLER", text, `one of ${Object.keys(SAMPLERS).join(", ")}`);
  return { byParent: true };
}

function collectorOf(env: Environment): TelemetrySink | undefined {
  const url = urlOf(env, "OTEL_EXPORTER_OTLP_ENDPOINT")?.replace(/\/+$/, "");
  const tracesUrl = urlOf(env, "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT");
  const base = url ?? tracesUrl;
  if (base === undefined) return undefined;
  const timeoutMs = numberOf(env, "OTEL_EXPORTER_OTLP_TIMEOUT", 1, MAX_TIMEOUT_MS);
  return {
    name: "otlp",
    url: base,
    headers: pairsOf(env, "OTEL_EXPORTER_OTLP_HEADERS", isHeader) ?? {},
    ...(tracesUrl !== undefined && { tracesUrl }),
    // If only the endpoint for traces is set, no metrics are exported.
    ...(url === undefined && { metrics: false }),
    ...(timeoutMs !== undefined && { timeoutMs }),
  };
}

function urlOf(env: Environment, name: NodeVariable): string | undefined {
  const text = readVariable(env, name);
  if (text === undefined || (URL.canParse(text) && /^https?:$/.test(new URL(text).protocol))) return text;
  warnOfValue(name, publicUrl(text), "an http(s) URL");
  return undefined;
}

function numberOf(env: Environment, name: NodeVariable, min: number, max: number): number | undefined {
  const text = readVariable(env, name);
  if (text === undefined) return undefined;
  const value = readQuantity(quantityOf(NODE_VARIABLES[name].unit), text, min, max);
  if (typeof value === "number") return value;
  warnOfValue(name, text, value.wanted);
  return undefined;
}

/**
 * Reads a variable of the form `key=value,…`, which may contain percent escapes such as %20. An invalid entry causes a
 * warning. The warning does not show the values, because they may be HTTP headers that contain secrets.
 */
function pairsOf(
  env: Environment,
  name: NodeVariable,
  isValid: (key: string, value: string) => boolean,
): Record<string, string> | undefined {
  const entries = (readVariable(env, name) ?? "").split(",").filter((entry) => entry.trim() !== "");
  const pairs: Record<string, string> = {};
  for (const [index, entry] of entries.entries()) {
    const at = entry.indexOf("=");
    const key = decoded(entry.slice(0, Math.max(at, 0)).trim());
    const value = decoded(entry.slice(at + 1).trim());
    if (key === "" || !isValid(key, value)) {
      warnOf(`entry ${index + 1} of ${name} is not a valid key=value, so the variable is ignored`);
      return undefined;
    }
    pairs[key] = value;
  }
  return pairs;
}

/** Decodes percent escapes. A string with an invalid escape is returned unchanged. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Whether the name and the value are valid for an HTTP header (RFC 9110). */
function isHeader(key: string, value: string): boolean {
  return /^[\w!#$%&'*+.^`|~-]+$/.test(key) && /^[\t -~\x80-\xff]*$/.test(value);
}

function warnOfValue(name: NodeVariable, value: string, expected: string): void {
  warnOf(`${name} is ${JSON.stringify(value.slice(0, 200))}; it must be ${expected}, so the default applies`);
}

function warnOf(text: string): void {
  processProblems.raise(NODE_PROBLEMS["bad-telemetry-variable"], text, new MeshError("MESH_E_BAD_OPTION", text));
}
