/**
 * `mesh trace`: draws a trace as a waterfall. The argument is a trace id of 32 digits, or a node's name, which selects
 * that node's boot trace. Without an argument, the command lists the newest traces.
 */

import type { BootTrace, SpanView, TraceSummary, TraceView } from "@meshwork/console/api-types";
import { slowestOf, slowReasonsOf } from "@meshwork/console/client";
import { ATTR } from "@meshwork/telemetry";
import type { Command } from "commander";
import { type ClientOptions, clientOf, withConsole } from "../console-client/console-client.js";
import { type CommandContext, examples, printJson, quantity } from "../terminal/command.js";
import { duration, text } from "../terminal/format.js";
import { ownLines } from "../terminal/plain-text.js";
import { routed } from "../terminal/routing.js";
import { table } from "../terminal/table.js";
import { rosterFor, withNodeNamed } from "./support/site-names.js";
import { type WaterfallRow, waterfall } from "./support/waterfall.js";

const DEFAULT_COLUMNS = 120;

export function addTrace(program: Command, context: CommandContext): void {
  withConsole(
    routed(program.command("trace"), { isRepeatable: true }).description(
      "show a trace or a node's boot as a waterfall; without an argument, list the newest traces",
    ),
    "history",
  )
    .argument("[name-or-id]", "trace id (32 hex digits), or a node's label or name for its boot trace")
    .option("--limit <n>", "number of traces to list", quantity("whole", 1, 500), 20)
    .option("--operation <text>", "list only traces whose operation contains this text, in upper or lower case")
    .addHelpText(
      "after",
      examples([
        "mesh trace",
        "mesh trace --operation prod",
        "mesh trace mesh1.broker.239dc9",
        "mesh trace 4bf92f3577b34da6a3ce929d0e0e4736 --json",
      ]),
    )
    .action(
      async (
        what: string | undefined,
        options: ClientOptions & { readonly limit: number; readonly operation?: string },
      ) => {
        const client = clientOf(context, options);
        if (what === undefined) {
          const { limit, operation } = options;
          const list = await client.call("GET /api/traces", { query: { limit, operation } });
          if (options.json) printJson(context, list);
          else context.io.out(listOf(list.traces.slice(0, limit), context.io.columns));
        } else if (/^[0-9a-f]{32}$/.test(what)) {
          const trace = await client.call("GET /api/traces/{id}", { path: { id: what } });
          if (options.json) printJson(context, trace);
          else context.io.out(ownLines(drawTrace(trace, context)));
        } else {
          const boot = await withNodeNamed(rosterFor(context, options), what, (name) =>
            client.call("GET /api/boot/{name}", { path: { name } }),
          );
          if (options.json) printJson(context, boot);
          else context.io.out(ownLines(drawBoot(boot, context)));
        }
      },
    );
}

function listOf(traces: readonly TraceSummary[], columns: number | undefined): string {
  if (traces.length === 0) return "no trace found\n";
  return table(
    [
      { title: "TRACE", cell: ({ traceId }) => traceId },
      { title: "ROOT", cell: ({ rootName, operation }) => [text(rootName), operation ?? ""].join(" ").trim() },
      { title: "AGE", cell: ({ ageMs }) => duration(ageMs), align: "right" },
      { title: "TOOK", cell: ({ durationMs }) => duration(durationMs), align: "right" },
      { title: "SPANS", cell: ({ spanCount }) => String(spanCount), align: "right" },
      { title: "ERRORS", cell: ({ errorCount }) => String(errorCount), align: "right" },
      { title: "NODES", cell: ({ nodes }) => nodes.join(" → ") },
    ],
    traces,
    columns,
  );
}

function drawTrace(trace: TraceView, { io, colours }: CommandContext): string {
  const failed = trace.errorCount === 0 ? "" : `, ${trace.errorCount} with errors`;
  const head = `trace ${trace.traceId}  ${trace.spanCount} spans${failed}, ${duration(trace.durationMs)}\n\n`;
  const rows = trace.spans.map((span) => ({
    label: labelOf(span),
    node: span.node ?? "?",
    depth: span.depth,
    offsetMs: span.offsetMs,
    durationMs: span.durationMs,
    error: span.status === "error",
    note: [
      span.status === "error" ? `error ${span.statusMessage}`.trim() : "",
      span.orphan ? "(parent span missing)" : "",
    ]
      .filter((part) => part !== "")
      .join(" "),
  }));
  return head + whySlow(trace) + draw(rows, io.columns, colours);
}

function whySlow(trace: TraceView): string {
  const span = slowestOf(trace);
  if (span === undefined) return "";
  const reasons = slowReasonsOf(span, trace).map(({ text }, at) => `${at === 0 ? "why: " : "     "}${text}\n`);
  return `${reasons.join("")}\n`;
}

/** Draws a boot trace. Its heading names the step that is running, has stalled or has failed. */
function drawBoot(boot: BootTrace, { io, colours }: CommandContext): string {
  const outcome: Record<BootTrace["state"], string> = {
    ready: `ready ${duration(boot.durationMs)} after its first step`,
    running: `still booting after ${duration(boot.durationMs)}${boot.step === null ? "" : `, in ${boot.step}`}`,
    stalled: `stalled in ${text(boot.step)}`,
    failed: `failed in ${text(boot.step)}`,
  };
  const message = boot.message === null || boot.message === "" ? "" : `: ${boot.message}`;
  const head = `boot of ${boot.name}  ${outcome[boot.state]}${boot.state === "ready" ? "" : message}\ntrace ${boot.traceId}\n\n`;
  const root: WaterfallRow = {
    label: "mesh.node.ready",
    node: "",
    depth: 0,
    offsetMs: 0,
    durationMs: boot.durationMs,
    error: boot.state === "failed" || boot.state === "stalled",
    note: "",
  };
  const steps = boot.steps.map((step) => ({
    label: step.name,
    node: "",
    depth: 1,
    offsetMs: step.offsetMs,
    durationMs: step.durationMs,
    error: step.status === "error",
    note: step.status === "error" ? step.statusMessage || "error" : step.name === boot.step ? boot.state : "",
  }));
  return head + draw([root, ...steps], io.columns, colours);
}

function draw(rows: readonly WaterfallRow[], columns: number | undefined, colours: CommandContext["colours"]): string {
  const bar = (bars: string, error: boolean) => (error ? colours.red(bars) : colours.cyan(bars));
  return waterfall(rows, { columns: columns ?? DEFAULT_COLUMNS, bar });
}

function labelOf({ name, attributes }: SpanView): string {
  const operation = attributes[ATTR.operation];
  return typeof operation === "string" ? `${name} ${operation}` : name;
}
