/**
 * Tells the operator which collector does not accept telemetry, and what to check. The fault would otherwise stay
 * unnoticed until the traces are needed.
 */
import { MeshError, type Problems } from "@meshwork/base";
import type { ExportReport } from "@meshwork/telemetry";
import { NODE_PROBLEMS } from "../problem-table.js";

/**
 * Maps each telemetry destination to the variables that configure its URL and its credentials. The destinations' names
 * come from options.ts.
 */
const SETTINGS: Readonly<Record<string, { readonly url: string; readonly key: string }>> = {
  console: { url: "MESH_TELEMETRY_URL", key: "MESH_TELEMETRY_TOKEN" },
  otlp: { url: "OTEL_EXPORTER_OTLP_ENDPOINT", key: "OTEL_EXPORTER_OTLP_HEADERS" },
};

export function reportCollector(problems: Problems, report: ExportReport): void {
  const { url, signal, works, why } = report;
  const [kind, subject] = [NODE_PROBLEMS["collector-fails"], `${signal} for ${url}`];
  if (works) problems.clear(kind, subject);
  else
    problems.raise(kind, subject, new MeshError(kind.code, `${subject}: ${why}; ${adviceFor(report)}`), {
      isNews: true,
    });
}

function adviceFor({ sink, signal, status }: ExportReport): string {
  const { url, key } = SETTINGS[sink] ?? { url: "its URL", key: "its key" };
  if (status === 401 || status === 403) return `check ${key}`;
  if (status === 413) return "allow larger requests there";
  if (status === undefined || status >= 500) return `check that it runs, and ${url}`;
  const isUnwanted = signal === "metrics" && sink === "otlp";
  return `check ${url}${isUnwanted ? ", or set OTEL_METRIC_EXPORT_INTERVAL=0 if it takes only traces" : ""}`;
}
