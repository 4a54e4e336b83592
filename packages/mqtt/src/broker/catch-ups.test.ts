/** Clients that take nothing while messages go on coming. */

import type { ReadEvent } from "@meshwork/events";
import { Position, REAL_CLOCK } from "@meshwork/log";
import { expect, test } from "vitest";
import type { Session } from "../sessions/session.js";
import { CatchUps } from "./catch-ups.js";

const turn = () => new Promise((resolve) => setTimeout(resolve, 5));
const event = { isIn: () => false, reached: new Position(), removeFrom: () => {} } as unknown as ReadEvent;

/** All events are for this session. */
const catchUpsOf = (session: Session, read: () => object) =>
  new CatchUps({
    topic: { read },
    clock: REAL_CLOCK,
    feed: () => ({ position: new Position(), recent: [] }),
    match: (_, offer) => offer(session, () => {}),
    onDone: () => {},
    warn: (error) => expect.fail(String(error)),
  });

test("the log is read again for a client only when it has room", async () => {
  let reads = 0;
  const rooms: (() => void)[] = [];
  const room = () => new Promise<void>((resolve) => rooms.push(resolve));
  const session = { behind: new Position(), isClosed: false, outbox: { hasRoom: false }, room } as unknown as Session;
  const read = () => ({
    async *[Symbol.asyncIterator]() {
      reads++;
      yield [event];
    },
  });
  const catchUps = catchUpsOf(session, read);
  // The broker adds it with each message that comes.
  for (let message = 0; message < 3; message++) {
    catchUps.add(session);
    await turn();
  }
  expect([reads, rooms.length, catchUps.size]).toEqual([1, 1, 1]);
  rooms[0]!();
  await turn();
  expect(reads).toBe(2);
  catchUps.close();
});

test("a session that has left a reading, and is in the next one, is read for once", async () => {
  let [reads, room] = [0, () => {}];
  const waits: (() => void)[] = [];
  const outbox = { hasRoom: false };
  const session = {
    behind: new Position(),
    isClosed: false,
    outbox,
    room: () => new Promise<void>((resolve) => (room = resolve)),
  } as unknown as Session;
  const slow = { behind: new Position(), isClosed: false, outbox: { hasRoom: true } } as unknown as Session;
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
  await expect.poll(() => waits.length).toBe(1);
  outbox.hasRoom = true;
  room();
  await expect.poll(() => waits.length).toBe(2);
  waits[0]!();
  await turn();
  expect([reads, catchUps.size]).toEqual([2, 1]);
  waits[1]!();
  await expect.poll(() => catchUps.size).toBe(0);
  expect(reads).toBe(2);
  catchUps.close();
});
