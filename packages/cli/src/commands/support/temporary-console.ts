/** Runs a console's command in a node that joins the mesh only for this command. */
import { LocalConsole } from "../../control/local-console.js";
import type { Beside, CommandContext } from "../../terminal/command.js";
import type { MeshFlags } from "../../terminal/mesh-flags.js";
import { useNode } from "./node-access.js";

/** `run` runs a command line in this process, as if it were the given node's process. Resolves with the exit code. */
export function inTemporaryNode(
  context: CommandContext,
  flags: MeshFlags,
  args: readonly string[],
  run: (args: readonly string[], beside: Beside) => Promise<number>,
): Promise<number> {
  // In some commands, `--mesh` is a list.
  const [given] = [flags.mesh].flat();
  return useNode(context, { ...flags, ...(given && { mesh: given }) }, async (node, mesh) => {
    const local = new LocalConsole(node);
    // The node only observes the mesh, so the command must be told which mesh the user means.
    const end = args.includes("--") ? args.indexOf("--") : args.length;
    const all = given === undefined ? args.toSpliced(end, 0, "--mesh", mesh) : args;
    return run(all, { node, console: (load) => local.open(load) }).finally(() => local.close());
  });
}
