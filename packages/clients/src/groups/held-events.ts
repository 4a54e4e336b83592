/**
 * Tracks the events that this node's HTTP clients are processing as workers of a group. An event is removed when the
 * client reports its result.
 *
 * `ClientGroups` owns this collection. A worker's option `parallel` limits how many events it holds. These events count
 * against the client's memory limit.
 */
import type { GroupResult } from "@meshwork/protocol";

export interface HeldEvent {
  /** The name of the client that holds the event. */
  readonly client: string;
  readonly bytes: number;
  readonly attempt: number;
  /** Whether the worker is connected to the group's leader, so that a result can be delivered now. */
  readonly hasLeader: () => boolean;
  /**
   * Reports the result of processing the event. Pass undefined if the client has disconnected without a result. Calls
   * after the first are ignored.
   */
  readonly end: (result: Omit<GroupResult, "id"> | undefined) => void;
}

export class HeldEvents {
  readonly #events = new Map<string, HeldEvent>();
  #bytes = 0;

  get size(): number {
    return this.#events.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** `name` combines the group's name and the event's id. */
  get(name: string): HeldEvent | undefined {
    return this.#events.get(name);
  }

  add(name: string, event: HeldEvent): void {
    // If the group has reassigned the event, another client of this node may still hold it. End that earlier assignment
    // first.
    this.#events.get(name)?.end({ isBack: true });
    this.#events.set(name, event);
    this.#bytes += event.bytes;
  }

  delete(name: string, event: HeldEvent): void {
    if (this.#events.get(name) !== event) return;
    this.#events.delete(name);
    this.#bytes -= event.bytes;
  }
}
