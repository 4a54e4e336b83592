/** Routes that read the trace store: traces, boot traces, service graph. */
import type { OpenAPIHono } from "@hono/zod-openapi";
import type { TraceSummary } from "../schemas/api-types.js";
import { ConsoleError } from "../schemas/errors.js";
import { slowCalls } from "../store/message-log.js";
import { busyIn } from "../store/slow-reasons.js";
import { summaryOf, traceOf } from "../store/trace-view.js";
import { SPAN_CONSOLE_REQUEST, SPAN_MESSAGE_RECEIVED, SPAN_MESSAGE_SENT, SPAN_READY } from "../store/vocabulary.js";
import { type ApiContext, unknown } from "./context.js";
import * as endpoints from "./endpoints/traces.js";

function kindOf(summary: TraceSummary): string {
  if (summary.rootName === SPAN_MESSAGE_SENT || summary.rootName === SPAN_MESSAGE_RECEIVED) return "message";
  if (summary.rootName === SPAN_READY) return "boot";
  return summary.rootName === SPAN_CONSOLE_REQUEST ? "console" : "other";
}

/** Whether one of the trace's operations or the name of its root span contains `part`. `part` must be in lower case. */
function matchesOperation({ operation, rootName, operations }: TraceSummary, part: string): boolean {
  const has = (text: string) => text.toLowerCase().includes(part);
  return has(operation ?? rootName ?? "") || operations.some(has);
}

export function traceRoutes(routes: OpenAPIHono, { model }: ApiContext): void {
  const { store, clock, services: graph, live } = model;
  routes.openapi(endpoints.traces, (c) => {
    const query = c.req.valid("query");
    const max = query.limit ?? 50;
    const nowMs = clock.nowMs();
    const part = query.operation?.toLowerCase();
    const found: TraceSummary[] = [];
    for (const stored of store.newestFirst()) {
      if (found.length >= max) break;
      const summary = summaryOf(stored, nowMs);
      const fits =
        (query.kind === undefined || kindOf(summary) === query.kind) &&
        (query.node === undefined || summary.nodes.some((name) => name.startsWith(query.node!))) &&
        (query.service === undefined || summary.services.includes(query.service)) &&
        (query.minDurationMs === undefined || summary.durationMs >= query.minDurationMs) &&
        (query.crossMesh === undefined || summary.meshes.length > 1 === (query.crossMesh === "true")) &&
        (query.errors === undefined || summary.errorCount > 0 === (query.errors === "true")) &&
        (part === undefined || matchesOperation(summary, part));
      if (fits) found.push(summary);
    }
    return c.json({ atMs: clock.wallMs(), traces: found, store: store.stats() }, 200);
  });

  routes.openapi(endpoints.trace, (c) => {
    const { id } = c.req.valid("param");
    const stored = store.get(id);
    if (stored === undefined) throw new ConsoleError("MESH_E_NO_SUCH_TRACE", id);
    return c.json(traceOf(stored, clock.nowMs(), busyIn(store)), 200);
  });

  routes.openapi(endpoints.boot, (c) => {
    const { name } = c.req.valid("param");
    live.sync();
    const { row } = live.find(name);
    // Read the boot trace from the trace store if it is still there. The node's entry in the console's list (`row`)
    // holds a copy, but that copy's `ageMs` is out of date.
    const found = model.bootOf(row?.name ?? name) ?? row?.boot;
    if (found === undefined) throw new ConsoleError("MESH_E_NO_BOOT_TRACE", unknown(model, name));
    return c.json(found, 200);
  });

  routes.openapi(endpoints.calls, (c) => {
    const { limit = 20, ...filter } = c.req.valid("query");
    const calls = slowCalls(store.newestFirst(), filter, limit, clock.nowMs());
    return c.json({ atMs: clock.wallMs(), messages: calls }, 200);
  });

  routes.openapi(endpoints.services, (c) => c.json(graph.view(clock.nowMs()), 200));
}
