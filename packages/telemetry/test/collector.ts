/**
 * A fake OTLP collector for tests. It runs in the test's process on a loopback port. Unless the test specifies the
 * port, a free one is chosen. The mode selects how it answers:
 *
 * - `ok` answers 200.
 * - `partial` answers 200 and reports one rejected span.
 * - `refuse` answers 401.
 * - `page` answers 200 with a web page.
 * - `elsewhere` redirects to a URL that contains a password and a key.
 * - `busy` answers 503 and asks for a pause of a second.
 * - `hang` reads the request and never answers.
 * - `trickle` sends one byte every 50 ms without end, so that an idle timeout never fires.
 *
 * The test must call `close`, which ends the collector and all its connections.
 */
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { decodeMetricsRequest, decodeTraceRequest, type IntakePoint, type IntakeSpan } from "../src/intake/index.js";

/** A value for timeouts that must not fire in a test, even on a slow or busy machine. */
export const HANG_LIMIT_MS = 20_000;
/** This timeout is longer than any test may take, so a test that waits for it fails. */
export const NEVER_MS = 600_000;

export type CollectorMode = "ok" | "partial" | "refuse" | "page" | "elsewhere" | "busy" | "hang" | "trickle";

export interface Collector {
  readonly url: string;
  mode: CollectorMode;
  readonly spans: IntakeSpan[];
  readonly points: IntakePoint[];
  /** The first 100 requests, with the time of their arrival on the monotonic clock. */
  readonly requests: { path: string; headers: Record<string, unknown>; body: Buffer; atMs: number }[];
  /** Counts all spans, including those that are no longer kept in `spans`. */
  spanCount: number;
  /** Number of open connections. */
  readonly connections: number;
  /** Resolves when `done` returns true. Checked after each request and each closed connection. */
  until(done: () => boolean): Promise<void>;
  close(): Promise<void>;
}

export async function startCollector(mode: CollectorMode = "ok", port = 0): Promise<Collector> {
  const trickles = new Set<NodeJS.Timeout>();
  let waiting: { done: () => boolean; resolve: () => void }[] = [];
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on("error", () => {});
    request.on("data", (chunk: Buffer) => chunks.push(chunk));
    request.on("end", () => {
      const body = Buffer.concat(chunks);
      const path = request.url ?? "";
      if (collector.requests.length < 100)
        collector.requests.push({ path, headers: request.headers, body, atMs: performance.now() });
      if (collector.mode === "ok" || collector.mode === "partial") {
        if (path === "/v1/traces") {
          const spans = decodeTraceRequest(body);
          collector.spanCount += spans.length;
          if (collector.spans.length < 1_000) collector.spans.push(...spans);
        } else collector.points.push(...decodeMetricsRequest(body));
      }
      answer(response, collector.mode);
      wake();
    });
  });
  server.keepAliveTimeout = NEVER_MS; // so that only the node closes idle connections
  let connections = 0;
  server.on("connection", (socket) => {
    connections += 1;
    socket.on("close", () => {
      connections -= 1;
      wake();
    });
  });
  function wake(): void {
    for (const { done, resolve } of waiting) if (done()) resolve();
    waiting = waiting.filter(({ done }) => !done());
  }
  function answer(response: ServerResponse, how: CollectorMode): void {
    if (how === "ok") response.writeHead(200, { "content-type": "application/x-protobuf" }).end();
    else if (how === "partial") response.writeHead(200).end(Buffer.from([0x0a, 2, 0x08, 1]));
    else if (how === "busy") response.writeHead(503, { "retry-after": "1" }).end();
    else if (how === "page") response.writeHead(200, { "content-type": "text/html; charset=utf-8" }).end("<html>");
    else if (how === "elsewhere")
      response.writeHead(308, { location: "https://user:secret@collector.example/otlp?key=secret" }).end();
    else if (how === "refuse") response.writeHead(401).end("no");
    else if (how === "trickle") {
      response.writeHead(200);
      const timer = setInterval(() => response.write("."), 50);
      trickles.add(timer);
      response.on("close", () => clearInterval(timer));
      response.on("error", () => {});
    }
  }
  await new Promise<void>((resolve) => server.listen(port, "127.0.0.1", resolve));
  const collector: Collector = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    mode,
    spans: [],
    points: [],
    requests: [],
    spanCount: 0,
    get connections() {
      return connections;
    },
    until: (done) => (done() ? Promise.resolve() : new Promise((resolve) => waiting.push({ done, resolve }))),
    close: async () => {
      for (const timer of trickles) clearInterval(timer);
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
  return collector;
}

/** A loopback address on which nothing listens. */
export async function closedUrl(): Promise<string> {
  const collector = await startCollector();
  await collector.close();
  return collector.url;
}
