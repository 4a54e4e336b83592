/** Lets a benchmark run some of its nodes with another version of meshwork. */
import { isAbsolute, join } from "node:path";
import { hostOfCommit, RELEASED_COMMITS } from "../../tests/kit/earlier-version.mjs";

/** The benchmarks compare this checkout with the last release. */
export const RELEASE = { version: "0.6.0", commit: "82638226" };
/** Some goals are factors of this version's figures, so their benchmarks also run it. */
export const GOAL_BASE = { version: "0.5.0", commit: "2699efa6" };

/** Returns the name under which a value of the type `VERSION` is published. */
export const versionOf = (word) => [RELEASE, GOAL_BASE].find(({ commit }) => commit === word)?.version ?? word;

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
