/** Tries a kind of problem that can last, by causing its real fault twice. */
import type { OpenProblem } from "@meshwork/base";
import { expect } from "vitest";

export interface Fault {
  /** Returns the open problems of the node that has the fault. */
  readonly open: () => readonly OpenProblem[];
  /** Returns the lines that this node has logged. */
  readonly logged: () => readonly string[];
  /** Resolves when the condition holds, on virtual or on real time. */
  readonly until: (condition: () => boolean) => Promise<unknown>;
  readonly begin: () => unknown;
  /** Removes the cause, or does what the problem's message advises. */
  readonly end: () => unknown;
}

/** A scenario sets up a healthy node, passes the fault to `run`, and cleans up. */
export type Scenario = (run: (fault: Fault) => Promise<void>) => Promise<unknown>;

export async function tryTwice(kind: string, { open, logged, until, begin, end }: Fault): Promise<void> {
  const found = () => open().find((problem) => problem.kind === kind);
  // The figures in a message may change while its problem lasts.
  const wordsOf = (text: string) => text.replaceAll(/\d+/g, "").slice(0, 40);
  for (const round of ["first", "second"]) {
    expect(found(), `before the ${round} fault`).toBeUndefined();
    const before = logged().length;
    await begin();
    await until(() => found() !== undefined);
    const words = wordsOf(found()!.message);
    await until(() => logged().some((line, at) => at >= before && wordsOf(line) === words));
    await end();
    await until(() => found() === undefined);
  }
}
