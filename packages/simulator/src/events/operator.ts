/**
 * Simulates an operator who runs `mesh topics` commands. Like the real command, each action first queries the topic's
 * status.
 */
import { askForStatus, forgetConsumer, settleFailed } from "@meshwork/events";
import type { VirtualNode } from "@meshwork/events/testing";
import { type GroupFigures, newestGroups } from "@meshwork/protocol";
import { isKeeper, type World } from "./world.js";

export async function statusOf(node: VirtualNode, topic: string, group: string): Promise<GroupFigures | undefined> {
  const { answers } = await askForStatus(node, node.members.entries(), topic);
  return newestGroups(answers.map(({ status }) => status.groups ?? [])).find(({ name }) => name === group);
}

const changeOf = (node: VirtualNode, topic: string, group: string) => ({
  topic,
  group,
  copies: isKeeper(node.name) ? 0 : 1,
});

export async function retry(world: World, node: VirtualNode, topic: string, group: string): Promise<void> {
  if ((await statusOf(node, topic, group)) === undefined) return;
  const count = await world.call(node, "--retry", settleFailed(node, "retry", changeOf(node, topic, group)));
  world.log(`${node.name} retries ${count} events of ${group}`);
}

/**
 * Simulates `mesh groups forget`. Resolves with false if the command refuses, because the group is unknown or has
 * workers.
 */
export async function forget(world: World, node: VirtualNode, topic: string, group: string): Promise<boolean> {
  const figures = await statusOf(node, topic, group);
  if (figures === undefined || figures.members > 0) return false;
  await world.call(node, "--forget", forgetConsumer(node, figures.kind, changeOf(node, topic, group)));
  return true;
}
