/**
 * `mesh events`: prints what has happened to members and processes, for example that a member joined or died. With
 * `--follow`, it keeps printing new events.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { TimeZone } from "@meshwork/base";
import type { EventView } from "@meshwork/console/api-types";
import type { Command } from "commander";
import { type ClientOptions, clientOf, withConsole } from "../console-client/console-client.js";
import { type CommandContext, examples, printJson } from "../terminal/command.js";
import { describeFailure, ReportedError } from "../terminal/failure.js";
import { text, timeOf } from "../terminal/format.js";
import { type GivenMoment, momentOption } from "../terminal/moment-option.js";
import { zoneOf } from "../terminal/moments.js";
import { routed } from "../terminal/routing.js";
import { EventFollower, type EventQuery, fetchEvents } from "./support/event-follower.js";
import { rosterFor, type Titles, titlesIn, withNodeNamed } from "./support/site-names.js";

interface EventsOptions extends ClientOptions {
  readonly follow?: boolean;
  readonly since?: GivenMoment;
  readonly mesh?: string;
  readonly about?: string;
}

/**
 * How many events are printed by default. With `--since`, the command prints up to `MAX_COUNT` of the events that the
 * console has stored.
 */
const DEFAULT_COUNT = 100;
const MAX_COUNT = 5_000;
const DAY_MS = 86_400_000;
/** While events arrive, `--follow` fetches the labels of the sites this often. */
const LABELS_MS = 60_000;
const NODE_NAME = /[a-z0-9-]+\.[a-z0-9-]+\.[0-9a-f]+/g;
const RETRY_MS = [500, 1_000, 2_000, 4_000, 5_000] as const;
/** The errors after which `--follow` reconnects. Retrying would not fix other errors, such as a wrong token. */
const TRANSIENT_CODES = new Set(["MESH_E_NO_CONSOLE", "MESH_E_TIMEOUT", "MESH_E_TOO_MANY_STREAMS"]);

export function addEvents(program: Command, context: CommandContext): void {
  withConsole(
    routed(program.command("events"), { isRepeatable: true }).description(
      "show events of members and processes: joined, suspected, dead…",
    ),
    "history",
  )
    .option("--follow", "keep printing new events until Ctrl+C; reconnect if the console restarts")
    .addOption(
      momentOption(
        context,
        "--since",
        "only events since this moment, such as 10m, 18:00 or yesterday (default: the last 100 events)",
      ),
    )
    .option("--mesh <mesh>", "only events of this mesh")
    .option("--about <name>", "only events about the node with this label or name, or reported by it")
    .addHelpText(
      "after",
      `
A suspicion is the view of a single node, which the event names. A death applies to the whole mesh and names the nodes that signed it.
A site that may be silent for some time is shown as offline instead of dead, left or expired.
Times come from the console's clock. With --json, each event is one line of JSON.
${examples(["mesh events", "mesh events --follow --since 10m", "mesh events --mesh mesh2 --json | jq -r 'select(.kind == \"node.dead\").node'"])}`,
    )
    .action(async (options: EventsOptions) => {
      const { since, mesh } = options;
      const node = await nameOf(context, options);
      const limit = since === undefined ? DEFAULT_COUNT : MAX_COUNT;
      // The console includes events from before its last restart only if the query has a maximum age. With `--about`,
      // those events are wanted too, so the maximum age defaults to a day.
      const maxAgeMs = since !== undefined ? Math.max(0, since.agoMs) : node === undefined ? undefined : DAY_MS;
      const past: EventQuery = { limit, maxAgeMs, mesh, node };
      const print = options.json ? (event: EventView) => printJson(context, event) : await printerOf(context, options);
      if (options.follow) return follow(context, options, past, print);
      const events = await fetchEvents(clientOf(context, options), past, (note) => context.io.err(`${note}\n`));
      for (const event of events) print(event);
      if (events.length === 0 && !options.json) context.io.out("no events\n");
    });
}

async function printerOf(context: CommandContext, options: EventsOptions): Promise<(event: EventView) => void> {
  const roster = rosterFor(context, options);
  const zone = zoneOf(context.io.env);
  let [titleOf, fetchedAtMs] = [await titlesIn(roster), performance.now()];
  return (event) => {
    context.io.out(`${lineOf(event, titleOf, zone, context)}\n`);
    if (performance.now() - fetchedAtMs < LABELS_MS) return;
    fetchedAtMs = performance.now();
    void titlesIn(roster).then((titles) => (titleOf = titles));
  };
}

/**
 * Resolves the label, prefix or id in `--about` to a full name, because events contain only full names. An unknown name is
 * returned unchanged, because the console may have events of a node that it no longer lists.
 */
async function nameOf(context: CommandContext, options: EventsOptions): Promise<string | undefined> {
  if (options.about === undefined) return undefined;
  let tried = options.about;
  return withNodeNamed(rosterFor(context, options), options.about, async (name) => {
    tried = name;
    return (await clientOf(context, options).call("GET /api/nodes/{name}", { path: { name } })).name ?? name;
  }).catch((error: unknown) => {
    if (error instanceof ReportedError && error.code === "MESH_E_UNKNOWN_NAME") return tried;
    throw error;
  });
}

async function follow(
  context: CommandContext,
  options: EventsOptions,
  past: EventQuery,
  print: (event: EventView) => void,
): Promise<void> {
  const interrupted = context.io.untilInterrupted();
  const note = (message: string) => context.io.err(`${message}\n`);
  const { mesh, node } = past;
  const onEvent = (event: EventView) => {
    const ofNode = node === undefined || event.node === node || event.by.includes(node);
    if (ofNode && (mesh === undefined || event.mesh === mesh)) print(event);
  };
  const follower = new EventFollower({ past, onEvent, onNote: note });
  let ever = false;
  let lost = 0;
  const connected = () => {
    if (lost > 0) note("reconnected to the console");
    lost = 0;
    ever = true;
  };
  while (!interrupted.aborted) {
    let reason = "it closed the stream";
    try {
      // Look up the console's address for each attempt, because a restarted `mesh up` may use another port.
      await follower.follow(clientOf(context, options), interrupted, connected);
    } catch (error) {
      const { code, message } = describeFailure(error);
      if (!interrupted.aborted && (!ever || !TRANSIENT_CODES.has(code))) throw error;
      reason = message;
    }
    if (interrupted.aborted) return;
    if (lost === 0) note(`lost the connection to the console (${reason}); reconnecting`);
    await sleep(RETRY_MS[Math.min(lost, RETRY_MS.length - 1)], undefined, { signal: interrupted }).catch(() => {});
    lost += 1;
  }
}

function lineOf(event: EventView, titleOf: Titles, zone: TimeZone, { colours }: CommandContext): string {
  const { atMs, kind, siteState, mesh, severity, message } = event;
  const paint = { info: (word: string) => word, warn: colours.yellow, error: colours.red }[severity];
  const word = (siteState ?? kind.replace(/^node\./, "")).padEnd(9);
  return `${timeOf(atMs, zone)}  ${paint(word)}  ${text(mesh)}  ${message.replace(NODE_NAME, (name) => titleOf(name))}`;
}
