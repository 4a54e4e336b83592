/** Runs the import of `mesh source`, and prints its reports. The node ends the import before it closes. */
import { allSettled, MeshError, Problems, RepeatLimit } from "@meshwork/base";
import type { Events, Import, ImportReport, ImportSource } from "@meshwork/events";
import { SINK_PROBLEMS } from "@meshwork/events/sink";
import type { MeshNode } from "@meshwork/node";
import { type AttachedPart, runtimeOf } from "@meshwork/node/parts";
import { type CommandContext, printJson } from "../terminal/command.js";
import { describeFailure } from "../terminal/failure.js";
import { Progress } from "../terminal/progress.js";
import { isFatal } from "./foreground.js";
import { restartWatch } from "./messages.js";

const PROGRESS_MS = 5_000;

interface SourceOptions {
  readonly topic: string;
  readonly mesh: string;
  readonly signal: AbortSignal;
  readonly isJson: boolean;
}

/** The sources that run in one node. Each needs a running command, and the node limits how many commands it runs. */
class NodeSources implements AttachedPart {
  readonly running = new Map<Import, { readonly closed: AbortController; readonly ended: Promise<void> }>();

  sizes(): Record<string, number> {
    const all = [...this.running.keys()];
    return { sources: all.length, sourceEvents: all.reduce((sum, { size }) => sum + size, 0) };
  }

  async close(): Promise<void> {
    for (const { closed } of this.running.values()) closed.abort();
    await allSettled([...this.running.values()].map(({ ended }) => ended));
  }

  drain(): Promise<void> {
    return this.close();
  }
}

const sourcesOfNodes = new WeakMap<Events, NodeSources>();

export async function sourceInForeground(
  context: CommandContext,
  node: MeshNode,
  source: ImportSource,
  { topic, mesh, signal, isJson }: SourceOptions,
): Promise<void> {
  const { io } = context;
  const runtime = runtimeOf(node);
  const { events } = runtime;
  const progress = new Progress(io);
  const progresses = new RepeatLimit(io.interactive && !isJson ? 0 : PROGRESS_MS);
  const print = (event: ImportReport["kind"], message: string, messages?: number): void => {
    const level = event === "failed" || event === "notice" ? "warn" : "info";
    if (isJson) printJson(context, { event, level, message, ...(messages !== undefined && { messages }) });
    else if (event === "progress" && io.interactive) progress.update(message);
    else progress.line(`${level === "warn" ? "warning: " : ""}${message}`);
  };
  const [fails, missed] = [SINK_PROBLEMS["source-fails"], SINK_PROBLEMS["source-missed-messages"]];
  const problems = new Problems(events.clock, ({ kind, text, hasEnded }) => {
    if (!hasEnded) print(kind === fails ? "failed" : "notice", text);
  });
  let previous = "";
  const isRestart = restartWatch(events.clock);
  const report = (report: ImportReport): void => {
    if (isRestart(report)) return;
    const [event, message] = [report.kind, textOf(report)];
    const isNews = message !== previous;
    previous = message;
    if (event === "notice") problems.raise(missed, message, message);
    else if (event === "failed") problems.raise(fails, "", message, { isNews });
    else {
      problems.clear(fails, "");
      const isDue = event === "progress" ? progresses.allows(event, events.clock.nowMs()) : isNews;
      if (isDue) print(event, message, "items" in report ? report.items : undefined);
    }
  };
  const copying = events.importInto(events.topic(topic, mesh), { source, report, isFatal });
  if (!isJson) progress.line(`copying ${source.label} to ${topic}; press Ctrl+C to stop`);
  const closed = new AbortController();
  const ended = copying.run(AbortSignal.any([signal, closed.signal]));
  const sources = sourcesOfNodes.get(events) ?? new NodeSources();
  sourcesOfNodes.set(events, sources);
  runtime.attach(sources);
  sources.running.set(copying, { closed, ended });
  // A node of an earlier version has no list of problems.
  const unlist = events.host.problems?.include(problems, `source ${source.label}`);
  try {
    await ended;
  } catch (error) {
    throw ofSource(error);
  } finally {
    sources.running.delete(copying);
    unlist?.();
    problems.close();
    progress.clear();
  }
  if (signal.aborted) return;
  throw new MeshError("MESH_E_CLOSED", `the source ran in ${node.name}`, {
    hint: "run the command again when the node is back",
  });
}

/** A source shares its errors with the sink for NATS, but not their first words. */
function ofSource(error: unknown): unknown {
  if (!(error instanceof MeshError) || error.code !== "MESH_E_SINK") return error;
  return new MeshError(error.code, error.detail, { hint: error.hint, summary: "the source cannot read its stream" });
}

const count = (items: number): string => `${items.toLocaleString("en")} ${items === 1 ? "message" : "messages"}`;

function textOf(report: ImportReport): string {
  switch (report.kind) {
    case "started":
      return `connected; ${report.items > 0 ? `resuming after ${count(report.items)}` : "waiting for messages"}`;
    case "progress":
      return `${count(report.items)} read`;
    case "spare":
      return "another source of this name fills the topic, so this source waits as a spare; if that source copies another stream, give this source its own --name";
    case "notice":
      return report.message;
    case "failed": {
      const { message, hint } = describeFailure(ofSource(report.error));
      return `${message}; ${hint}. The source keeps trying.`;
    }
  }
}
