/**
 * Runs the sinks that the settings of `mesh node` configure. These sinks retry after every error, so a problem of a
 * target never stops the node.
 */

import { listItems, readMoment } from "@meshwork/base";
import { badSinkSetting, SINK_PROBLEMS, type TargetRequest } from "@meshwork/events/sink";
import type { PartHost, Settings } from "@meshwork/node/parts";
import { hasPassword } from "../settings/hide-secrets.js";
import { zoneToReadIn } from "../terminal/moments.js";
import { inWords, type SinkMessage } from "./messages.js";
import { NodeSinks } from "./node-sinks.js";
import { OPTION_NAMES, OPTIONS, type PlannedSink, planSink, targetAt } from "./targets.js";

const MAX_SINKS = 32;
const PROGRESS_MS = 10_000;
/** These options have a variable of their own. A table is given in the list MESH_SINK. */
const VARIABLE_OPTIONS = OPTION_NAMES.filter((name) => name !== "table");

type Env = TargetRequest["env"];

export const sinkPart = {
  plan: async (settings: Settings, cwd = ".", env: Env = {}) =>
    settings.MESH_SINK === undefined ? undefined : { sinks: await configuredSinks(settings, cwd, env), ports: [] },

  async start({ events, clock, random, report, problems }: PartHost, plan: { readonly sinks: readonly PlannedSink[] }) {
    const sinks = NodeSinks.of(events);
    for (const sink of plan.sinks) {
      const print = ({ level, message }: Pick<SinkMessage, "level" | "message">): void =>
        report({ kind: "status", level, message: `sink ${sink.target.label}: ${message}` });
      const output = inWords(sink.target, clock, print, PROGRESS_MS, { startsWithNode: true });
      sinks
        .run({ ...sink, clock, random: random.next, ...output })
        .catch((error: Error) =>
          problems.raise(
            SINK_PROBLEMS["sink-not-started"],
            sink.target.label,
            `sink ${sink.target.label}: it cannot start: ${error.message}`,
          ),
        );
    }
    return sinks;
  },
};

/** Throws MESH_E_BAD_OPTION if a variable is missing or invalid. */
async function configuredSinks(settings: Settings, cwd: string, env: Env): Promise<PlannedSink[]> {
  const items = listItems(settings.MESH_SINK);
  if (items.length === 0 || items.length > MAX_SINKS)
    throw badSinkSetting(`MESH_SINK must list 1 to ${MAX_SINKS} topics, for example for the target in MESH_SINK_URL`);
  const text = settings.MESH_SINK_SINCE;
  const since = text === undefined ? undefined : readMoment(text, { zone: zoneToReadIn(env) });
  if (since !== undefined && "wanted" in since)
    throw badSinkSetting(`MESH_SINK_SINCE is ${JSON.stringify(text)}; it must be ${since.wanted}`);
  const sinks: PlannedSink[] = [];
  for (const item of items)
    sinks.push(await planSink("MESH_SINK", { ...requestOf(item, settings), cwd, env }, since?.atMs));
  const names = sinks.map(({ topic, target }) =>
    target.isShared ? `${topic} ${target.ownRecord ?? target.label}` : target.label,
  );
  const twice = sinks.find((_, at) => names.indexOf(names[at]!) < at)?.target;
  if (twice !== undefined)
    throw badSinkSetting(
      `MESH_SINK names a ${twice.noun} twice${twice.isShared ? " for one topic" : `, but a ${twice.noun} takes one topic`}`,
    );
  return sinks;
}

/** An item of MESH_SINK is `TOPIC` or `TOPIC=TABLE` for the target in MESH_SINK_URL, or it is `TOPIC=ADDRESS`. */
function requestOf(item: string, settings: Settings): Omit<TargetRequest, "cwd" | "env"> {
  const [topic = "", rest] = item.split(/\s*=\s*(.*)/s);
  const hasAddress = rest !== undefined && targetAt(rest) !== undefined;
  // Unlike MESH_SINK_URL, the value of MESH_SINK is printed, for example by `mesh node --check`.
  if (hasAddress && hasPassword(rest))
    throw badSinkSetting("MESH_SINK cannot contain a password; put that address into MESH_SINK_URL");
  const address = hasAddress ? rest : settings.MESH_SINK_URL;
  if (address === undefined)
    throw badSinkSetting("MESH_SINK needs a target in MESH_SINK_URL, or after each topic, as in sales=parquet:sales");
  // The password for MESH_SINK_URL must not be sent to another server.
  const isForOther = (name: string) => name === "passwordFile" && hasAddress && settings.MESH_SINK_URL !== undefined;
  const options = VARIABLE_OPTIONS.filter((name) => targetAt(address)?.options.includes(name) && !isForOther(name));
  return {
    ...Object.fromEntries(options.map((name) => [name, settings[OPTIONS[name].variable]])),
    ...{ topic, address, table: hasAddress ? undefined : rest },
    nameOf: (value) => (value !== "address" ? OPTIONS[value].variable : hasAddress ? "MESH_SINK" : "MESH_SINK_URL"),
  };
}
