import { type Rule, ruleFor } from "@meshwork/protocol";
import type { EventsHost } from "../../host.js";
import { meshOf, nameOf, tenantOf } from "../../topic-keys.js";

/**
 * Returns the rule that matches a topic's own name. Even if the topic is named like a companion topic, this function
 * does not look up the rule of the main topic.
 */
export function ownRuleOf({ access }: Pick<EventsHost, "access">, key: string): Rule | undefined {
  return tenantOf(key) === undefined ? ruleFor(access.rulesOf(meshOf(key))?.rules ?? [], nameOf(key)) : undefined;
}
