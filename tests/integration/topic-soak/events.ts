/**
 * Set operations on the soak's events. An event name such as "w2.5/17" means the 17th event from the fifth process of
 * the writer w2. The code calls one such process, here "w2.5", a "life".
 */
import { countOf, RangeSet, type Ranges, subtract, unite } from "@meshwork/log";

/** The event numbers, keyed by the writer's process, such as "w2.5" for the fifth process of the writer w2. */
export type Events = ReadonlyMap<string, Ranges>;

export function united(all: Iterable<Events>): Events {
  const events = new Map<string, Ranges>();
  for (const each of all) for (const [life, numbers] of each) events.set(life, unite(events.get(life) ?? [], numbers));
  return events;
}

/** Returns the events that are in none of the sets `others`. */
export function without(events: Events, ...others: Events[]): Events {
  const rest = new Map<string, Ranges>();
  for (const [life, numbers] of events) {
    const left = others.reduce<Ranges>((all, other) => subtract(all, other.get(life) ?? []), numbers);
    if (left.length > 0) rest.set(life, left);
  }
  return rest;
}

export function has(events: Events, life: string, n: number): boolean {
  return (events.get(life) ?? []).some(([first, last]) => first <= n && n <= last);
}

export function sizeOf(events: Events): number {
  return [...events.values()].reduce((sum, numbers) => sum + countOf(numbers), 0);
}

/** A set of events to which events can be added. */
export class EventSet {
  readonly #numbers = new Map<string, RangeSet>();

  add(life: string, n: number): boolean {
    const numbers = this.#numbers.get(life) ?? new RangeSet();
    this.#numbers.set(life, numbers);
    return numbers.add(n);
  }

  /** Adds an event by its name. Returns false if the event was already in the set. */
  addNamed(name: string): boolean {
    const [life = "", n] = name.split("/");
    return this.add(life, Number(n));
  }

  get events(): Events {
    return new Map([...this.#numbers].map(([life, numbers]) => [life, numbers.ranges()]));
  }
}
