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
function coreWith(writers: Readonly<Record<string, number>>, keeps = false) {
  const { held } = has(writers);
  const log = { seen: held, held, heldOf: (writer: string) => held.onlyWriter(writer) };
  const core = new TopicCore({ self: SELF, log, keeps, isRemote: false, random: () => 0 });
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
