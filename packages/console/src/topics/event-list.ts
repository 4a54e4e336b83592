/** Reads one page of a topic's events: the newest events, or the first events after a time or a position. */
import type { MeshNode, ReadTopicOptions, TopicEvent } from "@meshwork/node";
import { INCLUDE_EXPIRED, meshTimeOf } from "@meshwork/node/parts";
import type { TopicRef } from "../ports/repairs.js";
import { lookAt, READ_MS } from "./topic-reading.js";
import { FoundEvents, MAX_EVENTS, type Matcher } from "./topic-search.js";

/** If expired events leave the page short, the next read begins this many times as far back. */
const WIDENING = 10;

interface ListRequest extends TopicRef {
  readonly range: ReadTopicOptions & { readonly signal: AbortSignal };
  readonly matches: Matcher;
}

interface EventList {
  readonly events: readonly TopicEvent[];
  /** The position after which the next page begins. Undefined on the last page. */
  readonly position: string | undefined;
  /** Whether the list may lack older events, because expired events have used up the read. */
  readonly mayLackOlder?: boolean;
}

export async function firstEvents(node: MeshNode, request: ListRequest): Promise<EventList> {
  const found = new FoundEvents();
  const isFull = () => found.events.length === MAX_EVENTS;
  const { isCut } = await lookAt(node, request, request.range, (event) => {
    found.add(event, request.matches);
    return isFull() ? "enough" : undefined;
  });
  return { events: found.events, position: isFull() || isCut ? found.last?.position : undefined };
}

/**
 * Looks at the last `least` events, and at up to the last `most` events if too many of them have expired. A keeper counts
 * expired events towards the option `last`. So the read asks for them too, and can tell whether it has seen all events.
 */
export async function newestEvents(
  node: MeshNode,
  request: ListRequest,
  { least, most }: { readonly least: number; readonly most: number },
): Promise<EventList> {
  const beganMs = performance.now();
  for (let last = least; ; last = Math.min(WIDENING * last, most)) {
    const found = new FoundEvents();
    let expired = 0;
    const matches: Matcher = (event) => {
      if (event.expires === undefined || event.expires > meshTimeOf(node)) return request.matches(event);
      expired++;
      return false;
    };
    const range = { ...request.range, last, [INCLUDE_EXPIRED]: true };
    const { isCut } = await lookAt(node, request, range, (event) => found.add(event, matches));
    if (isCut) return { events: found.events, position: found.last?.position };
    const mayLackOlder = expired > 0 && found.looked >= last && found.events.length < MAX_EVENTS;
    // A further read may take `READ_MS`, and the client must not give up before it ends.
    const hasTime = performance.now() - beganMs < READ_MS / 2;
    if (!mayLackOlder || last >= most || !hasTime) return { events: found.events, position: undefined, mayLackOlder };
  }
}
