/** Finds the rule that gives the rights for a topic. Nodes and `mesh rules` use the same functions, with plain names. */

import { type Rule, ruleFor } from "../admission/rules.js";
import { DEFAULT_MQTT_TOPIC, groupOfFailed, isGroupsTopic, ownerOfTopic } from "./companions.js";
import { SITES_TOPIC } from "./sites.js";

/** An empty list would allow every type, so a list that allows none has this name. */
const NOBODY = "nobody";

/** Returns the topic to which this one belongs, or undefined. `mqttTopic` is the topic of the node's own hub. */
export function ownerUnder(rules: readonly Rule[], topic: string, mqttTopic?: string): string | undefined {
  const isMqtt = (name: string) =>
    name === DEFAULT_MQTT_TOPIC || name === mqttTopic || ruleFor(rules, name)?.isMqtt === true;
  const owner = ownerOfTopic(topic, isMqtt);
  const own = owner === undefined || groupOfFailed(topic) === undefined ? undefined : ruleFor(rules, topic);
  if (owner === undefined || own === undefined) return owner;
  // A name such as `orders.payment.failed` is an ordinary topic if a rule names it, or covers it but not `orders`.
  return own.topic === topic || rightsRuleFor(rules, owner, mqttTopic) === undefined ? undefined : owner;
}

/**
 * A companion has the rights of its owner. If its own name also matches a longer rule, such as `orders.*`, it needs the
 * permission of both. So no new rule for the owner opens it.
 */
export function rightsRuleFor(rules: readonly Rule[], topic: string, mqttTopic?: string): Rule | undefined {
  const [owner, own] = [ownerUnder(rules, topic, mqttTopic), ruleFor(rules, topic)];
  if (owner === undefined) return topic === SITES_TOPIC && own?.topic.endsWith("*") ? ofRoster(own) : own;
  const ofOwner = rightsRuleFor(rules, owner, mqttTopic);
  if (own === undefined || isGroupsTopic(topic) || !own.topic.startsWith(`${owner}.`)) return ofOwner;
  return ofOwner === undefined ? own : narrowed(ofOwner, own);
}

/** A rule for many topics is meant for the events of programs. Under it, only the keepers write the roster. */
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
    // The keepers of the owner write the failed events, and the other keepers may hold a topic of programs.
    keepers: inAny(ofOwner.keepers, own.keepers),
    // The events that only the longer rule allowed stay readable.
    formerWriters: inAny(ofOwner.formerWriters, own.formerWriters, own.writers),
    formerKeepers: inAny(ofOwner.formerKeepers, own.formerKeepers),
  };
}

function inAny(...lists: (readonly string[] | undefined)[]): string[] | undefined {
  const types = [...new Set(lists.flatMap((list) => list ?? []))];
  return types.length === 0 ? undefined : types;
}
