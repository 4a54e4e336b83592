/**
 * Notices two likely mistakes: a misspelt topic, and a stored topic in `publish` or `subscribe`. A keeper of all topics
 * accepts any name, so neither mistake causes an error. A hint never makes a command fail.
 */
import { nearestWord } from "@meshwork/base";
import type { MeshNode } from "@meshwork/node";
import { isLeaf, knownMembers } from "@meshwork/node/parts";
import { classifyName, keepsTopic, MAX_FIGURES, TOPIC_OPERATIONS, type TopicFigures } from "@meshwork/protocol";
import type { CommandContext } from "../../terminal/command.js";
import { type NodeFlags, useNode } from "./node-access.js";

/** A command waits this long for a keeper's list of topics, and then goes on without a hint. */
const ANSWER_MS = 1_000;
const MAX_ASKED = 3;

/** Like `useNode`, but first prints a hint if the topic has no events and resembles a topic that has some. */
export function useTopic<T>(
  context: CommandContext,
  flags: NodeFlags,
  topic: string,
  work: (node: MeshNode, mesh: string) => Promise<T>,
  memberType?: string,
): Promise<T> {
  const hintAndWork = async (node: MeshNode, mesh: string) => {
    const meant = flags.json ? undefined : await meantTopic(node, mesh, topic).catch(() => undefined);
    if (meant !== undefined) context.io.err(`hint: the topic ${topic} has no events so far; did you mean ${meant}?\n`);
    return work(node, mesh);
  };
  return useNode(context, flags, hintAndWork, memberType);
}

async function meantTopic(node: MeshNode, mesh: string, topic: string): Promise<string | undefined> {
  const members = await knownMembers(node, mesh);
  const named = members.flatMap(({ record }) => record.keeps ?? []).filter(isOrdinary);
  if (named.includes(topic) || !isOrdinary(topic)) return undefined;
  // Most commands name a topic that their node has used before, and then cause no traffic.
  const own = mesh === node.mesh ? await usedTopicsAt(node, node.id) : [];
  if (own.includes(topic)) return undefined;
  // A leaf may pay for each byte, so it asks only to confirm a suspicion.
  if (isLeaf(node) && nearestWord([...named, ...own], topic) === undefined) return undefined;
  const kept = await keptTopics(node, mesh, topic);
  return kept === undefined || kept.includes(topic) ? undefined : nearestWord([...kept, ...named, ...own], topic);
}

/** Whether a keeper names the topic, or has events of it. */
export async function isStored(node: MeshNode, mesh: string, topic: string): Promise<boolean> {
  if ((await knownMembers(node, mesh)).some(({ record }) => record.keeps?.includes(topic))) return true;
  return (await keptTopics(node, mesh, topic))?.includes(topic) ?? false;
}

/** Asks the keepers of `topic` which topics have events. Returns undefined if none of them has answered. */
async function keptTopics(node: MeshNode, mesh: string, topic: string): Promise<string[] | undefined> {
  const keepers = (await knownMembers(node, mesh)).filter(({ record }) => keepsTopic(record.keeps, topic));
  const asked = keepers.slice(0, isLeaf(node) ? 1 : MAX_ASKED);
  const answers = await Promise.all(asked.map(({ id }) => usedTopicsAt(node, id).catch(() => undefined)));
  return answers.some((names) => names !== undefined) ? answers.flatMap((names) => names ?? []) : undefined;
}

/** Rejects if the node does not answer, or if its list may be incomplete. */
async function usedTopicsAt(node: MeshNode, id: string): Promise<string[]> {
  const figures = await figuresAt(node, id, ANSWER_MS);
  if (figures.length >= MAX_FIGURES.topics) throw new Error("the list of topics is cut");
  return figures.flatMap(({ topic, events }) => (events > 0 && isOrdinary(topic) ? topic : []));
}

export async function figuresAt(node: MeshNode, id: string, timeoutMs: number): Promise<TopicFigures[]> {
  const reply = await node.request(id, TOPIC_OPERATIONS.figures, "", { timeoutMs });
  return reply.json<TopicFigures[]>().filter(({ topic }) => typeof topic === "string");
}

const isOrdinary = (topic: string): boolean => !topic.includes("*") && classifyName(topic).kind === "ordinary";
