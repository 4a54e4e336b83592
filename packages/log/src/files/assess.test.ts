import { expect, test } from "vitest";
import { Position } from "../positions/position.js";
import { assess, type Evidence, type Step } from "./assess.js";

const [OWN, OTHER, INCARNATION] = ["a".repeat(16), "b".repeat(16), "c".repeat(12)];
const NONE = new Position();
const nameOf = (sequence: number): string => `000000000${sequence}.log`;
const file = (sequence: number, size = 1_000) => ({ name: nameOf(sequence), size });

function events(first: number, last: number, writer = OWN): Position {
  const position = new Position();
  position.incarnations.learn(writer, INCARNATION, { from: 1, previous: undefined });
  position.add(writer, INCARNATION, first, last);
  return position;
}

function bounded(listed: Position, { sequence = 3, size = 1_000, deleted = NONE } = {}) {
  const bound = { events: listed, deleted, sequence, size };
  return { bound, endBound: bound };
}

/** This log has nine events in the files 2 and 3, and has stopped cleanly. */
const HEALTHY: Evidence = {
  ...{ keeps: undefined, writer: OWN, files: [file(2), file(3)], end: 1_000, seen: events(1, 9) },
  ...bounded(events(1, 9)),
  ...{ damage: [], afterOwn: [], incomplete: [], unreadable: [], skipped: NONE, onlyInStale: NONE },
  ...{ lost: NONE, deleted: NONE, accepted: NONE, unrecorded: NONE, lostAgain: NONE, missingAtEnd: NONE },
  ...{ hasDeletedList: true, isElsewhere: false, wasEndUnreadable: false },
};
const UNBOUNDED = { bound: undefined, endBound: undefined };
const NO_FOLDER = { files: [], end: 0, seen: NONE, hasDeletedList: false };
const LONGER = { files: [file(2), file(3, 2_000)] };
const DELETED = { deleted: events(1, 3) };
const UNRECORDED = { ...DELETED, unrecorded: events(1, 3) };
const HOLE = {
  seen: events(1, 9).without(events(5, 6)),
  skipped: events(5, 6),
  damage: [{ file: nameOf(3), at: 300, bytes: 400 }],
};
const LIMITED = { keeps: "within limits" } as const;

const rangesOf = (position: Position): string => [...NONE.lacks(position)].map(([, , range]) => range.join("-")).join();
const numberOf = (name: string): string => `file ${Number.parseInt(name, 10)}`;

function inWords(step: Step): string {
  switch (step.kind) {
    case "lose":
      return `${step.missing.count > 0 ? "miss" : "reclaim"} ${rangesOf(step.events)}${step.damage ? ` in ${numberOf(step.damage.file)}` : ""}`;
    case "scan":
      return `${step.isGuess ? "suspect" : "scan"} ${numberOf(step.damage.file)}`;
    case "rescue":
      return `rescue ${numberOf(step.file)}${step.hidden > 0 ? " with hidden events" : ""}`;
    default:
      return `${step.kind} ${"file" in step ? numberOf(step.file) : rangesOf(step.events)}`;
  }
}

test.for<[string, Partial<Evidence>, string]>([
  ["a clean stop", {}, "whole"],
  ["a new log", { ...NO_FOLDER, ...UNBOUNDED }, "whole"],
  ["a bound that lags", bounded(events(1, 7), { size: 800 }), "whole"],
  ["an incomplete batch beyond the bound", LONGER, "torn"],
  ["a damaged end", { end: 800, seen: events(1, 7) }, "damaged; leave-gap 8-9; miss 8-9 in file 3; retire file 3"],
  [
    "damage that reaches beyond the bound",
    { ...LONGER, end: 800, seen: events(1, 7) },
    "damaged; leave-gap 8-9; skip-numbers file 3; miss 8-9 in file 3; retire file 3",
  ],
  [
    "an unreadable end",
    { ...LONGER, end: 800, seen: events(1, 7), unreadable: [nameOf(3)] },
    "damaged; rescue file 3 with hidden events; leave-gap 8-9; miss 8-9 in file 3; retire file 3",
  ],
  [
    "a damaged end that was unreadable before",
    { end: 500, seen: events(1, 7), wasEndUnreadable: true },
    "damaged; leave-gap 8-9; skip-numbers file 3; miss 8-9 in file 3; retire file 3",
  ],
  ["an unreadable older file", { unreadable: [nameOf(2)] }, "whole; rescue file 2"],
  [
    "no last file",
    { files: [file(2)], seen: events(1, 6) },
    "damaged; leave-gap 7-9; miss 7-9 in file 3; retire file 3",
  ],
  ["a loss at the end that is recorded", { seen: events(1, 7), lost: events(8, 9) }, "whole; leave-gap 8-9"],
  ["a hole that only the next batch shows", { ...HOLE, ...UNBOUNDED }, "whole; miss 5-6 in file 3; scan file 3"],
  ["a hole that the bound shows too", HOLE, "whole; leave-gap 5-6; miss 5-6 in file 3; retire file 3; scan file 3"],
  ["an older file that is cut", { incomplete: [nameOf(2)] }, "whole; suspect file 2"],
  ["a removed folder with own events", NO_FOLDER, "damaged; leave-gap 1-9; miss 1-9 in file 3; retire file 3"],
  ["a removed folder of a former keeper", { ...NO_FOLDER, ...bounded(events(1, 9, OTHER)) }, "damaged"],
  [
    "a removed folder of a keeper",
    { ...NO_FOLDER, ...LIMITED, ...bounded(events(1, 9, OTHER), { deleted: events(1, 3, OTHER) }) },
    "damaged; forgo 1-3; leave-gap 4-9; miss 4-9 in file 3; retire file 3",
  ],
  ["deleted events at a keeper with limits", { ...DELETED, ...LIMITED }, "whole"],
  ["deleted events at a keeper without limits", { ...DELETED, keeps: "everything" }, "whole; reclaim 1-3"],
  ["deleted events at a former writer", { ...DELETED, ...LIMITED, isElsewhere: true }, "whole; reclaim 1-3"],
  ["an accepted loss", { ...DELETED, keeps: "everything", accepted: events(1, 3) }, "whole"],
  ["no oldest file", UNRECORDED, "whole; miss 1-3 in file 1"],
  ["no oldest file and no bound at a writer", { ...UNRECORDED, ...UNBOUNDED }, "whole"],
  ["no oldest file and no bound at a keeper", { ...UNRECORDED, ...UNBOUNDED, ...LIMITED }, "whole; miss 1-3"],
  ["a deletion that only the bound records", { ...UNRECORDED, ...bounded(events(1, 9), DELETED) }, "whole"],
  ["events that are lost again", { ...LIMITED, lost: events(1, 2), lostAgain: events(1, 2) }, "whole; miss 1-2"],
  ["events that only a stale file has", { ...UNRECORDED, onlyInStale: events(1, 3) }, "whole; miss 1-3"],
  ["a list of deleted events that is ahead", { missingAtEnd: events(10, 12) }, "whole; miss 10-12 in file 4"],
])("%s", ([, changes, expected]) => {
  const evidence = { ...HEALTHY, ...changes };
  const positions = (): string[] =>
    Object.values(evidence).flatMap((each) => (each instanceof Position ? rangesOf(each) : []));
  const before = positions();
  const { end, steps } = assess(evidence);
  expect([end, ...steps.map(inWords)].join("; ")).toBe(expected);
  expect(positions()).toEqual(before);
});
