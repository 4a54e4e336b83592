/**
 * The events that programs beside this node have been given by their groups, and have not answered yet.
 *
 * Owner: ClientGroups. Bounds: the memory of each client, and of each stream `parallel` events. An event leaves with its answer.
 */
import type { GroupResult } from "@meshwork/protocol";

export interface HeldEvent {
  /** Its name. */
  readonly client: string;
  readonly bytes: number;
  readonly attempt: number;
  /** Whether its result reaches a keeper now. */
  readonly hasLeader: () => boolean;
  /** Counts once. Undefined: its program has ended without a word. */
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

  /** `name`: of the group and the event. */
  get(name: string): HeldEvent | undefined {
    return this.#events.get(name);
  }

  add(name: string, event: HeldEvent): void {
    // The group has taken it from another program of this node, and its connection was too slow to say so.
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
