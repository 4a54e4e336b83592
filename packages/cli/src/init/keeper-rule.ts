/** The rule with which `mesh init` lets one type of node keep all topics. */
import type { Rule } from "@meshwork/protocol";

export const keeperRule = (type: string): Rule => ({ topic: "*", keepers: [type] });

export const keepsAll = (rules: readonly Rule[], type: string): boolean =>
  rules.some(({ topic, keepers }) => topic === "*" && keepers?.includes(type));
