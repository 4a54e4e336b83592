/** Shared code of the commands that change a mesh with its authority's file. */

import type { AdmissionMode } from "@meshwork/protocol";
import type { Command } from "commander";
import { jsonOption } from "../../terminal/command.js";
import { type MeshFlags, withMeshFlags } from "../../terminal/mesh-flags.js";
import { ownLines } from "../../terminal/plain-text.js";

export interface AuthorityFlags extends MeshFlags {
  readonly json?: boolean;
}

/** Adds `--json` and the flags that find the mesh to a command that joins the mesh with the authority's file. */
export const withAuthority = (command: Command): Command => withMeshFlags(command, "authority").addOption(jsonOption());

export const MODE_TEXT: Readonly<Record<AdmissionMode, string>> = {
  open: "every node may join",
  ask: "every node may join, and those without a pass are marked",
  closed: "only nodes with a pass may join",
};

export function undelivered(mesh: string, whom = "member"): string {
  return ownLines(`No ${whom} of ${mesh} could be reached, so no running node knows the change yet. It is saved in the authority's file.
When the mesh runs, bring it there with: mesh authority status ${mesh} --seed ID@HOST:PORT\n`);
}
