/** `mesh members`: lists live and departed members from the console's directory, or with `--as` from the directory of another node. */
import type { NodeView } from "@meshwork/console/api-types";
import type { Command } from "commander";
import { isLive } from "../authority/members.js";
import { type ClientOptions, clientOf, withConsole } from "../console-client/console-client.js";
import { type CommandContext, collectOf, examples, printJson } from "../terminal/command.js";
import { cores, duration, memory, number, pathKind, text, UNKNOWN } from "../terminal/format.js";
import { routed } from "../terminal/routing.js";
import { type Column, table } from "../terminal/table.js";
import { rosterFor, titlesIn, withNodeNamed } from "./support/site-names.js";

const STATES = [
  "live",
  "alive",
  "suspected",
  "left",
  "dead",
  "expired",
  "starting",
  "exited",
  "offline",
  "silent",
] as const;

interface MembersOptions extends ClientOptions {
  readonly mesh?: string;
  readonly type?: string;
  readonly as?: string;
  readonly state?: readonly (typeof STATES)[number][];
  readonly all?: boolean;
}

/**
 * The fields of a member that `mesh members` can show, whichever directory it reads. The command normally reads the
 * console's directory. With `--as`, it reads another node's directory.
 */
interface Member {
  readonly name: string | null;
  readonly mesh: string;
  readonly type: string;
  readonly state: string;
  readonly siteState?: NodeView["siteState"];
  readonly stateAgeMs: number | null;
  readonly accusedBy: readonly string[];
  readonly location: string | null;
  readonly observers?: NodeView["observers"];
}

/** A departed member is listed for this long. After that, only `--all` shows it. */
const SHOWN_MS = 900_000;
const GONE = new Set(["left", "dead", "expired", "exited"]);

export function addMembers(program: Command, context: CommandContext): void {
  withConsole(
    routed(program.command("members"), { isRepeatable: true }).description(
      "list the members with their state, location and load",
    ),
  )
    .option("--mesh <mesh>", "only members of this mesh")
    .option("--type <type>", "only members of this type")
    .option("--state <state,…>", `only members in these states: ${STATES.join(", ")}`, collectOf(STATES))
    .option("--as <name>", "show the directory of this node, which is asked over the mesh (default: the console's)")
    .option("--all", "also show members that departed more than 15 minutes ago")
    .addHelpText(
      "after",
      `
States:
  alive      the member answers
  suspected  it does not answer the node named in column BY; it still counts as live
  left       it said goodbye before it stopped
  dead       the mesh declared it dead; column BY names the nodes that signed this
  expired    it did not renew its record in time
  starting   its process runs, but it has not joined yet
  exited     its process ended

A site that may be silent for some time (\`mesh sites expect\`) is shown as offline instead of left, dead or expired, and as silent after that time.

"live" selects alive and suspected members. Column SINCE shows how long a member has been in its state.
Column PATH shows how the console's node reaches the member: directly, or through which relay.
${examples(["mesh members", "mesh members --mesh mesh2 --type broker", "mesh members --state suspected,dead --all", "mesh members --as mesh1.broker.239dc9", "mesh members --json"])}`,
    )
    .action(async (options: MembersOptions) => {
      const client = clientOf(context, options);
      if (options.as === undefined) {
        const { nodes } = await client.call("GET /api/nodes");
        await print(context, options, nodes, [...stateColumns(context), ...figureColumns()]);
        return;
      }
      const { as, entries, departed } = await withNodeNamed(rosterFor(context, options), options.as, (name) =>
        client.call("GET /api/directory", { query: { as: name } }),
      );
      const recordAge = {
        title: "RECORD AGE",
        cell: (line: (typeof entries)[number]) => duration(line.ageMs),
        align: "right" as const,
      };
      await print(context, options, [...entries, ...departed], [...stateColumns(context), recordAge], as);
    });
}

async function print<T extends Member>(
  context: CommandContext,
  options: MembersOptions,
  members: readonly T[],
  columns: readonly Column<T>[],
  as?: string,
): Promise<void> {
  const chosen = members.filter((member) => isChosen(member, options)).sort(byName);
  const shown = options.all ? chosen : chosen.filter(isShown);
  const hidden = chosen.length - shown.length;
  if (options.json) {
    printJson(context, { ...(as !== undefined && { as }), nodes: shown, hidden });
    return;
  }
  const title = await titlesIn(rosterFor(context, options));
  const rows = shown.map((member) => ({
    ...member,
    name: member.name && title(member.name),
    accusedBy: member.accusedBy.map((name) => title(name)),
  }));
  context.io.out(shown.length === 0 ? "no nodes\n" : table(columns, rows, context.io.columns));
  if (hidden > 0) context.io.err(`${hidden} more departed more than 15 minutes ago; --all shows them\n`);
}

function isChosen({ mesh, type, state, siteState }: Member, options: MembersOptions): boolean {
  const wanted: readonly string[] | undefined = options.state;
  const fits =
    wanted === undefined ||
    wanted.includes(state) ||
    wanted.includes(siteState ?? state) ||
    (isLive(state) && wanted.includes("live"));
  return fits && (options.mesh ?? mesh) === mesh && (options.type ?? type) === type;
}

const isShown = ({ state, stateAgeMs }: Member) => !GONE.has(state) || (stateAgeMs ?? 0) <= SHOWN_MS;
const byName = (a: Member, b: Member) => (a.name ?? "~").localeCompare(b.name ?? "~");

function stateColumns({ colours }: CommandContext): Column<Member>[] {
  const paint = (state: string) => {
    if (state === "alive") return colours.green(state);
    if (state === "dead" || state === "expired" || state === "silent") return colours.red(state);
    return ["left", "exited", "offline", "retired"].includes(state) ? colours.dim(state) : colours.yellow(state);
  };
  return [
    { title: "NAME", cell: ({ name, mesh, type }) => name ?? `${mesh}.${type}.?` },
    { title: "STATE", cell: ({ state, siteState }) => paint(siteState ?? state) },
    { title: "SINCE", cell: ({ stateAgeMs }) => duration(stateAgeMs), align: "right" },
    { title: "BY", cell: byWhom },
    { title: "LOCATION", cell: ({ location }) => text(location) },
  ];
}

/**
 * Names the nodes that suspect a member or have declared it dead. Nodes that see the member in a different state follow
 * in parentheses: `mesh1.console.aaaaaa (alive for mesh1.broker.bbbbbb)`.
 */
export function byWhom({ accusedBy, observers = [] }: Pick<Member, "accusedBy" | "observers">): string {
  const others = observers.map(({ observer, state }) => `${state} for ${observer}`).join(", ");
  const by = accusedBy.join(", ");
  if (others === "") return text(by);
  return by === "" ? others : `${by} (${others})`;
}

/**
 * Returns the statistics columns. They show no values for departed nodes, because the console's last values for these
 * nodes are stale.
 */
function figureColumns(): Column<NodeView>[] {
  return ALL_FIGURES.map((column) => ({ ...column, cell: (node) => (node.live ? column.cell(node) : UNKNOWN) }));
}

const ALL_FIGURES: readonly Column<NodeView>[] = [
  { title: "PATH", cell: ({ path }) => pathKind(path) },
  { title: "UP", cell: ({ uptimeMs }) => duration(uptimeMs), align: "right" },
  { title: "RECORD AGE", cell: ({ recordAgeMs }) => duration(recordAgeMs), align: "right" },
  { title: "LOAD", cell: ({ loadClass }) => text(loadClass) },
  {
    title: "CPU CORES",
    cell: ({ cpuUsedCores, cpuBudgetCores }) => cores(cpuUsedCores, cpuBudgetCores),
    align: "right",
  },
  { title: "RAM", cell: ({ ramUsedBytes, ramBudgetBytes }) => memory(ramUsedBytes, ramBudgetBytes), align: "right" },
  { title: "TX/MIN", cell: ({ framesSentPerMinute }) => number(framesSentPerMinute), align: "right" },
  { title: "RX/MIN", cell: ({ framesReceivedPerMinute }) => number(framesReceivedPerMinute), align: "right" },
];
