/**
 * Puts a digest of a leaf's open problems into its record. A console asks the leaf for the list only when that digest
 * has changed. A leaf without problems has no digest, and sends nothing.
 *
 * `Leaf` owns this object, and ends its timer with `stop`.
 */
import { createHash } from "node:crypto";
import type { OpenProblem } from "@meshwork/base";
import type { NodeRecord } from "@meshwork/protocol";

const CHECK_MS = 15_000;

export class LeafProblems {
  readonly #list: () => readonly OpenProblem[];
  #announced: number | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(list: () => readonly OpenProblem[]) {
    this.#list = list;
  }

  /** Returns the field for the record that the leaf is about to send. */
  announce(): Pick<NodeRecord, "problemsDigest"> {
    this.#announced = digestOf(this.#list());
    return this.#announced === undefined ? {} : { problemsDigest: this.#announced };
  }

  watch(onChange: () => void): void {
    this.#timer = setInterval(() => {
      const before = this.#announced;
      if (this.announce().problemsDigest !== before) onChange();
    }, CHECK_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}

/** Messages and the subjects of incidents do not count, because they can change all the time. */
function digestOf(problems: readonly OpenProblem[]): number | undefined {
  if (problems.length === 0) return undefined;
  const keys = problems.map(({ kind, subject, policy }) => (policy === "incident" ? kind : `${kind} ${subject}`));
  const text = [...new Set(keys)].sort().join("\n");
  return 1 + createHash("sha256").update(text).digest().readUIntBE(0, 3);
}
