/**
 * Checks two promises of a log towards the machine that it runs on:
 *
 * 1. After a clean stop, each event is still there at the next start, or the log reports it as lost.
 * 2. No two confirmed appends get the same number.
 *
 * Each machine owns one instance. The promises end when the machine's disk is replaced or harmed without a clean stop,
 * because the bound of the log's end may then be older than the log.
 */
import { type Log, Position } from "@meshwork/log";

export class DiskPromises {
  /** For each topic, the events that its log had seen at the last clean stop. */
  readonly #stored = new Map<string, Position>();
  /** The confirmed appends, each as a topic and a number. */
  readonly #numbers = new Set<string>();

  stopped(topic: string, log: Log): void {
    this.#stored.set(topic, log.seen.copy());
  }

  /** Returns a description of the broken promise, or undefined. */
  opened(topic: string, log: Log): string | undefined {
    const { count } = (this.#stored.get(topic) ?? new Position()).without(log.seen).without(log.lost);
    this.#stored.delete(topic);
    return count === 0 ? undefined : `${count} events of ${topic} have vanished silently`;
  }

  /** Returns a description of the broken promise, or undefined. */
  appended(topic: string, n: number): string | undefined {
    if (this.#numbers.has(`${topic} ${n}`)) return `number ${n} of ${topic} is used twice`;
    this.#numbers.add(`${topic} ${n}`);
    return undefined;
  }

  end(): void {
    this.#stored.clear();
    this.#numbers.clear();
  }
}
