/** Shared code of the commands that change a mesh with its authority's file. */

import type { AdmissionMode } from "@meshwork/protocol";
import type { Command } from "commander";
import { collect, jsonOption } from "../../terminal/command.js";
import { ownLines } from "../../terminal/plain-text.js";

export interface AuthorityFlags {
  readonly authority?: string;
  readonly seed?: string[];
  readonly json?: boolean;
}

/** Adds the options of all commands that join the mesh with the authority's file. */
export function withAuthority(command: Command): Command {
  return command
    .option(
      "--authority <file>",
      "file of the authority (default: MESH_AUTHORITY, then <mesh>.authority here or in ./.mesh)",
    )
    .option(
      "--seed <seed>",
      "member to reach the mesh through: <node id>@<host:port>; repeat it for several (default: the nodes that run here, then the console's node)",
      collect,
    )
    .addOption(jsonOption());
}

export const MODE_TEXT: Readonly<Record<AdmissionMode, string>> = {
  open: "every node may join",
  ask: "every node may join, and those without a pass are marked",
  closed: "only nodes with a pass may join",
};

export function undelivered(mesh: string, whom = "member"): string {
  return ownLines(`No ${whom} of ${mesh} could be reached, so no running node knows the change yet. It is saved in the authority's file.
When the mesh runs, bring it there with: mesh authority status ${mesh} --seed ID@HOST:PORT\n`);
}
