/**
 * Reads the settings of `mesh node` that `startNode` does not handle. Examples are the demo traffic, and the inbox
 * directory that receives files from `mesh cp`.
 */

import { defined, MeshError } from "@meshwork/base";
import type { NodeOptions } from "@meshwork/node";
import { settingsOf } from "@meshwork/node/parts";
import { findConsoleIfAny } from "../console-client/console-client.js";
import { CLI_PROBLEMS } from "../problem-table.js";
import { saysLeaf } from "../settings/last-start.js";
import type { Plan } from "./plan.js";
import { backboneTicketOf } from "./tickets.js";

export interface ProcessSettings {
  /** The options for `startNode`. All other settings are passed to `startNode` as environment variables. */
  readonly options: NodeOptions;
  readonly inbox: { readonly directory: string; readonly maxBytes: number } | undefined;
  readonly hasDemo: boolean;
  readonly hasTraffic: boolean;
}

export function processSettings({ io, choice, settings, problems }: Plan): ProcessSettings {
  const { env } = io;
  const values = settingsOf({}, env);
  const isLeaf = saysLeaf(env);
  const hasTraffic = values.MESH_TRAFFIC ?? false;
  if (isLeaf && (hasTraffic || values.MESH_DEMO))
    throw new MeshError("MESH_E_LEAF", "it runs no demo, because the demo needs gossip and sends all the time");
  if (isLeaf && settings.some(({ origin }) => origin === "--url"))
    throw new MeshError("MESH_E_LEAF", "it sends no telemetry to a console; remove --url");
  if (values.MESH_SINK === undefined && values.MESH_SINK_URL !== undefined)
    problems.raise(
      CLI_PROBLEMS["doubtful-setting"],
      "MESH_SINK_URL",
      "MESH_SINK_URL has no effect, because MESH_SINK names no topic",
    );
  // Send telemetry to a console if one is found. The node also runs without a console.
  const telemetry =
    !isLeaf && env.MESH_TELEMETRY_URL === undefined ? findConsoleIfAny(io, {}, "telemetryToken") : undefined;
  const directory = values.MESH_INBOX;
  const maxBytes = values.MESH_INBOX_LIMIT;
  return {
    options: { ...choice, ...defined({ backbone: backboneTicketOf(io), telemetry }) },
    inbox: directory === undefined ? undefined : { directory, maxBytes },
    hasDemo: values.MESH_DEMO ?? !isLeaf,
    hasTraffic,
  };
}
