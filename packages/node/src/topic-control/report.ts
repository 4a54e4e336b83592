/** Asks the members about a topic, and combines their answers into one report. */
import { setTimeout as sleep } from "node:timers/promises";
import { askForStatus } from "@meshwork/events";
import { Position, writerOf } from "@meshwork/log";
import { type DirectoryEntry, type GroupFigures, newestGroups, type TopicStatus } from "@meshwork/protocol";
import type { TopicReport } from "../api/types.js";
import { keeperAppears, membersToAsk, notKept, type TopicAt, untilHome } from "./keepers.js";

/** A keeper reads a long backlog in steps, one for each request. It is asked again at most this often. */
const COUNTING_STEPS = 16;
const STEP_PAUSE_MS = 20;

type Answers = Awaited<ReturnType<typeof askForStatus>>["answers"];

/** Merges the reports of several keepers into the newest figures of each group, sorted by name. */
export const groupsIn = (answers: Answers): GroupFigures[] =>
  newestGroups(answers.map(({ status }) => status.groups ?? [])).sort((one, other) => (one.name < other.name ? -1 : 1));

/** Also resolves with the members' own answers, from which the command prints further details. */
export async function surveyOf(at: TopicAt): Promise<{ report: TopicReport; answers: Answers; isKept: boolean }> {
  const { node, mesh, topic } = at;
  const isKept = await keeperAppears(node, mesh, topic);
  const members = await membersToAsk(node, mesh, topic);
  const { answers, silent } = await askForStatus(node, members, topic);
  // A topic without a keeper is an error only if no node has any of its events. Otherwise, show the events that wait at
  // the writers.
  if (!isKept && answers.every(({ position }) => position.writerCount === 0)) {
    await untilHome(node);
    throw notKept(node, mesh, topic);
  }
  const kept = answers.filter(({ status }) => status.keeps);
  const all = new Position();
  for (const { position } of kept.length > 0 ? kept : answers) all.merge(position);
  const keepers = kept.map(({ name, status, position }) => ({
    name,
    bytes: status.bytes,
    // The number of events that this keeper lacks. Another keeper has them, or this keeper knows that they are missing.
    lacks: Math.max(position.countLacking(all), status.missing ?? 0),
    archive: status.archive,
    scrub: status.scrub,
  }));
  const waiting = answers.flatMap(({ name, status }) => (status.waiting > 0 ? [{ name, events: status.waiting }] : []));
  const missing = answers.flatMap(({ name, status }) => (status.missing ? [{ name, events: status.missing }] : []));
  const troubles = answers.flatMap(({ name, status }) =>
    (status.troubles ?? []).map((each) => ({ node: name, ...each })),
  );
  const sessions = answers.flatMap(({ name, status }) =>
    (status.sessions ?? []).map((each) => ({ ...each, node: name })),
  );
  const nameOf = new Map(members.map(({ id, name }) => [writerOf(id), name]));
  const forks = [...all.writers]
    .map((writer) => ({ writer: nameOf.get(writer) ?? writer, branches: all.endsOf(writer).length }))
    .filter(({ branches }) => branches > 1);
  const answering = members.filter(({ name }) => kept.some((keeper) => keeper.name === name));
  const report = {
    ...{ topic, writers: all.writerCount, keepers, waiting, troubles, forks, silent },
    groups: await countedGroups(at, answering, groupsIn(answers)),
    compressionFactor: factorOf(kept.map(({ status }) => status)),
    ...(missing.length > 0 && { missing }),
    ...(sessions.length > 0 && { sessions }),
  };
  return { report, answers, isKept };
}

async function countedGroups({ node, topic }: TopicAt, keepers: readonly DirectoryEntry[], first: GroupFigures[]) {
  let groups = first;
  for (let step = 0; step < COUNTING_STEPS && groups.some(({ isCounting }) => isCounting); step++) {
    await sleep(STEP_PAUSE_MS);
    const { answers, silent } = await askForStatus(node, keepers, topic);
    if (silent.length > 0) break;
    groups = groupsIn(answers);
  }
  return groups;
}

/** Returns the compression ratio, or undefined if no keeper has sent or received compressed events since it started. */
function factorOf(keepers: readonly TopicStatus[]): number | undefined {
  const sumOf = (field: "plainBytes" | "framedBytes") =>
    keepers.reduce((sum, { compression }) => sum + (compression?.[field] ?? 0), 0);
  return sumOf("framedBytes") > 0 ? sumOf("plainBytes") / sumOf("framedBytes") : undefined;
}
