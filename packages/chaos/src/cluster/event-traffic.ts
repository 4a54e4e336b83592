/**
 * Appends numbered events to a stored topic, and reads the events of all nodes. When a keeper confirms an event, this
 * class reports the event to the chaos run at once. The run thus also learns of events that were confirmed just before
 * this process was killed.
 *
 * A "life" is a single run of a node's process. Each life numbers its events from 1, so thousands of received events
 * can be recorded as a single range. The ranges of the last `MAX_LIVES` lives are remembered.
 *
 * While this class is appending, it reads the topic live. At other times, a read ends after the events that are already
 * stored. Each read resumes where the previous read ended.
 *
 * This object is owned by the chaos agent, the test code that runs in each node's process.
 */
import { RangeSet } from "@meshwork/log";
import type { MeshNode, TopicEvent } from "@meshwork/node";
import { Random } from "@meshwork/protocol/testing";
import type { ReadEvents } from "./agent-protocol.js";

/** The topic that the brokers of `mesh up` keep. */
export const EVENTS_TOPIC = "orders";
export const KEEPER_TYPE = "broker";
const MAX_LIVES = 4_096;

interface CountedEvent {
  readonly life: string;
  readonly number: number;
}

export class EventTraffic {
  readonly #node: Pick<MeshNode, "append" | "read">;
  readonly #life: string;
  readonly #onConfirmed: (number: number) => void;
  readonly #received = new Map<string, RangeSet>();
  #doubled = 0;
  #number = 0;
  #timer: NodeJS.Timeout | undefined;
  #last: TopicEvent | undefined;
  #reading: AbortController | undefined;

  constructor(node: Pick<MeshNode, "append" | "read">, life: string, onConfirmed: (number: number) => void) {
    this.#node = node;
    this.#life = life;
    this.#onConfirmed = onConfirmed;
  }

  /** Appends an event every `intervalMs` on average, at irregular times. */
  start(seed: number, intervalMs: number): void {
    clearTimeout(this.#timer);
    const random = new Random(seed, `events ${this.#life}`);
    const arm = () => {
      this.#timer = setTimeout(() => {
        arm();
        void this.append();
      }, intervalMs * random.between(0.5, 1.5)).unref();
    };
    arm();
  }

  /** Stops appending, and also stops reading so that no stream stays open. */
  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#reading?.abort();
    this.#reading = undefined;
  }

  async append(): Promise<void> {
    this.#number += 1;
    const event: CountedEvent = { life: this.#life, number: this.#number };
    try {
      await this.#node.append(EVENTS_TOPIC, event, { copies: 1 });
      this.#onConfirmed(event.number);
    } catch {
      // Do not report a failed append. The event may still be stored, but no keeper has confirmed it.
    }
  }

  /**
   * Returns the ranges of event numbers that were read so far, and the number of duplicates. Also starts reading the
   * topic, unless a read is running.
   */
  readLog(): ReadEvents {
    if (this.#reading === undefined) {
      const reading = new AbortController();
      this.#reading = reading;
      void this.#read(this.#timer !== undefined, reading.signal)
        // If reading fails, the next call of `readLog` resumes it.
        .catch(() => {})
        .finally(() => {
          if (this.#reading === reading) this.#reading = undefined;
        });
    }
    const received = Object.fromEntries([...this.#received].map(([life, set]) => [life, set.ranges()]));
    return { received, doubled: this.#doubled };
  }

  async #read(live: boolean, signal: AbortSignal): Promise<void> {
    const after = this.#last === undefined ? {} : { after: this.#last.position };
    for await (const event of this.#node.read(EVENTS_TOPIC, { ...after, live, signal })) {
      const { life, number } = event.json<CountedEvent>();
      const numbers = this.#received.get(life) ?? new RangeSet();
      this.#received.set(life, numbers);
      if (this.#received.size > MAX_LIVES) this.#received.delete(this.#received.keys().next().value as string);
      if (!numbers.add(number)) this.#doubled += 1;
      this.#last = event;
    }
  }
}
