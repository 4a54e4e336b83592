import type { TopicEvents } from "@meshwork/console/api-types";
import { expect, test } from "vitest";
import { cautionOf, followed, MAX_FOLLOWED } from "./use-topic-events.js";

const events = (first: number, last: number) =>
  Array.from({ length: last - first + 1 }, (_, at) => ({ id: `${first + at}` })) as unknown as TopicEvents["events"];

test("new events are added, without any gap and up to a limit", () => {
  expect(followed([], events(1, 3), false)).toEqual(events(1, 3));
  expect(followed(events(1, 3), events(2, 5), false)).toEqual(events(1, 5));
  const held = events(1, 3);
  expect(followed(held, events(2, 3), false)).toBe(held);
  // The two lists do not overlap, and event 4 is in neither, so only the newer list is kept.
  expect(followed(events(1, 3), events(5, 9), false)).toEqual(events(5, 9));
  expect(followed(events(1, 1), events(7, 7), true)).toHaveLength(2);
  expect(followed(events(1, MAX_FOLLOWED), events(2, MAX_FOLLOWED + 9), false)).toHaveLength(MAX_FOLLOWED);
});

test("a list says which events it may lack", () => {
  const list = { events: [], next: null };
  expect(cautionOf(list, false)).toBeUndefined();
  expect(cautionOf(list, true)).toMatch(/^Follow can miss/);
  expect(cautionOf({ ...list, hasUnlisted: true }, false)).toMatch(/later events/);
  expect(cautionOf({ ...list, mayLackOlder: true }, false)).toMatch(/older events/);
});
