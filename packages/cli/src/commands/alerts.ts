/** `mesh alerts`: lists the console's alerts with its advice, and acknowledges or dismisses them. */
import type { AlertView } from "@meshwork/console/api-types";
import type { Command } from "commander";
import { type ClientOptions, clientOf, withConsole } from "../console-client/console-client.js";
import { type CommandContext, examples, printJson, quantity } from "../terminal/command.js";
import { ReportedError } from "../terminal/failure.js";
import { Moments } from "../terminal/moments.js";
import { routed } from "../terminal/routing.js";
import { pairs } from "../terminal/table.js";
import { rosterFor, type Titles, titlesIn } from "./support/site-names.js";

interface AlertFlags extends ClientOptions {
  readonly mesh?: string;
  readonly all?: boolean;
}

const START_CONSOLE = "start one with `mesh console`, or name one that runs elsewhere with --url";

const CHANGES = {
  acknowledge: ["mark alerts as seen; they stay listed until their problem is over", "acknowledged"],
  dismiss: ["close alerts, although their problem may go on", "dismissed"],
} as const;

export function addAlerts(program: Command, context: CommandContext): void {
  const alerts = routed(program.command("alerts"), { isRepeatable: true })
    .description("list what is wrong and what to do about it, and acknowledge or dismiss alerts")
    .addHelpText("after", examples(["mesh alerts", "mesh alerts --all"]));
  withConsole(alerts.command("list", { isDefault: true }), "history")
    .description("list the open and acknowledged alerts, the most urgent first")
    .option("--all", "also list the resolved alerts of the last week")
    .action((flags: AlertFlags) => list(context, flags));
  for (const verb of ["acknowledge", "dismiss"] as const)
    withConsole(alerts.command(verb), "history")
      .description(CHANGES[verb][0])
      .argument("<alert...>", "number of the alert, as `mesh alerts` prints it", collectNumber)
      .action((ids: number[], flags: AlertFlags) => change(context, verb, ids, flags));
}

const collectNumber = (text: string, earlier: readonly number[] = []): number[] => [
  ...earlier,
  quantity("whole", 1)(text),
];

async function list(context: CommandContext, flags: AlertFlags): Promise<void> {
  const { io, node } = context;
  const client = clientOf(context, flags);
  const answer = await client.call("GET /api/alerts");
  const { atMs, counts } = answer;
  const alerts = answer.alerts
    .filter(({ state }) => flags.all || state !== "resolved")
    .filter(({ mesh }) => mesh === null || mesh === (flags.mesh ?? mesh))
    .sort((one, other) => rankOf(one) - rankOf(other));
  if (node !== undefined)
    io.err(`no console was found, so ${node.name} has only just looked, and misses most alerts; ${START_CONSOLE}\n`);
  if (flags.json) return printJson(context, { atMs, counts, alerts, ...(node && { isWithoutConsole: true }) });
  if (alerts.length === 0 && node === undefined)
    io.out(flags.all ? "no alerts in the last week\n" : "no open alerts\n");
  if (alerts.length === 0) {
    // The summary names a problem at once, while its alert waits to see whether the problem lasts.
    const { health } = await client.call("GET /api/cluster");
    if (health?.state === "warn" || health?.state === "bad") io.err(`but \`mesh status\` reports: ${health.text}\n`);
    return;
  }
  const title = await titlesIn(rosterFor(context, flags));
  const moments = new Moments(io.env, atMs);
  const advised = new Set<string>();
  for (const [at, alert] of alerts.entries()) {
    // Alerts of one kind have the same advice, so only the first of them shows it.
    const advises = alert.state !== "resolved" && !advised.has(alert.code);
    if (advises) advised.add(alert.code);
    if (at > 0) io.out("\n");
    io.out(describe(alert, (ageMs) => moments.short(atMs - ageMs), title, advises));
  }
  if (counts.leftOut > 0) io.err(`the console has left out ${counts.leftOut} alerts, because too many are open\n`);
}

const rankOf = ({ state, severity }: AlertView): number =>
  state === "resolved" ? 4 : (state === "open" ? 0 : 2) + (severity === "error" ? 0 : 1);

function describe(alert: AlertView, ago: (ageMs: number) => string, title: Titles, advises: boolean): string {
  const { id, code, severity, node, resolvedAgeMs } = alert;
  const state = alert.dismissed ? "dismissed" : alert.state;
  const raised = ago(alert.raisedAgeMs);
  const period = resolvedAgeMs === null ? `raised ${raised}` : `from ${raised} to ${ago(resolvedAgeMs)}`;
  return pairs([
    [`alert ${id}`, `${alert.headline ?? alert.title} (${code})`],
    ["state", `${severity === "warn" ? "warning" : "error"}, ${state}, ${period}`],
    ...(node === null ? [] : [["node", title(node)] as const]),
    ...(alert.cause === alert.headline ? [] : [["cause", alert.cause] as const]),
    ...(advises ? [["advice", alert.advice] as const] : []),
  ]);
}

async function change(context: CommandContext, verb: keyof typeof CHANGES, ids: readonly number[], flags: AlertFlags) {
  if (context.node !== undefined)
    throw new ReportedError("MESH_E_NO_CONSOLE", "only a console keeps alerts, and none was found", START_CONSOLE);
  const client = clientOf(context, flags);
  const changed: AlertView[] = [];
  for (const id of ids) {
    const alert = await client.call(`POST /api/alerts/{id}/${verb}`, { path: { id } });
    const state = alert.state === "resolved" && !alert.dismissed ? "already resolved" : CHANGES[verb][1];
    if (!flags.json) context.io.out(`alert ${id} is ${state}: ${alert.headline ?? alert.title}\n`);
    changed.push(alert);
  }
  if (flags.json) printJson(context, changed);
}
