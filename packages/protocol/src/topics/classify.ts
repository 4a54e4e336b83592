/**
 * Decides which kind a topic has, and which rule defines its access rights. Each answer depends on the other. Nodes, the
 * console and `mesh rules` use the same functions, which take topic names without a mesh prefix.
 *
 * A name such as `orders.payment.failed` stays ambiguous, because programs may use it for an ordinary topic. The checks
 * that look at stored events to tell the two apart are in `stored-kinds.ts` of the package `events`.
 */

import { type Rule, ruleFor } from "../admission/rules.js";
import { classifyName, DEFAULT_MQTT_TOPIC, ORDINARY_TOPIC, type TopicClass, type TopicKind } from "./companions.js";
import type { TopicFigures } from "./topic-streams.js";

/**
 * A placeholder node type. A rule that allows no type lists only this placeholder, because an empty list would allow
 * every type.
 */
const NOBODY = "nobody";

/**
 * Returns a topic's kind and owner under the mesh's rules. If this node is a hub, `mqttTopic` is the topic in which it
 * stores MQTT messages.
 */
export function classify(rules: readonly Rule[], topic: string, mqttTopic?: string): TopicClass {
  const named = classifyName(topic);
  const { kind, owner } = named;
  if (owner === undefined || kind === "progress") return named;
  if (kind !== "dead-letters") {
    const hasHubs = owner === DEFAULT_MQTT_TOPIC || owner === mqttTopic || ruleFor(rules, owner)?.isMqtt === true;
    return hasHubs ? named : ORDINARY_TOPIC;
  }
  // A name such as `orders.payment.failed` normally counts as a dead-letter topic of `orders`. It is treated as an
  // independent topic in two cases:
  // - A rule has exactly this name as its topic.
  // - A wildcard rule matches this name, and no rule matches `orders`.
  const own = ruleFor(rules, topic);
  if (own === undefined) return named;
  return own.topic === topic || rightsRuleFor(rules, owner, mqttTopic) === undefined ? ORDINARY_TOPIC : named;
}

/** Returns the figures that the nodes of one mesh have reported for a topic. */
type ReportsOf = (topic: string) => readonly Pick<TopicFigures, "kind" | "groups" | "mqtt">[];

/**
 * Returns a topic's kind according to the nodes that report it. A node says "ordinary" when it knows of nothing else. For
 * example, a keeper may not know that a hub uses the topic. So any other kind wins over "ordinary".
 */
export function reportedKind(topic: string, reportsOf: ReportsOf): string {
  const kinds = reportsOf(topic).map(({ kind }) => kind ?? kindByUsers(topic, reportsOf));
  return kinds.find((kind) => kind !== "ordinary") ?? "ordinary";
}

/** The fallback for a node that reports no kind. The topic is a companion if a group or a hub of its owner uses it. */
function kindByUsers(topic: string, reportsOf: ReportsOf): TopicKind {
  const { kind, owner, group } = classifyName(topic);
  const ofOwner = owner === undefined ? [] : reportsOf(owner);
  if (kind !== "dead-letters") return classify([], topic, ofOwner.some(({ mqtt }) => mqtt) ? owner : undefined).kind;
  const hasGroup = ofOwner.some(({ groups }) => groups?.some((each) => each.kind === "group" && each.name === group));
  return hasGroup ? kind : "ordinary";
}

/**
 * Returns the rule that defines a topic's rights. A companion topic inherits the rights of its owner, the topic to
 * which it belongs. If the companion's name also matches a more specific rule, such as `orders.*`, a read or write
 * needs the permission of both rules. So a new rule for the owner never lets more node types read or write that
 * companion.
 */
export function rightsRuleFor(rules: readonly Rule[], topic: string, mqttTopic?: string): Rule | undefined {
  const [{ kind, owner }, own] = [classify(rules, topic, mqttTopic), ruleFor(rules, topic)];
  if (owner === undefined) return kind === "roster" && own?.topic.endsWith("*") ? ofRoster(own) : own;
  const ofOwner = rightsRuleFor(rules, owner, mqttTopic);
  if (own === undefined || kind === "progress" || !own.topic.startsWith(`${owner}.`)) return ofOwner;
  return ofOwner === undefined ? own : narrowed(ofOwner, own);
}

/**
 * Adapts a wildcard rule, such as `*`, for the topic that stores the roster. It is used if that topic has no rule of
 * its own. Only the wildcard rule's `keepers` may write the roster, because its `writers` are meant for application
 * topics.
 */
const ofRoster = ({ topic, keepers, formerKeepers }: Rule): Rule => ({
  ...{ topic, keepers, formerKeepers },
  ...{ writers: keepers, formerWriters: formerKeepers },
});

function narrowed(ofOwner: Rule, own: Rule): Rule {
  const inBoth = (right: "writers" | "readers") => {
    const [one, other] = [ofOwner[right], own[right]];
    const types = one && other ? one.filter((type) => other.includes(type)) : (one ?? other);
    return types?.length === 0 ? [NOBODY] : types;
  };
  return {
    ...ofOwner,
    writers: inBoth("writers"),
    readers: inBoth("readers"),
    // A node type may keep the companion topic if the rule of either the main topic or the companion topic allows it.
    // The reason is that a name such as `orders.payment.failed` can have two uses. The keepers of `orders` use it as a
    // dead-letter topic, and the keepers of `orders.*` may hold it as an ordinary topic.
    keepers: inAny(ofOwner.keepers, own.keepers),
    // The companion topic's own rule may list a writer type that the main topic's rule does not allow. That type can no
    // longer write. List it as a former writer, so that the events that it has already stored stay readable.
    formerWriters: inAny(ofOwner.formerWriters, own.formerWriters, own.writers),
    formerKeepers: inAny(ofOwner.formerKeepers, own.formerKeepers),
  };
}

function inAny(...lists: (readonly string[] | undefined)[]): string[] | undefined {
  const types = [...new Set(lists.flatMap((list) => list ?? []))];
  return types.length === 0 ? undefined : types;
}
