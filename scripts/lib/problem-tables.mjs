/** Collects the kinds of problems. A package declares its kinds in `src/problem-table.ts`, as the only export. */
import { existsSync, readdirSync } from "node:fs";

const packages = new URL("../../packages/", import.meta.url);

/** @type {import("@meshwork/base").ProblemKind[]} */
export const PROBLEM_KINDS = [];
for (const name of readdirSync(packages)) {
  if (!existsSync(new URL(`${name}/src/problem-table.ts`, packages))) continue;
  const tables = await import(new URL(`${name}/dist/problem-table.js`, packages).href);
  PROBLEM_KINDS.push(...Object.values(tables).flatMap(Object.values));
}
