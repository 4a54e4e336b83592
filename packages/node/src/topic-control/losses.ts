/** Asks a topic's keepers to give up the events that no running node has. */
import { acceptTopicLoss, askForStatus } from "@meshwork/events";
import { writerOf } from "@meshwork/log";
import { keepsTopic } from "@meshwork/protocol";
import type { AcceptedLoss } from "../api/types.js";
import { membersToAsk, type TopicAt, untilKept } from "./keepers.js";

export async function acceptLoss({ node, mesh, topic }: TopicAt): Promise<AcceptedLoss> {
  await untilKept(node, mesh, topic);
  const members = await membersToAsk(node, mesh, topic);
  const keepers = members.filter(({ record }) => keepsTopic(record.keeps, topic));
  const { answers } = await askForStatus(node, members, topic);
  // A writer hears of the acceptance from a keeper. It is asked too, because its keepers may run an earlier version.
  const writers = answers.filter(({ status }) => !status.keeps && status.missing).map(({ name }) => name);
  const asked = [...keepers, ...members.filter(({ name }) => writers.includes(name))];
  const { failures, repairing, isArchiveDamaged, ...result } = await acceptTopicLoss(node, asked, topic);
  if (failures.length > 0 && failures.length === asked.length) throw failures[0]!.error;
  const sites = await node.sites.list({ mesh }).then(
    (list) => list.sites,
    () => [],
  );
  const accepted = result.accepted.map(({ writer: key, ...loss }) => {
    const site = sites.find(({ id }) => writerOf(id) === key);
    const { id = key, name = key } = site ?? members.find(({ id }) => writerOf(id) === key) ?? {};
    return { ...loss, writer: { id, name, ...(site?.label !== undefined && { label: site.label }) } };
  });
  const failed = failures.map(({ name, error }) => ({ name, error: error.message }));
  return { topic, accepted, repairing, isArchiveDamaged, failed };
}
