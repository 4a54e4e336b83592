/** Lets a benchmark run some of its nodes with another version of meshwork. */
import { isAbsolute, join } from "node:path";
import { hostOfCommit, RELEASED_COMMITS } from "../../tests/kit/earlier-version.mjs";

/** The type of an option that names a version. */
export const VERSION = {
  expected: `"this", a released commit such as ${RELEASED_COMMITS.at(-1)}, or the absolute path of a built checkout`,
  parse: (word) => (word === "this" || RELEASED_COMMITS.includes(word) || isAbsolute(word) ? word : undefined),
};

/** Resolves with the program for `Hosts.spawn` that runs nodes of this version. */
export async function hostOf(version) {
  if (version === "this") return undefined;
  return isAbsolute(version) ? join(version, "tests/kit/node-host.mjs") : hostOfCommit(version);
}
