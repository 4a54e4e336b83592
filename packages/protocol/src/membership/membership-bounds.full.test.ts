/** Runs the checks of `membership-bounds.test.ts` at full size. */
import { expect, test } from "vitest";
import {
  expectWithinCaps,
  floodWithEverything,
  floodWithInventions,
  type Invention,
  inventions,
  playAnything,
  SELF,
} from "../../test/membership-bounds.js";
import { decodeBroadcast } from "../wire/broadcast.js";
import { testId } from "./testing/records.js";
import { testSignedBy } from "./testing/signatures.js";
import { makeTopic } from "./testing/topic.js";

test("A membership keeps its limits in a hundred random runs", () => {
  const seen = playAnything(100);
  // Check that the random events have exercised the state machine: each of these output kinds must have occurred.
  for (const kind of [
    "broadcast",
    "ping",
    "ask",
    "try",
    "reply",
    "sync",
    "dial",
    "join",
    "drop",
    "contacts",
    "change",
  ]) {
    expect([kind, (seen.get(kind) ?? 0) > 5]).toEqual([kind, true]);
  }
});

test("A flood of any kind of event keeps the limits of the default size", () => {
  floodWithEverything(20_000);
});

test.each<[string, Invention]>([
  ["with valid signatures", { holds: true, status: "alive" }],
  ["with invalid signatures", { holds: false, status: "alive" }],
  ["that all leave", { holds: true, status: "leaving" }],
])("A neighbour that invents 100,000 identities displaces no proven member: %s", (_, invention) => {
  floodWithInventions(invention);
});

test("A sync that brings 30,000 invented identities fills the directory, but displaces no proven member", () => {
  const topic = makeTopic({ self: SELF, verify: () => true });
  const proven = Array.from({ length: 50 }, (_, index) => testId(1_000 + index));
  for (const id of proven) {
    topic.receive(testSignedBy({ id }).bytes);
    topic.hand({ kind: "neighbor-up", peer: id });
    topic.hand({ kind: "neighbor-down", peer: id });
  }
  for (const bytes of inventions(30_000)) {
    const { signed } = readRecord(bytes);
    topic.hand({ kind: "synced-record", signed, ageMs: 0 });
    topic.outputs.length = 0;
  }
  expect(topic.machine.directory.size).toBe(20_000);
  expect(proven.filter((id) => topic.machine.directory.get(id) === undefined)).toEqual([]);
  expectWithinCaps(topic, 20_000);
});

function readRecord(bytes: Uint8Array) {
  const read = decodeBroadcast(bytes);
  if (read.kind !== "record") throw new Error("no record");
  return read;
}
