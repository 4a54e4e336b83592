/**
 * Finds the rule that defines the access rights of a topic. Nodes and `mesh rules` use the same functions, which take
 * topic names without a mesh prefix.
 */

import { type Rule, ruleFor } from "../admission/rules.js";
import { DEFAULT_MQTT_TOPIC, groupOfFailed, isGroupsTopic, ownerOfTopic } from "./companions.js";
import { SITES_TOPIC } from "./sites.js";

/**
 * A placeholder node type. A rule that allows no type lists only this placeholder, because an empty list would allow
 * every type.
 */
const NOBODY = "nobody";

/**
 * Returns the topic to which a companion topic belongs under these rules, or undefined if `topic` is not a companion.
 * If this node is a hub, `mqttTopic` is the topic in which it stores MQTT messages.
 */
export function ownerUnder(rules: readonly Rule[], topic: string, mqttTopic?: string): string | undefined {
  const isMqtt = (name: string) =>
    name === DEFAULT_MQTT_TOPIC || name === mqttTopic || ruleFor(rules, name)?.isMqtt === true;
  const owner = ownerOfTopic(topic, isMqtt);
  const own = owner === undefined || groupOfFailed(topic) === undefined ? undefined : ruleFor(rules, topic);
  if (owner === undefined || own === undefined) return owner;
  // A name such as `orders.payment.failed` normally counts as a dead-letter topic of `orders`. It is treated as an
  // independent topic in two cases:
  // - A rule has exactly this name as its topic.
  // - A wildcard rule matches this name, and no rule matches `orders`.
  return own.topic === topic || rightsRuleFor(rules, owner, mqttTopic) === undefined ? undefined : owner;
}

/**
 * Returns the rule that defines a topic's rights. A companion topic inherits the rights of its owner, the topic to
 * which it belongs. If the companion's name also matches a more specific rule, such as `orders.*`, a read or write
 * needs the permission of both rules. So a new rule for the owner never lets more node types read or write that
 * companion.
 */
export function rightsRuleFor(rules: readonly Rule[], topic: string, mqttTopic?: string): Rule | undefined {
  const [owner, own] = [ownerUnder(rules, topic, mqttTopic), ruleFor(rules, topic)];
  if (owner === undefined) return topic === SITES_TOPIC && own?.topic.endsWith("*") ? ofRoster(own) : own;
  const ofOwner = rightsRuleFor(rules, owner, mqttTopic);
  if (own === undefined || isGroupsTopic(topic) || !own.topic.startsWith(`${owner}.`)) return ofOwner;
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
