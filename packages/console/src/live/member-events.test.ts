import { expect, test } from "vitest";
import { processOf } from "../../test/fake-supervisor.js";
import { EventLog } from "../history/event-log.js";
import { clockOf } from "../ports/clock.js";
import { VersionClock } from "../store/version-clock.js";
import { ProcessEvents } from "./member-events.js";

const one = processOf({ slot: "n1", name: "mesh1.broker.000001", pid: 11, state: "running" });

test("reports the changes between two lists, and nothing for the first list", () => {
  const log = new EventLog(new VersionClock(), clockOf(undefined));
  const events = new ProcessEvents(log);
  const told = (...list: Parameters<ProcessEvents["listed"]>[0]) => {
    const before = log.size;
    events.listed(list);
    return log
      .newestFirst(log.size - before)
      .reverse()
      .map(({ kind, severity }) => `${kind} ${severity}`);
  };
  expect(told(one)).toEqual([]);
  expect(told(one)).toEqual([]);
  expect(told(one, processOf({ slot: "n2", pid: 12, state: "booting" }))).toEqual(["process.started info"]);
  expect(told({ ...one, state: "frozen" })).toEqual(["process.frozen warn"]);
  expect(told(one)).toEqual(["process.thawed info"]);
  expect(told({ ...one, state: "exited", pid: undefined })).toEqual(["process.exited info"]);
  expect(told({ ...one, state: "exited", pid: undefined })).toEqual([]);
  expect(told({ ...one, pid: 13, state: "booting" })).toEqual(["process.started info"]);
  expect(told({ ...one, pid: 13, state: "exited", exit: { code: null, signal: "SIGSEGV" } })).toEqual([
    "process.exited warn",
  ]);
  expect(log.newestFirst(1)[0]).toMatchObject({ message: "mesh1.broker.000001: process 13 exited: ended by SIGSEGV" });
});
