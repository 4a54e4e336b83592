/**
 * Runs the sink of `mesh sink`. A wrong setting at the start ends the command without retries, because the user is
 * there to correct it.
 */

import { MeshError } from "@meshwork/base";
import type { MeshNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import { codeOf, postgresTarget, SetupError, type SinkSettings } from "@meshwork/postgres";
import { type CommandContext, printJson } from "../terminal/command.js";
import { Progress } from "../terminal/progress.js";
import { inWords, type SinkMessage } from "./messages.js";
import { NodeSinks } from "./node-sinks.js";

const PROGRESS_MS = { terminal: 200, log: 5_000 };
/** These errors mean that a rule forbids the node to read the topic, or has deleted the topic. */
const REFUSALS = ["MESH_E_NOT_ADMITTED", "MESH_E_REFUSED"];

const isFatal = (error: unknown, hasStarted: boolean): boolean =>
  REFUSALS.includes(codeOf(error)) ||
  (!hasStarted && (error instanceof SetupError || codeOf(error) === "MESH_E_BAD_OPTION"));

export async function sinkInForeground(
  context: CommandContext,
  node: MeshNode,
  settings: SinkSettings,
  { mesh, signal, isJson }: { readonly mesh: string; readonly signal: AbortSignal; readonly isJson: boolean },
): Promise<void> {
  const { io } = context;
  const { topic, label } = settings;
  const runtime = runtimeOf(node);
  const { events } = runtime;
  events.topic(topic, mesh).checkReadable();
  const progress = new Progress(io);
  const print = (line: SinkMessage): void => {
    if (isJson) printJson(context, line);
    else if (line.event === "progress" && io.interactive) progress.update(line.message);
    else progress.line(`${line.level === "warn" ? "warning: " : ""}${line.message}`);
  };
  if (!isJson) progress.line(`copying ${topic} to ${label}; press Ctrl+C to stop`);
  const report = inWords(events.clock, print, io.interactive && !isJson ? PROGRESS_MS.terminal : PROGRESS_MS.log);
  const sinks = NodeSinks.of(events);
  runtime.attach(sinks);
  const targetOf = (key: string) => postgresTarget(settings, key);
  await sinks
    .run({ topic, mesh, label, targetOf, signal, report, isFatal, clock: events.clock, random: Math.random })
    .finally(() => progress.clear());
  if (signal.aborted) return;
  const hint = "run the command again when the node is back, or let the node run the sink with MESH_SINK";
  throw new MeshError("MESH_E_CLOSED", `the sink ran in ${node.name}`, { hint });
}
