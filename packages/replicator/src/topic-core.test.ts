/**
 * Tests the replication rules for a single node. The simulator tests them with many nodes
 * (packages/simulator/src/topics).
 */
import { Position } from "@meshwork/log";
import { expect, test } from "vitest";
import type { CoreEvent, Decision, Keeper, Wait } from "./core-types.js";
import { TopicCore } from "./topic-core.js";

const SELF = "aa";
const START = "s1";
const OFFICE: Keeper = { id: "office", boot: "1" };
const ARCHIVE: Keeper = { id: "archive", boot: "1" };

function has(writers: Readonly<Record<string, number>>) {
  const seen = new Position();
  for (const [writer, count] of Object.entries(writers)) {
    seen.incarnations.learn(writer, START, { from: 1, previous: undefined });
    seen.add(writer, START, 1, count);
  }
  return { seen, held: seen };
}

/**
 * Creates a `TopicCore`. `writers` says how many events of each writer its log has. The returned function `happens`
 * passes an input to the core, and returns the core's decisions as short strings.
 */
function coreWith(writers: Readonly<Record<string, number>>, keeps = false, mayFindKeepers = () => false) {
  const { held } = has(writers);
  const log = { seen: held, held, heldOf: (writer: string) => held.onlyWriter(writer) };
  const core = new TopicCore({ self: SELF, log, keeps, isRemote: false, mayFindKeepers, random: () => 0 });
  let nowMs = 0;
  const inShort = (decision: Decision) =>
    decision.kind === "answer"
      ? `answer ${decision.isMet}`
      : [decision.kind, "keeper" in decision && decision.keeper].filter(Boolean).join(" ");
  return {
    core,
    happens: (event: CoreEvent, afterMs = 0): readonly string[] => {
      nowMs += afterMs;
      return core.handle(event, nowMs).decisions.map(inShort);
    },
  };
}

test("a keeper that has lost its disk gets everything again as soon as it starts", () => {
  const { happens } = coreWith({ [SELF]: 3 });
  expect(happens({ kind: "keepers", keepers: [OFFICE] })).toEqual(["push office"]);
  happens({ kind: "reported", keeper: "office", lane: "push", has: has({ [SELF]: 3 }) });
  expect(happens({ kind: "ended", keeper: "office", lane: "push" })).toEqual([]);
  expect(happens({ kind: "tick" }, 3_600_000)).toEqual([]);
  expect(happens({ kind: "keepers", keepers: [{ ...OFFICE, boot: "2" }] })).toEqual(["push office"]);
});

/** Creates a writer that has just restarted. It has met two new, empty keepers, and does not know all members yet. */
function writerAtNewKeepers() {
  const directory = { isComplete: false };
  const { core, happens } = coreWith({ [SELF]: 3 }, false, () => !directory.isComplete);
  const added = ["new1", "new2"].map((id) => ({ id, boot: "1" }));
  happens({ kind: "keepers", keepers: added });
  for (const { id } of added)
    happens({ kind: "reported", keeper: id, lane: "push", has: { ...has({}), isCatchingUp: true } });
  return { happens, directory, added, heldBack: () => added.map(({ id }) => core.holdsBack(id)) };
}

test("a restarted writer does not upload its history to new keepers that it meets before the old keeper", () => {
  const { happens, directory, added, heldBack } = writerAtNewKeepers();
  expect(heldBack()).toEqual([true, true]);
  directory.isComplete = true;
  happens({ kind: "keepers", keepers: [...added, OFFICE] }, 100);
  happens({ kind: "reported", keeper: "office", lane: "push", has: has({ [SELF]: 3 }) });
  happens({ kind: "tick" }, 60_000);
  expect(heldBack()).toEqual([true, true]);
});

test.each([
  { when: "it knows that there is no other keeper", isComplete: true, afterMs: 0 },
  { when: "it has found no other keeper for 5 s", isComplete: false, afterMs: 5_000 },
])("a restarted writer pushes to new keepers when $when", ({ isComplete, afterMs }) => {
  const { happens, directory, heldBack } = writerAtNewKeepers();
  directory.isComplete = isComplete;
  expect(happens({ kind: "tick" }, afterMs)).toEqual(["cancel new1", "push new1", "cancel new2", "push new2"]);
  expect(heldBack()).toEqual([false, false]);
});

test("a failure delays only its own keeper, and an operator can see why", () => {
  const { core, happens } = coreWith({ [SELF]: 3 });
  happens({ kind: "keepers", keepers: [OFFICE, ARCHIVE] });
  happens({ kind: "ended", keeper: "office", lane: "push", error: "the disk is full" });
  expect(core.states).toMatchObject([
    { keeper: "office", error: "the disk is full", nextAtMs: 250 },
    { keeper: "archive", error: undefined, nextAtMs: undefined },
  ]);
  expect(happens({ kind: "tick" }, 200)).toEqual([]);
  expect(happens({ kind: "tick" }, 50)).toEqual(["push office"]);
});

test("new rules end the pause after a refusal, and leave what the other keepers have confirmed", () => {
  const { core, happens } = coreWith({ [SELF]: 3 });
  happens({ kind: "keepers", keepers: [OFFICE, ARCHIVE] });
  happens({ kind: "reported", keeper: "archive", lane: "push", has: has({ [SELF]: 3 }) });
  happens({ kind: "ended", keeper: "archive", lane: "push" });
  happens({ kind: "ended", keeper: "office", lane: "push", error: "refused" });
  expect(happens({ kind: "rules-changed" })).toEqual(["push office"]);
  expect(core.states).toMatchObject([{ error: undefined }, { lacks: 0 }]);
});

test("a node that closes waits for keepers that are there, and for no others", () => {
  const wait: Wait = { kind: "handed-over", untilMs: 10_000 };
  const { happens } = coreWith({ [SELF]: 3 });
  happens({ kind: "keepers", keepers: [OFFICE] });
  happens({ kind: "closing" });
  expect(happens({ kind: "wait", wait })).toEqual([]);
  expect(happens({ kind: "keepers", keepers: [] })).toEqual(["cancel office", "answer false"]);
});

test("a node deletes events only after a keeper has said, when asked for that, that it has them", () => {
  const { happens } = coreWith({ [SELF]: 3 });
  happens({ kind: "keepers", keepers: [OFFICE] });
  happens({ kind: "reported", keeper: "office", lane: "push", has: has({ [SELF]: 3 }) });
  expect(happens({ kind: "full" })).toEqual(["query office"]);
  expect(happens({ kind: "reported", keeper: "office", lane: "query", has: has({ [SELF]: 3 }) })).toEqual(["trim"]);
});

test("keepers compare themselves after a change, and pull what they lack", () => {
  const { happens } = coreWith({ bb: 1 }, true);
  expect(happens({ kind: "keepers", keepers: [OFFICE] })).toEqual(["pull office"]);
  expect(happens({ kind: "ended", keeper: "office", lane: "pull" })).toEqual([]);
  expect(happens({ kind: "changed" })).toEqual([]);
  expect(happens({ kind: "tick" }, 10_000)).toEqual(["pull office"]);
});
