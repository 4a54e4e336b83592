/**
 * `mesh meshes`: lists the meshes that a node can call. For each linked mesh, it also shows the opposite direction:
 * which operations the linked mesh may call, and when its last call arrived.
 */

import type { CallableMesh } from "@meshwork/node";
import type { Command } from "commander";
import { type CommandContext, examples, jsonOption, printJson } from "../terminal/command.js";
import { undecided } from "../terminal/failure.js";
import { duration, text } from "../terminal/format.js";
import { withMeshFlags } from "../terminal/mesh-flags.js";
import { routed } from "../terminal/routing.js";
import { type Column, table } from "../terminal/table.js";

const COLUMNS: readonly Column<CallableMesh>[] = [
  { title: "MESH", cell: ({ mesh }) => mesh },
  { title: "KNOWN AS", cell: ({ as }) => as },
  { title: "LAST CALL", cell: ({ lastCallAgeMs }) => duration(lastCallAgeMs), align: "right" },
  { title: "MAY CALL", cell: ({ offers }) => text(offers?.join(", ") || undefined) },
  { title: "LAST GUEST", cell: ({ lastGuestAgeMs }) => duration(lastGuestAgeMs), align: "right" },
  {
    title: "CONTACTS",
    cell: ({ contacts }) => text(contacts?.map((seed) => seed.slice(seed.indexOf("@") + 1)).join(", ")),
  },
];

export function addMeshes(program: Command, context: CommandContext): void {
  withMeshFlags(routed(program.command("meshes"), { isRepeatable: true }), "this node")
    .description("list the meshes that a node can call, and when it last called each of them")
    .addOption(jsonOption())
    .addHelpText(
      "after",
      `
A node can call its own mesh (member), meshes that it observes (observer), meshes in MESH_CONTACTS (contact), and meshes with which
its mesh has a link (\`mesh link\`). Through a backbone it can call further meshes, which are listed after the first call. Column MAY CALL shows the types of
your nodes that a linked mesh may call. Column LAST GUEST shows when that mesh last called this node.
${examples(["mesh meshes", "mesh meshes --node .mesh/office.desk --json"])}`,
    )
    .action(({ json }: { readonly json?: boolean }) => {
      if (context.node === undefined)
        throw undecided(
          "no node runs here",
          "start one with `mesh node`, or name the directory of one with --node DIR",
        );
      const meshes = context.node.meshes();
      if (json) printJson(context, { node: context.node.name, meshes });
      else context.io.out(table(COLUMNS, meshes, context.io.columns));
    });
}
