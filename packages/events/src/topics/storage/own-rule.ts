import { type Rule, ruleFor } from "@meshwork/protocol";
import type { EventsHost } from "../../host.js";
import { meshOf, nameOf, tenantOf } from "../keys.js";

/** Returns the rule that matches a topic's own name, even if that name looks like the name of a companion. */
export function ownRuleOf({ access }: Pick<EventsHost, "access">, key: string): Rule | undefined {
  return tenantOf(key) === undefined ? ruleFor(access.rulesOf(meshOf(key))?.rules ?? [], nameOf(key)) : undefined;
}
