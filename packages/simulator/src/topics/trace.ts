/** Records a readable log of a simulation run, with each fault and the replication decisions of one machine. */
import { Position } from "@meshwork/log";
import type { VirtualClock } from "@meshwork/log/testing";
import type { CoreEvent, Decision } from "@meshwork/replicator";
import type { TopicMachine } from "./topic-machine.js";

export class Trace {
  readonly lines: string[] = [];
  readonly #clock: VirtualClock;
  readonly #traced: string | undefined;

  /** `traced` is the name of the machine whose decisions are recorded. If it is undefined, the trace stays empty. */
  constructor(clock: VirtualClock, traced: string | undefined) {
    this.#clock = clock;
    this.#traced = traced;
  }

  add(text: string): void {
    if (this.#traced !== undefined) this.lines.push(`${(this.#clock.nowMs() / 1_000).toFixed(3)} ${text}`);
  }

  addDecisions(machine: TopicMachine, event: CoreEvent, decisions: readonly Decision[]): void {
    if (nameOf(machine) === this.#traced) this.add(`  ${inWords(event)} → ${decisions.map(inWords).join(" ")}`);
  }
}

/**
 * Returns a machine's name, which is the first two hex digits of its id. A cloned machine has the same id as its
 * original, so its name ends with a suffix that tells the two apart.
 */
export const nameOf = ({ options: { address } }: TopicMachine): string => address.slice(0, 2) + address.slice(64);

function inWords(value: CoreEvent | Decision): string {
  return JSON.stringify(value, (_, each) => {
    if (!(each instanceof Position)) return typeof each === "string" ? each.slice(0, 30) : each;
    return [...each.writers]
      .map((writer) => `${writer.slice(0, 2)}:${each.endsOf(writer).map(({ n }) => n)}`)
      .join(" ");
  });
}
