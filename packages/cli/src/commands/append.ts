/** `mesh append TOPIC`: stores events in a topic. */

import { defined, type MeshError } from "@meshwork/base";
import type { AppendAllOptions, MeshNode } from "@meshwork/node";
import { hasKeeper } from "@meshwork/node/parts";
import { isKey } from "@meshwork/protocol";
import { type Command, InvalidArgumentError } from "commander";
import { type CommandContext, examples, printJson, quantity } from "../terminal/command.js";
import { describeFailure, EXIT, ReportedError, undecided, usage } from "../terminal/failure.js";
import type { Io } from "../terminal/io.js";
import { momentOption } from "../terminal/moment-option.js";
import { type Routing, routed } from "../terminal/routing.js";
import { type BodyFlags, bodyOf, bodyPartsOf, checkBodyFlags } from "./support/body-flags.js";
import { InputLines } from "./support/input-lines.js";
import { checkKnows, type NodeFlags, withNode } from "./support/node-access.js";
import { useTopic } from "./support/topic-hints.js";
import { appendAtKeeper, delayOf, type EventFlags, whyNoKeeper } from "./support/topic-keepers.js";

interface AppendFlags extends NodeFlags, BodyFlags, EventFlags {
  readonly lines?: boolean;
  readonly charset?: string;
  readonly idempotencyKey?: string;
}

const ROUTING: Routing = {
  changes: "mesh",
  // Each node remembers its own idempotency keys.
  changesWith: { idempotencyKey: "node" },
  takesLinkedTopics: true,
};

export function addAppend(program: Command, context: CommandContext): void {
  withNode(
    routed(program.command("append"), ROUTING).description(
      "store events in a topic, from which readers get them now or later",
    ),
  )
    .argument("<topic>", "name of the topic")
    .option("--data <text>", "the event as text")
    .option("--file <path>", "file with the event; - for standard input")
    .option("--lines", "store each line of --file, or of standard input, as one event")
    .option(
      "--charset <name>",
      "with --lines: the text's encoding, or binary to keep its bytes (default: UTF-8 or UTF-16)",
      checkedCharset,
    )
    .option("--key <key>", "key of the event, by which readers can filter, such as berlin/till-1", checkedKey)
    .option("--expires <time>", "readers skip the event once it is older than this, such as 10s", quantity("time"))
    .option("--idempotency-key <name>", "a name for this append; if you repeat the command, it stores nothing twice")
    .option("--delay <time>", "groups hold the event back for this long, such as 10m", quantity("time"))
    .addOption(
      momentOption(
        context,
        "--not-before",
        "groups hold the event back until then, such as 'tomorrow 8:00' or 2026-12-24",
        { isAhead: true },
      ),
    )
    .addHelpText(
      "after",
      examples([
        'mesh append sales --data \'{"item":"tea"}\'',
        "mesh append prices --key tea --data 350",
        "mesh append reminders --data ada --delay 2h",
        "mesh append visits --lines < visits.ndjson",
        "tail -f app.log | mesh append logs --lines",
      ]),
    )
    .action(async (topic: string, flags: AppendFlags) => {
      checkBodyFlags(flags);
      if (flags.delay !== undefined && flags.notBefore !== undefined)
        throw usage("give --delay or --not-before, not both");
      if (flags.charset !== undefined && !flags.lines) throw usage("--charset goes with --lines");
      const body = flags.lines ? undefined : await bodyOf(context.io, flags);
      // Reject a missing body instead of storing an empty event, because a stored event cannot be taken back.
      if (body === undefined && !flags.lines) throw usage("give the event with --data, or with --file");
      if (flags.idempotencyKey !== undefined) checkRemembersKeys(context.node);
      if (context.node !== undefined && (flags.delay ?? flags.notBefore) !== undefined)
        checkKnows(context.node, flags.delay === undefined ? "--not-before" : "--delay");
      await useTopic(context, flags, topic, async (node, mesh) => {
        const target = { node, mesh, topic, flags, isTemporary: context.node === undefined };
        const outcome =
          body === undefined ? await storeLines(context.io, target) : { count: await store(target, [body]) };
        await report(context, target, outcome);
      });
    });
}

interface Target {
  readonly node: MeshNode;
  readonly mesh: string;
  readonly topic: string;
  readonly flags: AppendFlags;
  /** Whether the node exists only for this command. If so, its data directory is deleted when the command ends. */
  readonly isTemporary: boolean;
}

interface Outcome {
  readonly count: number;
  readonly wasInterrupted?: boolean;
  readonly hasCutLine?: boolean;
}

/** Stores each line as it arrives. After Ctrl+C or SIGTERM, it reads no further, and stores the lines that it has read. */
async function storeLines(io: Io, target: Target): Promise<Outcome> {
  const { data, file = "-" } = target.flags;
  // Handle Ctrl+C only if the input is streamed. Standard input is normally streamed. It is read in one piece if the
  // node, or the `mesh` process that the user started, is of an earlier version of meshwork. Such a read cannot be
  // interrupted, so Ctrl+C must then end the process.
  const canStop = data === undefined && (file !== "-" || io.readInputParts !== undefined);
  const stop = new AbortController();
  if (canStop) io.untilInterrupted().addEventListener("abort", () => stop.abort());
  const lines = new InputLines(bodyPartsOf(io, target.flags, stop.signal), stop.signal, target.flags.charset);
  try {
    const count = await store(target, lines);
    return { count, wasInterrupted: lines.wasInterrupted, hasCutLine: lines.hasCutLine };
  } finally {
    stop.abort();
  }
}

/**
 * Stores the events, and resolves with their number. If it fails, the error says how many events were stored before the
 * failure.
 */
async function store(
  { node, mesh, topic, flags, isTemporary }: Target,
  events: readonly (string | Uint8Array)[] | AsyncIterable<string | Uint8Array>,
): Promise<number> {
  if (!isTemporary)
    return node.appendAll(topic, events, {
      mesh,
      ...defined({ idempotencyKey: flags.idempotencyKey }),
      ...labelsOf(flags),
      ...delayOf(flags),
    });
  let count = 0;
  try {
    for await (const event of events) {
      await appendAtKeeper(node, mesh, topic, event, flags);
      count++;
    }
    return count;
  } catch (error) {
    if (count === 0) throw error;
    const { code, message, hint } = describeFailure(error);
    const doubt = (error as MeshError).mayHaveRun || code === "MESH_E_TIMEOUT" ? ", and perhaps the next one" : "";
    throw new ReportedError(code, `${message}; the first ${count} events are stored${doubt}`, hint);
  }
}

async function report(context: CommandContext, { node, mesh, topic, flags }: Target, outcome: Outcome): Promise<void> {
  const { count, wasInterrupted, hasCutLine } = outcome;
  // Fail after an interruption, so that a script does not assume that the whole input is stored.
  if (wasInterrupted) context.setExitCode(EXIT.failed);
  if (flags.json) {
    const details = { ...(flags.lines && { events: count }), ...(wasInterrupted && { interrupted: true }) };
    printJson(context, { topic, stored: true, ...details });
    return;
  }
  if (wasInterrupted) context.io.err(hasCutLine ? "interrupted within a line, which is left out\n" : "interrupted\n");
  const what = flags.lines ? `${count} events stored` : "stored";
  const waits = (await hasKeeper(node, mesh, topic)) ? "" : ` on this node; ${await whyNoKeeper(node, mesh, topic)}`;
  context.io.err(`${what} in ${topic} of ${mesh}${waits}\n`);
}

/**
 * Returns the `labels` option of `appendAll`, which sets each event's key and expiry. The option is omitted if neither
 * is given, because `appendAll` is faster without it.
 */
function labelsOf({ key, expires: expiresMs }: EventFlags): Pick<AppendAllOptions, "labels"> {
  return key === undefined && expiresMs === undefined ? {} : { labels: () => ({ key, expiresMs }) };
}

function checkRemembersKeys(node: MeshNode | undefined): void {
  if (node !== undefined) return void checkKnows(node, "--idempotency-key");
  throw undecided(
    "--idempotency-key needs a running node, because the node's disk remembers the keys",
    "start one with `mesh node`, or name one with --node DIR",
  );
}

function checkedCharset(name: string): string {
  if (name.toLowerCase() === "binary") return "binary";
  try {
    return new TextDecoder(name).encoding;
  } catch {
    throw new InvalidArgumentError("It must be a name such as utf-8 or windows-1252.");
  }
}

function checkedKey(key: string): string {
  if (isKey(key)) return key;
  throw new InvalidArgumentError("It must have 1 to 1,024 bytes, and no level may be + or #.");
}
