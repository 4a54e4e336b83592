import { SLICE_MS } from "@meshwork/base";
import type { HostClock } from "@meshwork/events";

/**
 * Handles the items in array order, and pauses every `SLICE_MS` to let other work run. `afterSlice` gets the last item
 * of each such time slice, and returns false to stop. `inSlices` returns a promise only if the items take more than one
 * slice.
 *
 * This function ignores the users' limits on CPU time. The hub uses it for work that serves all users, and that must
 * continue even if one user has reached its limit.
 */
export function inSlices<T>(
  clock: HostClock,
  items: readonly T[],
  handle: (item: T) => void,
  afterSlice: (last: T) => boolean = () => true,
  from = 0,
): Promise<void> | undefined {
  const untilMs = clock.nowMs() + SLICE_MS;
  let at = from;
  do handle(items[at++]!);
  while (at < items.length && clock.nowMs() < untilMs);
  if (!afterSlice(items[at - 1]!) || at === items.length) return undefined;
  return new Promise<void>((resolve) => clock.soon(resolve)).then(() => inSlices(clock, items, handle, afterSlice, at));
}
