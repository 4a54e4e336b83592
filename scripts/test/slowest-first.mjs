import { relative, sep } from "node:path";
import { BaseSequencer } from "vitest/node";
import { costOf } from "./costs.mjs";

/** Lets vitest start the slowest files first, also in a fresh clone, so that none of them runs alone at the end. */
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
