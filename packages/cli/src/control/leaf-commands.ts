/** Says which commands a leaf cannot answer, and why. */

import { MeshError } from "@meshwork/base";
import type { MeshNode } from "@meshwork/node";
import type { Command } from "commander";
import { callsConsole, wordsOf } from "../terminal/mesh-flags.js";

const NO_MEMBERS = "needs the list of members, which only gossip brings; `mesh sites` lists the sites";
const REASONS: Readonly<Record<string, string>> = {
  publish: "needs gossip; use `mesh append`",
  subscribe: "needs gossip; use `mesh read --follow`",
  console: "watches all members all the time; run it on a full member",
  alerts: "needs a console, which a leaf cannot run; `mesh status` shows the state of this leaf",
  seed: "names a node to join through, and nobody can connect to a leaf",
  trace: "needs telemetry, which a leaf neither sends nor collects",
  meshes: "lists other meshes, and a leaf reaches only its own",
};
/** These commands normally need a console, which a leaf cannot run. A leaf answers them without a console. */
const WITHOUT_CONSOLE = ["status", "send", "ping"];

/** Throws MESH_E_LEAF if a leaf cannot run this command. */
export function checkLeafCommand(node: MeshNode, command: Command): void {
  const [name = ""] = wordsOf(command);
  const needsConsole = callsConsole(command) && !WITHOUT_CONSOLE.includes(name);
  const reason = REASONS[name] ?? (needsConsole ? NO_MEMBERS : undefined);
  if (reason !== undefined) throw new MeshError("MESH_E_LEAF", `\`mesh ${name}\` ${reason}`);
  const { mesh = node.mesh } = command.opts<{ mesh?: string }>();
  if (mesh !== node.mesh) throw new MeshError("MESH_E_LEAF", `it reaches only its own mesh, and not ${mesh}`);
}
