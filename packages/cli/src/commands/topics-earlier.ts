/**
 * The earlier spellings of `mesh groups`, `mesh complete`, `mesh accept-loss` and `mesh check`, which were all parts of
 * `mesh topics`. Scripts still use them, but the help does not show them.
 */
import type { MeshNode } from "@meshwork/node";
import type { Command } from "commander";
import type { CommandContext } from "../terminal/command.js";
import { usage } from "../terminal/failure.js";
import { checkDirectory } from "./check.js";
import { withCompleteOptions } from "./complete.js";
import { sinceOption } from "./groups.js";
import { type CompleteFlags, completeCommandIn, showComplete } from "./topic-complete.js";
import { ACTIONS, type GroupFlags, groupCommandIn, runGroupCommand } from "./topic-group-changes.js";
import { acceptLoss } from "./topic-losses.js";

export type EarlierFlags = GroupFlags & CompleteFlags & { readonly acceptLoss?: boolean };

export function addEarlierSpellings(topics: Command, context: CommandContext): void {
  const shown = topics.options.length;
  for (const action of ACTIONS) topics.option(`--${action} <group>`);
  withCompleteOptions(topics, context).option("--event <id>").addOption(sinceOption(context)).option("--accept-loss");
  for (const option of topics.options.slice(shown)) option.hideHelp();
  // `mesh topics` takes the flag `--json` before its subcommand sees it.
  topics
    .command("check", { hidden: true })
    .argument("<dir>", "data directory of the node, or a copy of it")
    .action((directory: string) => checkDirectory(context, directory, topics.opts()));
}

/** Returns the job that the earlier flags ask for, or undefined if none of them is given. */
export function earlierJob(
  context: CommandContext,
  topic: string | undefined,
  flags: EarlierFlags,
): ((node: MeshNode, mesh: string) => Promise<void>) | undefined {
  const [repair, complete] = [groupCommandIn(topic, flags), completeCommandIn(topic, flags)];
  if (repair !== undefined && complete !== undefined)
    throw usage(`--until asks about the writers of a topic, and does not go with --${repair.action}`);
  if (flags.acceptLoss) {
    if (topic === undefined || repair !== undefined || complete !== undefined)
      throw usage("--accept-loss takes a topic and no other action: mesh accept-loss sales");
    return (node, mesh) => acceptLoss(context, node, mesh, topic, flags);
  }
  if (complete !== undefined) return (node, mesh) => showComplete(context, node, mesh, complete);
  return repair && ((node, mesh) => runGroupCommand(context, node, mesh, repair));
}
