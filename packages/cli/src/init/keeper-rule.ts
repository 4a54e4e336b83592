/** The rule with which `mesh init` lets one type of node keep all topics. */
import { listItems } from "@meshwork/base";
import type { Rule } from "@meshwork/protocol";

export const keeperRule = (type: string): Rule => ({ topic: "*", keepers: [type] });

/** Returns MESH_KEEP for a keeper of all topics. `given` is the value of `--keep`, which can limit some of them. */
export const allAnd = (given: string | undefined): string => [...new Set(["*", ...listItems(given)])].join();

export const keepsAll = (rules: readonly Rule[], type: string): boolean =>
  rules.some(({ topic, keepers }) => topic === "*" && keepers?.includes(type));
