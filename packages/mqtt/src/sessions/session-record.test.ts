/** Tests where a client resumes after its hub has crashed. */
import { Position, positionFromText, positionToText } from "@meshwork/log";
import { expect, test } from "vitest";
import { reachedIn, recordName, type SessionRecord, writeRecord } from "./session-record.js";

const WRITER = "aaaaaaaaaaaaaaaa";
const START = "000000000001";

function upTo(n: number): string {
  const position = new Position();
  position.incarnations.learn(WRITER, START, { from: 1, previous: undefined });
  position.add(WRITER, START, 1, n);
  return positionToText(position);
}

const record: SessionRecord = {
  version: 1,
  clientId: "/lamp",
  expirySeconds: 60,
  subscriptions: [],
  position: upTo(10),
  packetIds: [],
  unreleased: [],
  retained: [],
  released: 0,
  received: [],
};

const checkpointAt = (changedAtMs: number, busy: readonly string[] = []) => ({
  changedAtMs,
  body: writeRecord({ version: 1, position: upTo(50), busy }),
});

test.each([
  ["a client that was connected at the checkpoint", record, 100, checkpointAt(200), 50],
  ["a client that was busy at the checkpoint", record, 100, checkpointAt(200, [recordName("/lamp")]), 10],
  ["a client that has come back after the checkpoint", record, 300, checkpointAt(200), 10],
  ["a client that was away", { ...record, endedAtMs: 90 }, 100, checkpointAt(200), 10],
  ["without a checkpoint", record, 100, undefined, 10],
])("%s", (_, stored, changedAtMs, checkpoint, expected) => {
  const reached = reachedIn(stored, changedAtMs, checkpoint);
  expect(reached.contains(positionFromText(upTo(expected)))).toBe(true);
  expect(reached.count).toBe(expected);
});
