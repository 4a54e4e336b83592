/** Finds out for `mesh rules` who keeps and who has written the topics of a rule, and whether MQTT hubs use them. */
import type { MeshNode } from "@meshwork/node";
import {
  type DirectoryEntry,
  forEachLimited,
  isNodeType,
  isOperationName,
  keepsTopic,
  ownerOfTopic,
  type Rule,
  ruleFor,
  TOPIC_OPERATIONS,
} from "@meshwork/protocol";

const ANSWER_MS = 5_000;
/** The timeout for asking a keeper about writers. It may have to open a thousand logs first. */
const WRITERS_MS = 20_000;
const PARALLEL = 16;

export interface TopicUse {
  /** The live members that keep one of the topics, and that the current rules allow to keep it. */
  readonly keepers: readonly { readonly id: string; readonly type: string }[];
  /** The node types of the writers whose events the keepers store. */
  readonly writerTypes: readonly string[];
  /** False if a keeper did not name the writers' types, or if no keeper runs. */
  readonly knowsWriters: boolean;
  /** The topics that have an MQTT hub or retained messages. */
  readonly mqttTopics: readonly string[];
}

export const UNKNOWN_USE: TopicUse = { keepers: [], writerTypes: [], knowsWriters: false, mqttTopics: [] };

/** `pattern` is the topic or pattern of the rule that changes. `rules` are those that apply now. */
export async function topicUseOf(
  node: MeshNode,
  mesh: string,
  pattern: string,
  rules: readonly Rule[],
): Promise<TopicUse> {
  const withPattern = [{ topic: pattern }, ...rules];
  const isCovered = (topic: string) => ruleFor(withPattern, topic)?.topic === pattern;
  const present = ruleFor(rules, pattern);
  // Ignore members that keep a topic although its rule forbids that. The next rule lists the types of former keepers
  // and writers, and such members must not influence these lists.
  const allowed = node.directory
    .entries({ mesh })
    .filter(({ type, record }) => record.keeps !== undefined && (present?.keepers?.includes(type) ?? true));
  const found = await topicsAt(node, allowed);
  const names = pattern.endsWith("*") ? [...found.names].filter((name) => ownerOfTopic(name) === undefined) : [pattern];
  const topics = names.filter((name) => isOperationName(name) && isCovered(name));
  const writerTypes = new Set<string>();
  const keepers: DirectoryEntry[] = [];
  let knowsWriters = true;
  await forEachLimited(PARALLEL, allowed, async (entry) => {
    const { keeps = [] } = entry.record;
    if (!keeps.some(isCovered) && ![pattern, ...topics].some((name) => keepsTopic(keeps, name))) return;
    keepers.push(entry);
    const types = await writerTypesAt(node, entry, pattern);
    if (types === undefined) knowsWriters = false;
    for (const type of types ?? []) writerTypes.add(type);
  });
  knowsWriters &&= keepers.length > 0;
  const retained = [...found.names].flatMap((name) => /^(.+)\.retained$/.exec(name)?.[1] ?? []);
  const mqttTopics = [...new Set([...found.withHub, ...retained])].filter(isCovered).sort();
  return { keepers, writerTypes: [...writerTypes], knowsWriters, mqttTopics };
}

/** Resolves with undefined if the keeper does not answer, or runs an earlier version. */
async function writerTypesAt(node: MeshNode, { id }: DirectoryEntry, pattern: string): Promise<string[] | undefined> {
  try {
    const reply = await node.request(id, TOPIC_OPERATIONS.writers, pattern, { timeoutMs: WRITERS_MS });
    return reply.json<unknown[]>().filter((type): type is string => typeof type === "string" && isNodeType(type));
  } catch {
    return undefined;
  }
}

/** Returns the names of the topics that the members keep or have, and of those on which they serve MQTT clients. */
export async function topicsAt(node: MeshNode, members: readonly DirectoryEntry[]) {
  const names = new Set(members.flatMap(({ record }) => record.keeps ?? []));
  const withHub = new Set<string>();
  await forEachLimited(PARALLEL, members, async ({ id }) => {
    try {
      const reply = await node.request(id, TOPIC_OPERATIONS.figures, "", { timeoutMs: ANSWER_MS });
      for (const { topic, mqtt } of reply.json<{ topic?: unknown; mqtt?: unknown }[]>()) {
        if (typeof topic !== "string" || !isOperationName(topic)) continue;
        names.add(topic);
        if (mqtt !== undefined) withHub.add(topic);
      }
    } catch {
      // Ignore a missing or invalid answer. The topics that the member keeps are already known from its record.
    }
  });
  return { names, withHub };
}
