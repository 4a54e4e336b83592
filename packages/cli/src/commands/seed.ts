/** `mesh seed`: prints the seeds that another node needs to join, as `<node id>@<ip:port>` separated by commas. */
import type { NodeView } from "@meshwork/console/api-types";
import type { Command } from "commander";
import { type ClientOptions, clientOf, withConsole } from "../console-client/console-client.js";
import { pickSeeds, seedOf } from "../console-client/pick-seeds.js";
import { type CommandContext, collect, examples, printJson, quantity } from "../terminal/command.js";
import { routed } from "../terminal/routing.js";
import { rosterFor, withNodeNamed } from "./support/site-names.js";

export function addSeed(program: Command, context: CommandContext): void {
  withConsole(
    routed(program.command("seed"), { isRepeatable: true }).description(
      "print a seed: the address that `mesh node --seed` needs to join",
    ),
  )
    .argument("[name]", "label or name of the node to join through (default: chosen from the mesh)")
    .option(
      "--mesh <mesh>",
      "mesh to join; repeat it for a node that observes several (default: the console's mesh)",
      collect,
    )
    .option("--count <n>", "number of seeds per mesh", quantity("whole", 1, 16), 1)
    .addHelpText(
      "after",
      examples([
        "mesh seed",
        'mesh node --mesh mesh2 --type broker --seed "$(mesh seed --mesh mesh2 --count 3)"',
        "mesh seed mesh1.broker.239dc9",
      ]),
    )
    .action(
      async (
        name: string | undefined,
        options: ClientOptions & { readonly mesh?: string[]; readonly count: number },
      ) => {
        const client = clientOf(context, options);
        let chosen: NodeView[];
        if (name !== undefined) {
          const viewOf = (found: string) => client.call("GET /api/nodes/{name}", { path: { name: found } });
          chosen = [await withNodeNamed(rosterFor(context, options), name, viewOf)];
        } else {
          const meshes = options.mesh ?? [(await client.call("GET /api/cluster")).console.mesh];
          const { nodes } = await client.call("GET /api/nodes");
          chosen = meshes.flatMap((mesh) => pickSeeds(nodes, mesh, options.count));
        }
        const seeds = chosen.map((node) => ({ name: node.name, mesh: node.mesh, seed: seedOf(node) }));
        const joined = seeds.map(({ seed }) => seed).join(",");
        if (options.json) printJson(context, { seed: joined, nodes: seeds });
        else context.io.out(`${joined}\n`);
      },
    );
}
