/**
 * Finds out for `mesh rules` how the topics under a rule are used. It reports their keepers, the types of their
 * writers, and whether MQTT hubs use them.
 */

import { forEachLimited } from "@meshwork/base";
import type { MeshNode } from "@meshwork/node";
import {
  classifyName,
  type DirectoryEntry,
  isNodeType,
  isOperationName,
  keepsTopic,
  keptWith,
  type Rule,
  ruleFor,
  TOPIC_OPERATIONS,
} from "@meshwork/protocol";
import type { Fleet } from "./fleet.js";

const ANSWER_MS = 5_000;
/**
 * The timeout for asking a keeper about a topic's writers. The keeper may have to open a thousand logs before it can
 * answer.
 */
const WRITERS_MS = 20_000;
const PARALLEL = 16;

export interface TopicUse {
  /** The ids of the nodes that are set to keep a topic to which the changed rule applies, even against the rules. */
  readonly candidates: ReadonlySet<string>;
  /**
   * The proven types of the candidates that the current rules allow as keepers, including the candidates that are
   * offline but not retired.
   */
  readonly keeperTypes: readonly string[];
  /** The node types of the writers whose events the keepers store. */
  readonly writerTypes: readonly string[];
  /**
   * False if `writerTypes` may be incomplete, because a keeper is offline or did not report the types, or because the
   * topic has no keeper.
   */
  readonly knowsWriters: boolean;
  /** The topics that have an MQTT hub or retained messages. */
  readonly mqttTopics: readonly string[];
}

export const UNKNOWN_USE: TopicUse = {
  candidates: new Set(),
  keeperTypes: [],
  writerTypes: [],
  knowsWriters: false,
  mqttTopics: [],
};

/**
 * Asks the keepers how the topics under a rule are used. `pattern` is the topic or pattern of the rule that is being
 * changed. `rules` are the rules before the change.
 */
export async function topicUseOf(
  node: MeshNode,
  mesh: string,
  fleet: Fleet,
  pattern: string,
  rules: readonly Rule[],
): Promise<TopicUse> {
  const withPattern = [{ topic: pattern }, ...rules];
  const isCovered = (topic: string) => ruleFor(withPattern, topic)?.topic === pattern;
  const present = ruleFor(rules, pattern);
  // Ignore members that keep the topic in violation of its current rule. The new rule will list the topic's former
  // keepers and writers, based on this function's result. An unauthorised keeper must not influence those lists.
  const provenTypes = new Map(fleet.nodes.filter((each) => each.hasProvenType).map(({ id, type }) => [id, type]));
  const isAllowed = ({ id }: { readonly id: string }) =>
    present?.keepers?.some((type) => type === provenTypes.get(id)) ?? true;
  const running = node.directory.entries({ mesh }).filter(({ record }) => record.keeps !== undefined);
  const found = await topicsAt(node, running.filter(isAllowed));
  const names = pattern.endsWith("*") ? [...found.names].filter((name) => keptWith(name) === undefined) : [pattern];
  const topics = names.filter((name) => isOperationName(name) && isCovered(name));
  const writerTypes = new Set<string>();
  const candidates = fleet.nodes.filter(
    ({ keeps }) => keeps.some(isCovered) || [pattern, ...topics].some((name) => keepsTopic(keeps, name)),
  );
  const keepers = candidates.filter((each) => isAllowed(each) && !each.isRetired);
  let knowsWriters = keepers.length > 0;
  await forEachLimited(PARALLEL, keepers, async ({ id, isOffline }) => {
    const types = isOffline ? undefined : await writerTypesAt(node, id, pattern);
    if (types === undefined) knowsWriters = false;
    for (const type of types ?? []) writerTypes.add(type);
  });
  const mqttTopics = [...found.ofHubs].filter(isCovered).sort();
  return {
    candidates: new Set(candidates.map(({ id }) => id)),
    keeperTypes: keepers.flatMap(({ id }) => provenTypes.get(id) ?? []),
    writerTypes: [...writerTypes],
    knowsWriters,
    mqttTopics,
  };
}

/**
 * Asks a keeper which node types have written to the matching topics. Resolves with undefined if the keeper does not
 * answer, or if its version does not support the request.
 */
async function writerTypesAt(node: MeshNode, id: string, pattern: string): Promise<string[] | undefined> {
  try {
    const reply = await node.request(id, TOPIC_OPERATIONS.writers, pattern, { timeoutMs: WRITERS_MS });
    return reply.json<unknown[]>().filter((type): type is string => typeof type === "string" && isNodeType(type));
  } catch {
    return undefined;
  }
}

/**
 * Asks the members for their topics. `names` lists the topics that they keep or have events of. `ofHubs` lists the
 * topics on which they serve MQTT clients, or of which they may have retained messages.
 */
export async function topicsAt(node: MeshNode, members: readonly DirectoryEntry[]) {
  const names = new Set(members.flatMap(({ record }) => record.keeps ?? []));
  const ofHubs = new Set<string>();
  await forEachLimited(PARALLEL, members, async ({ id }) => {
    try {
      const reply = await node.request(id, TOPIC_OPERATIONS.figures, "", { timeoutMs: ANSWER_MS });
      for (const { topic, mqtt } of reply.json<{ topic?: unknown; mqtt?: unknown }[]>()) {
        if (typeof topic !== "string" || !isOperationName(topic)) continue;
        names.add(topic);
        if (mqtt !== undefined) ofHubs.add(topic);
      }
    } catch {
      // Ignore a missing or invalid answer. The topics that the member keeps are already known from its record.
    }
  });
  // A rule that misses a hub leaves its sessions unprotected. So the name decides, because a keeper cannot know of a
  // hub that has not sent it any message yet.
  for (const name of names) {
    const { kind, owner } = classifyName(name);
    if (kind === "retained") ofHubs.add(owner!);
  }
  return { names, ofHubs };
}
