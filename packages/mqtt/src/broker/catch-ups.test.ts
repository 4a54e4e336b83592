/** Tests clients that acknowledge nothing while messages keep arriving. */

import type { ReadEvent } from "@meshwork/events";
import { Position } from "@meshwork/log";
import { expect, onTestFinished, test } from "vitest";
import type { Delivery } from "../sessions/delivery.js";
import type { Session } from "../sessions/session.js";
import { TestClock } from "../testing/test-clock.js";
import { CatchUps } from "./catch-ups.js";

const clock = new TestClock();
const turn = () => clock.run(5);
const followed = new Position();
followed.add("0123456789abcdef", "0123456789ab", 1);
const event = { isIn: (position) => position === followed, reached: new Position(), removeFrom: () => {} } as ReadEvent;

const sessionOf = (hasRoom: () => boolean, room?: () => Promise<void>) =>
  ({
    behind: new Position(),
    outbox: { queue: { hasRoomForEvents: hasRoom } },
    room,
    offerRead() {},
    caughtUp() {},
  }) as unknown as Session;

/** Returns a `CatchUps` in which every event matches this session. */
function catchUpsOf(session: Session, read: () => object) {
  const end = new AbortController();
  onTestFinished(() => end.abort());
  return new CatchUps({
    topic: { read },
    clock,
    signal: end.signal,
    followed: () => followed,
    prepare: () => undefined,
    match: (_event, _readers, offer) => offer(session, {} as Delivery),
    onError: (error) => expect.fail(String(error)),
  });
}

test("the log is read again for a client only when it has room", async () => {
  let reads = 0;
  const rooms: (() => void)[] = [];
  const room = () => new Promise<void>((resolve) => rooms.push(resolve));
  const session = sessionOf(() => false, room);
  const read = () => ({
    async *[Symbol.asyncIterator]() {
      reads++;
      yield [event];
    },
  });
  const catchUps = catchUpsOf(session, read);
  // The broker calls `add` for the session with each new message.
  for (let message = 0; message < 3; message++) {
    catchUps.add(session);
    await turn();
  }
  expect([reads, rooms.length, catchUps.size]).toEqual([1, 1, 1]);
  rooms[0]!();
  await turn();
  expect(reads).toBe(2);
});

test("a session that has left a reading, and is in the next one, is read for once", async () => {
  let [reads, room] = [0, () => {}];
  const waits: (() => void)[] = [];
  const outbox = { hasRoom: false };
  const session = sessionOf(
    () => outbox.hasRoom,
    () => new Promise<void>((resolve) => (room = resolve)),
  );
  const slow = sessionOf(() => true);
  const read = () => ({
    async *[Symbol.asyncIterator]() {
      reads++;
      yield [event];
      await new Promise<void>((resolve) => waits.push(resolve));
    },
  });
  const catchUps = catchUpsOf(session, read);
  catchUps.add(session);
  catchUps.add(slow);
  await turn();
  expect(waits.length).toBe(1);
  outbox.hasRoom = true;
  room();
  await turn();
  expect(waits.length).toBe(2);
  waits[0]!();
  await turn();
  expect([reads, catchUps.size]).toEqual([2, 1]);
  waits[1]!();
  await turn();
  expect(catchUps.size).toBe(0);
  expect(reads).toBe(2);
});
