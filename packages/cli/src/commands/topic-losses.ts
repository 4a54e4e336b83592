/** `mesh topics NAME --accept-loss`, and the words in which the command describes lost events. */
import { acceptTopicLoss, askForStatus } from "@meshwork/events";
import { writerOf } from "@meshwork/log";
import type { Completeness, MeshNode } from "@meshwork/node";
import { keepsTopic } from "@meshwork/protocol";
import { type CommandContext, printJson } from "../terminal/command.js";
import { EXIT } from "../terminal/failure.js";
import { Moments } from "../terminal/moments.js";
import { membersToAsk, untilKept } from "./support/topic-keepers.js";

type EventLoss = Completeness["losses"][number];

export const eventsText = (count: number): string =>
  `${count.toLocaleString("en")} ${count === 1 ? "event" : "events"}`;

function describe({ events, fromMs, toMs, writer }: Omit<EventLoss, "state" | "mayHave">, moments: Moments): string {
  const [from, to] = [moments.short(fromMs), moments.short(toMs)];
  const period = fromMs === 0 ? `up to ${to}` : from === to ? `at ${to}` : `between ${from} and ${to}`;
  const source = writer === undefined ? "damaged archive objects" : (writer.label ?? writer.name);
  return `${events === 0 ? "events" : eventsText(events)} of ${source}, appended ${period}`;
}

export function lossInWords(loss: EventLoss, moments: Moments): string {
  const events = describe(loss, moments);
  if (loss.state === "lost") return `lost: ${events}`;
  if (loss.state === "accepted") return `accepted loss: ${events}`;
  if (loss.state !== "waiting") return `being repaired: ${events}`;
  const names = loss.mayHave.map(({ label, name }) => label ?? name);
  const off = `${names.join(" and ")} ${names.length === 1 ? "is" : "are"} switched off`;
  return `missing: ${events}; ${off}, and may have the only copy`;
}

export async function acceptLoss(
  context: CommandContext,
  node: MeshNode,
  mesh: string,
  topic: string,
  { json = false }: { readonly json?: boolean },
): Promise<void> {
  const { io } = context;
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
  if (failures.length > 0 || repairing > 0 || isArchiveDamaged) context.setExitCode(EXIT.failed);
  const failed = failures.map(({ name, error }) => ({ name, error: error.message }));
  if (json) return printJson(context, { topic, accepted, repairing, isArchiveDamaged, failed });
  const moments = new Moments(io.env, Date.now());
  for (const loss of accepted) {
    const note = loss.mayBeAtWriter ? "; the writer is switched off, and the keepers will not ask it for them" : "";
    io.out(`accepted the loss of ${describe(loss, moments)}${note}\n`);
  }
  if (accepted.length === 0) io.out(`${topic} has no loss to accept\n`);
  if (repairing > 0) io.err(`not accepted: ${eventsText(repairing)} that a running node may still have\n`);
  if (isArchiveDamaged) io.err(`the archive has damaged objects: mesh archive check ${topic} --accept-loss\n`);
  for (const { name, error } of failed) io.err(`${name} has not accepted anything: ${error}\n`);
}
