import { relative, sep } from "node:path";
import { BaseSequencer } from "vitest/node";
import { costOf } from "./costs.mjs";

/**
 * Makes vitest start the slowest files first, so that no slow file runs alone at the end. The durations come from
 * costs.json, so this also works in a fresh clone.
 */
export class SlowestFirst extends BaseSequencer {
  /** @param {import("vitest/node").TestSpecification[]} files */
  async sort(files) {
    /** @param {import("vitest/node").TestSpecification} file */
    const secondsOf = ({ moduleId }) => costOf(relative(this.ctx.config.root, moduleId).replaceAll(sep, "/")).seconds;
    return files.toSorted(
      (one, other) => secondsOf(other) - secondsOf(one) || one.moduleId.localeCompare(other.moduleId),
    );
  }
}
