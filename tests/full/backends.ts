/** Starts Jaeger and the OpenTelemetry Collector as child processes on free ports, and queries Jaeger. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "../kit/free-port.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { linesOf } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";

export interface JaegerSpan {
  readonly traceID: string;
  readonly spanID: string;
  readonly operationName: string;
  readonly references: readonly { readonly refType: string; readonly traceID: string; readonly spanID: string }[];
  readonly startTime: number;
  readonly duration: number;
  readonly tags: readonly { readonly key: string; readonly value: unknown }[];
  readonly processID: string;
}

export interface JaegerTrace {
  readonly traceID: string;
  readonly spans: readonly JaegerSpan[];
  readonly processes: Readonly<
    Record<string, { readonly serviceName: string; readonly tags: readonly { key: string; value: unknown }[] }>
  >;
}

export interface Backend {
  /** Base URL for OTLP/HTTP. */
  readonly endpoint: string;
  stop(): Promise<void>;
}

export interface Jaeger extends Backend {
  traces(query: Readonly<Record<string, string>>): Promise<readonly JaegerTrace[]>;
  trace(id: string): Promise<JaegerTrace | undefined>;
  dependencies(): Promise<readonly { readonly parent: string; readonly child: string; readonly callCount: number }[]>;
}

async function freePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  while (ports.size < count) ports.add(await freePort());
  return [...ports];
}

function run(variable: string, args: readonly string[]) {
  const program = process.env[variable];
  if (program === undefined) throw new Error(`run this by \`npm run test:full -- tracing\`, which sets ${variable}`);
  const child = spawn(program, args, { stdio: ["ignore", "ignore", "pipe"] });
  killOnExit(child);
  const exited = once(child, "exit");
  const stop = async () => {
    child.kill("SIGTERM");
    await exited;
  };
  return { child, errors: linesOf(child.stderr), stop };
}

async function ready(url: string, process: ReturnType<typeof run>): Promise<void> {
  await eventually(`${url} answers`, async () => {
    if (process.child.exitCode !== null) throw new Error(`it ended: ${process.errors.slice(-20).join("\n")}`);
    return (await fetch(url)).status < 500;
  });
}

export async function startJaeger(): Promise<Jaeger> {
  const [otlp, otlpGrpc, query, queryGrpc, admin, grpc, http] = await freePorts(7);
  const at = (port: number | undefined) => `127.0.0.1:${port}`;
  const process = run("MESH_JAEGER", [
    `--collector.otlp.http.host-port=${at(otlp)}`,
    `--collector.otlp.grpc.host-port=${at(otlpGrpc)}`,
    `--query.http-server.host-port=${at(query)}`,
    `--query.grpc-server.host-port=${at(queryGrpc)}`,
    `--admin.http.host-port=${at(admin)}`,
    `--collector.grpc-server.host-port=${at(grpc)}`,
    `--collector.http-server.host-port=${at(http)}`,
  ]);
  const api = async <T>(path: string, query_: Readonly<Record<string, string>> = {}): Promise<T | undefined> => {
    const response = await fetch(`http://${at(query)}/api/${path}?${new URLSearchParams(query_)}`);
    return response.ok ? ((await response.json()) as { data: T }).data : undefined;
  };
  await ready(`http://${at(query)}/api/services`, process);
  return {
    endpoint: `http://${at(otlp)}`,
    stop: process.stop,
    traces: async (wanted) => (await api<JaegerTrace[]>("traces", { limit: "1000", lookback: "1h", ...wanted })) ?? [],
    trace: async (id) => (await api<JaegerTrace[]>(`traces/${id}`))?.[0],
    dependencies: async () =>
      (await api<{ parent: string; child: string; callCount: number }[]>("dependencies", {
        endTs: String(Date.now()),
        lookback: "3600000",
      })) ?? [],
  };
}

/** Starts a Collector that accepts OTLP and forwards everything to `next`. */
export async function startCollector(next: string): Promise<Backend> {
  const port = await freePort();
  const config = join(temporaryDirectory(), "otelcol.yaml");
  writeFileSync(
    config,
    `receivers: {otlp: {protocols: {http: {endpoint: "127.0.0.1:${port}"}}}}
exporters: {otlphttp: {endpoint: "${next}"}}
service:
  telemetry: {metrics: {level: none}}
  pipelines: {traces: {receivers: [otlp], exporters: [otlphttp]}, metrics: {receivers: [otlp], exporters: [otlphttp]}}
`,
  );
  const process = run("MESH_OTELCOL", [`--config=file:${config}`]);
  await ready(`http://127.0.0.1:${port}/`, process);
  return { endpoint: `http://127.0.0.1:${port}`, stop: process.stop };
}
