/** Collects the rows that scripts/test-limits.mjs runs. The header of that script describes their form. */
import { CLIENT_POOLS } from "./client-pools.mjs";
import { NODE_POOLS } from "./node-pools.mjs";
import { OTHER_LIMITS } from "./other-limits.mjs";

export const ROWS = [...NODE_POOLS, ...CLIENT_POOLS, ...OTHER_LIMITS];

export const nameOf = ({ pool, limit, part }) => (pool ?? limit) + (part === undefined ? "" : ` (${part})`);

/** Returns the edits that remove a row's limit. */
export function editsOf({ pool, remove = [] }) {
  if (pool === undefined) return [remove].flat();
  // Tests often configure their own limits, so the edits change the decisions and not the table of defaults.
  const returnIf = (file, from, statement) => ({
    in: `packages/base/src/shares/${file}`,
    from,
    to: `${from} ${statement}`,
  });
  return [
    returnIf("pool.ts", "fits(user: User, amount: number): boolean {", `if (this.#name === "${pool}") return true;`),
    returnIf("share.ts", "isTight(pool: PoolName): boolean {", `if (pool === "${pool}") return false;`),
    remove,
  ].flat();
}
