/**
 * Runs the PostgreSQL sinks that the settings of `mesh node` configure. These sinks retry after every error, so a
 * database problem never stops the node.
 */

import { listItems } from "@meshwork/base";
import type { NodePart, Settings } from "@meshwork/node/parts";
import { badSetting, parseDatabase, postgresTarget, type SinkSettings, sinkSettings } from "@meshwork/postgres";
import { inWords, type SinkMessage } from "./messages.js";
import { NodeSinks } from "./node-sinks.js";

const MAX_SINKS = 32;
const PROGRESS_MS = 10_000;

export const postgresPart: NodePart<{ readonly sinks: readonly SinkSettings[] }> = {
  plan: (settings, cwd = ".") =>
    settings.MESH_SINK === undefined ? undefined : { sinks: configuredSinks(settings, cwd) },

  async start({ events, clock, random, report }, plan) {
    const sinks = NodeSinks.of(events);
    for (const settings of plan.sinks) {
      const { topic, label } = settings;
      const print = ({ level, message }: Pick<SinkMessage, "level" | "message">): void =>
        report({ kind: "status", level, message: `sink ${label}: ${message}` });
      sinks
        .run({
          ...{ topic, label, clock, random: random.next },
          targetOf: (key) => postgresTarget(settings, key),
          report: inWords(clock, print, PROGRESS_MS),
        })
        .catch((error: Error) => print({ level: "warn", message: `it cannot start: ${error.message}` }));
    }
    return sinks;
  },
};

/** Throws MESH_E_BAD_OPTION if a variable is missing or invalid. */
function configuredSinks(settings: Settings, cwd: string): SinkSettings[] {
  const items = listItems(settings.MESH_SINK);
  const url = settings.MESH_SINK_URL;
  if (url === undefined) throw badSetting("MESH_SINK needs the database in MESH_SINK_URL");
  if (items.length === 0 || items.length > MAX_SINKS)
    throw badSetting(`MESH_SINK must list 1 to ${MAX_SINKS} topics for the database of MESH_SINK_URL`);
  const database = parseDatabase(url, "MESH_SINK_URL", cwd, settings.MESH_SINK_PASSWORD_FILE);
  const sinks = items.map((item) => {
    const [topic = "", table] = item.split(/\s*=\s*(.*)/s);
    return sinkSettings("MESH_SINK", database, topic, table);
  });
  if (new Set(sinks.map(({ label }) => label)).size < sinks.length)
    throw badSetting("MESH_SINK names a table twice, but a table takes one topic");
  return sinks;
}
