/** Refuses a start whose settings and data directory belong to different nodes. */

import { attempt } from "@meshwork/base";
import { readMembership } from "@meshwork/node";
import { settingsOf } from "@meshwork/node/parts";
import type { Choice } from "../authority/node-choice.js";
import type { ConfigFile } from "../settings/config-file.js";
import type { Setting } from "../settings/settings.js";
import { ReportedError, undecided } from "../terminal/failure.js";
import type { Io } from "../terminal/io.js";

/**
 * Throws MESH_E_USAGE if flags or variables would start a different node than the settings file describes. A settings
 * file with MESH_DATA_DIR belongs to one specific node. If a node of another mesh or type used the file, it would take
 * over the first node's key, ports and events.
 */
export function checkSameNode(file: ConfigFile | undefined, settings: readonly Setting[]): void {
  const inFile = (variable: string) => file?.lines.find(({ name }) => name === variable)?.value || undefined;
  if (file === undefined || inFile("MESH_DATA_DIR") === undefined) return;
  const settingOf = (name: string) => settings.find(({ variable, value }) => variable === name && value !== "");
  const directory = settingOf("MESH_DATA_DIR");
  const stored = directory && attempt(() => readMembership(directory.value));
  const refuse = (why: string) =>
    undecided(
      `${file.name} configures ${why}`,
      "add --config off to start another node here, or edit the file to change this node",
    );
  for (const [variable, field] of [
    ["MESH_ID", "mesh"],
    ["MESH_NODE_TYPE", "type"],
  ] as const) {
    const own = (inFile(variable) ?? stored?.[field])?.toLowerCase();
    const given = settingOf(variable);
    if (own === undefined || given === undefined) continue;
    if (given.source !== "file" && given.value.toLowerCase() !== own) {
      const origin = given.source === "flag" ? given.origin : variable;
      throw refuse(`a node whose ${field} is ${own}, and ${origin} says ${given.value}`);
    }
    if (directory?.source !== "file" && stored !== undefined && stored[field] !== own)
      throw refuse(`a node whose ${field} is ${own}, and the node in ${directory?.value} has ${stored[field]}`);
  }
}

/**
 * Throws MESH_E_DATA_DIR if MESH_REQUIRE_PASS is set and the node has no pass. Without this check, a member of a closed
 * mesh that has lost its data directory would start alone, in an open mesh of the same name.
 */
export function checkPass({ env }: Io, { mesh, dataDir, ticket }: Choice): void {
  const isRequired = settingsOf({}, env).MESH_REQUIRE_PASS ?? false;
  // `dataDir` is undefined if the settings name no mesh or no type. Do not check for a pass then, because `startNode`
  // reports the missing setting.
  if (!isRequired || ticket !== undefined || dataDir === undefined) return;
  const stored = readMembership(dataDir);
  const name = mesh ?? stored?.mesh;
  if (name === undefined || stored?.meshes.get(name)?.pass !== undefined) return;
  throw new ReportedError(
    "MESH_E_DATA_DIR",
    `${dataDir} has no pass for the closed mesh ${name}, so the node's data is lost or somewhere else (MESH_REQUIRE_PASS is set)`,
    `put the directory back if you have it. Otherwise run \`mesh init --ticket-file FILE\` with a new ticket, or at the office \`mesh init ${name}\`; add --service for a service`,
  );
}
